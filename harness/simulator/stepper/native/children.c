// Decides the calls that create, replace, end and wait for threads and processes.
#include <sched.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>

#include "stepper.h"

#define NEW_NAMESPACE \
  (CLONE_NEWUSER | CLONE_NEWNS | CLONE_NEWPID | CLONE_NEWNET | CLONE_NEWIPC | CLONE_NEWUTS | CLONE_NEWCGROUP)

long on_clone(struct thread *thread) {
  long flags = thread->args.clone_flags;
  if (flags & NEW_NAMESPACE) return refuse(thread, ABSENT, EPERM, "a new namespace");
  if (flags & CLONE_UNTRACED || !(flags & CLONE_THREAD) != !(flags & CLONE_FILES))
    return refuse(thread, UNSUPPORTED, EINVAL, "clone with unusual flags");
  if (count_threads() < (int)configuration.max_threads) return PASS;
  char what[64];
  snprintf(what, sizeof what, "started more than %u threads and processes", configuration.max_threads);
  give_up(thread, OVER_LIMIT, what);
  return SETTLED;
}

void on_cloned(struct thread *parent, pid_t id) {
  long flags = parent->args.clone_flags;
  struct process *process = parent->process;
  if (!(flags & CLONE_THREAD)) {
    process = add_process(id);
    inherit_code(process, parent->process);
    process->syscall_instruction = parent->process->syscall_instruction;
    process->ignores_stops = parent->process->ignores_stops;
    process->start_uptime_ns = UPTIME;
    memcpy(process->limits, parent->process->limits, sizeof process->limits);
    memcpy(process->trap_actions, parent->process->trap_actions, sizeof process->trap_actions);
  }
  struct thread *child = add_thread(process, id);
  child->may_have_signal = parent->may_have_signal;
  if (flags & CLONE_CHILD_CLEARTID) child->exit_word = parent->args.all[exit_word_argument];
  parent->call = NO_CALL;
  if (!(flags & CLONE_VFORK)) return;
  // The kernel would block the parent until the child's exec or exit.
  process->lender = parent;
  set_state(parent, PARKED);
}

long on_exec(struct thread *thread) {
  forget_descriptors(thread->process, 0, UINT_MAX);
  return PASS;
}

long on_set_tid_address(struct thread *thread) {
  thread->exit_word = thread->args.address;
  return PASS;
}

long on_exit_thread(struct thread *thread) {
  if (thread->id != thread->process->id || thread->process->thread_count == 1) return PASS;
  // The first thread exits last, but others may join it now.
  set_state(thread, PARKED);
  if (thread->exit_word) poke(thread, thread->exit_word, &(int){0}, sizeof(int));
  wake_changed_futexes();
  return SETTLED;
}

// wait4 and waitid
long on_wait(struct thread *thread) {
  bool is_waitid = thread->call == SYS_waitid;
  union arguments args = thread->args;
  int options = is_waitid ? args.waitid.options : args.wait4.options;
  long usage = is_waitid ? args.waitid.usage : args.wait4.usage;
  siginfo_t info = {0};
  if (is_waitid) {
    args.waitid.options |= WNOHANG;
    args.waitid.info = in_scratch(&info, sizeof info);
  } else {
    args.wait4.options |= WNOHANG;
  }
  long result = perform_as(thread, thread->call, args.all);
  if (is_waitid) peek(thread, args.waitid.info, &info, sizeof info);
  int stop = result == 0 && info.si_pid == 0 ? take_stop(thread, options, &info) : 0;
  if (stop && !is_waitid) {
    result = info.si_pid;
    if (args.wait4.status) poke(thread, args.wait4.status, &stop, sizeof stop);
  }
  if (result == 0 && info.si_pid == 0 && !(options & WNOHANG)) {
    thread->attempt.awaited = &any_release;
    return block(thread, RESTARTS);
  }
  // The real figures differ between runs.
  if (result >= 0 && usage) poke(thread, usage, &(struct rusage){0}, RUSAGE_BYTES);
  if (result >= 0 && is_waitid && thread->args.waitid.info) poke(thread, thread->args.waitid.info, &info, sizeof info);
  return result;
}

long on_prctl(struct thread *thread) {
  int option = (int)thread->args.prctl_option;
  if (option == PR_SET_SECCOMP) return refuse(thread, UNSUPPORTED, EINVAL, "a seccomp filter");
  // The stepper could no longer read the process's files in /proc.
  return option == PR_SET_TSC || option == PR_SET_DUMPABLE ? 0 : PASS;
}
