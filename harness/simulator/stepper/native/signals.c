// The kernel keeps and delivers signals. The stepper ends the waits that a pending signal would interrupt.
#include "stepper.h"

// The results with which the kernel restarts a call: if the handler has SA_RESTART, or only if there is no handler.
#define ERESTARTSYS 512
#define ERESTARTNOHAND 514
#define IGNORED_BY_DEFAULT (SIGNAL_BIT(SIGCHLD) | SIGNAL_BIT(SIGCONT) | SIGNAL_BIT(SIGURG) | SIGNAL_BIT(SIGWINCH))

struct signal_sets {
  uint64_t own, shared, blocked, ignored, caught;
};

static struct signal_sets sets_of(pid_t thread) {
  struct signal_sets it = {0};
  const char *lines = strstr(read_text("/proc/%d/status", thread), "SigPnd:");
  if (lines)
    sscanf(lines, "SigPnd: %lx ShdPnd: %lx SigBlk: %lx SigIgn: %lx SigCgt: %lx", &it.own, &it.shared, &it.blocked,
           &it.ignored, &it.caught);
  return it;
}

uint64_t pending_signals(pid_t thread) {
  struct signal_sets sets = sets_of(thread);
  return sets.own | sets.shared;
}

static void alert(struct thread *thread) {
  thread->may_have_signal = true;
  wake(thread);
}

void note_thread_signal(pid_t id) {
  struct thread *thread = find_thread(id);
  if (thread) alert(thread);
  update_signal_files();
}

// Whichever thread resumes first takes a signal for its process. Linux prefers the first thread, and programs rely on
// it.
void note_signals(void) {
  reap_killed();
  EACH_PROCESS(process) {
    uint64_t pending = process->is_dead ? 0 : sets_of(process->id).shared;
    if (pending == 0) continue;
    if (pending & SIGNAL_BIT(SIGCONT)) set_stopped(process, false);
    EACH_THREAD(it) {
      if (it->process != process) continue;
      alert(it);
      if (it->id == process->id) run_first(it);
    }
  }
  update_signal_files();
}

void send_signal(pid_t process, int signal) {
  kill(process, signal);
  note_signals();
}

// Under ptrace, the kernel also queues the signals that a process ignores. They must not end a wait.
bool is_signaled(struct thread *thread) {
  if (!thread->may_have_signal) return false;
  struct signal_sets sets = sets_of(thread->id);
  uint64_t pending = sets.own | sets.shared, ignored = sets.ignored | (IGNORED_BY_DEFAULT & ~sets.caught);
  thread->may_have_signal = pending != 0;
  return pending & ~ignored & ~(thread->attempt.has_mask ? thread->attempt.mask : sets.blocked);
}

// On arm64, a result overwrites the first argument. The kernel restarts a call with its own copy, which is that of the
// last call that it has made. The calls here therefore get that argument, although they ignore it.
long interrupt(struct thread *thread, enum interruption interruption) {
  const struct attempt *attempt = &thread->attempt;
  long first = thread->args.all[0], size = sizeof attempt->mask;
  // ppoll returns at once, and leaves the call's mask in place until the handler has run.
  if (attempt->has_mask) perform_as(thread, SYS_ppoll, (long[6]){first, 0, 0, in_scratch(&attempt->mask, size), size});
  else if (!attempt->is_performed || !attempt->is_restartable) perform_as(thread, SYS_getpid, (long[6]){first});
  if (fails_after_stop(thread) && pending_signals(thread->id) & SIGNAL_BIT(SIGSTOP)) return -EINTR;
  set_interrupted(thread, interruption == RESTARTS ? -ERESTARTSYS : -ERESTARTNOHAND);
  return SETTLED;
}

bool use_mask(struct thread *thread, long address) {
  thread->attempt.has_mask = address != 0;
  return !address || peek(thread, address, &thread->attempt.mask, sizeof thread->attempt.mask);
}

// Every call that sends a signal.
long on_kill(struct thread *thread) {
  long result = perform(thread);
  bool has_group = thread->call == SYS_tgkill || thread->call == SYS_rt_tgsigqueueinfo;
  int signal = has_group ? thread->args.tgkill.signal : thread->args.kill.signal;
  if (result < 0) return result;
  if ((has_group || thread->call == SYS_tkill) && signal != SIGKILL)
    note_thread_signal(has_group ? thread->args.tgkill.thread : thread->args.kill.target);
  else if (signal != 0) note_signals();
  return result;
}

long on_sigaction(struct thread *thread) {
  const __auto_type call = thread->args.sigaction;
  struct {
    long handler, flags;
  } action;
  if (call.signal == SIGCHLD && call.action && peek(thread, call.action, &action, sizeof action))
    thread->process->ignores_stops = action.flags & SA_NOCLDSTOP;
  if ((call.signal == SIGSEGV || call.signal == SIGTRAP) && call.action)
    peek(thread, call.action, thread->process->trap_actions[call.signal == SIGTRAP],
         sizeof *thread->process->trap_actions);
  return PASS;
}

// rt_sigsuspend and pause
long on_sigsuspend(struct thread *thread) {
  if (thread->call == SYS_rt_sigsuspend && !use_mask(thread, thread->args.address)) return -EFAULT;
  return block(thread, FAILS);
}

long on_sigtimedwait(struct thread *thread) {
  const __auto_type call = thread->args.sigtimedwait;
  uint64_t wanted;
  int64_t ns = 0;
  long result = call.timeout ? peek_timespec(thread, call.timeout, &ns) : 0;
  if (result < 0) return result;
  if (!peek(thread, call.mask, &wanted, sizeof wanted)) return -EFAULT;
  if (pending_signals(thread->id) & wanted) return PASS;
  if (call.timeout) set_timeout(thread, ns);
  return has_expired(thread) ? -EAGAIN : block(thread, FAILS);
}
