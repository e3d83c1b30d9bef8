// Runs a thread under ptrace, up to its next stop.
#include <sys/ptrace.h>
#include <sys/wait.h>

#include "stepper.h"

// Code takes no virtual time, but each stop does. Otherwise a loop of calls would keep the clock still.
#define STOP_NS 1000
#define SYSCALL_STOP (SIGTRAP | 0x80)

uint32_t stop_count;

void load_registers(struct thread *thread) { read_registers(thread->id, &thread->registers); }

static bool is_exec(const struct thread *thread) { return thread->call == SYS_execve || thread->call == SYS_execveat; }

int await_stop(struct thread *thread, bool notices_spins) {
  struct process *process = thread->process;
  // The kernel reports neither the end of a first thread nor an exec until the other threads have been reaped.
  bool needs_others =
      process->thread_count > 1 && thread->call != SYS_clone && (thread->id == process->id || is_exec(thread));
  resume_watchdog();
  while (thread->state != DEAD) {
    int status = SIGKILL;
    pid_t id = waitpid(needs_others ? -1 : thread->id, &status, __WALL);
    if (id < 0 && errno == EINTR) {
      if (watch_over(thread) && notices_spins) return MAY_SPIN;
    } else if (id > 0 && WIFSTOPPED(status)) {
      return status;
    } else if (id < 0 || id == thread->id) {
      on_thread_reaped(thread, status);
    } else {
      struct thread *other = find_thread(id);
      if (other && !(other->process == process && is_exec(thread))) on_thread_reaped(other, status);
    }
  }
  return DIED;
}

uint64_t signal_mask(const struct thread *thread) {
  uint64_t mask = 0;
  ptrace(PTRACE_GETSIGMASK, thread->id, sizeof mask, &mask);
  return mask;
}

void set_signal_mask(const struct thread *thread, uint64_t mask) {
  ptrace(PTRACE_SETSIGMASK, thread->id, sizeof mask, &mask);
}

// Returns false if the thread has died.
static bool run_to_syscall_stop(struct thread *thread) {
  for (;;) {
    ptrace(PTRACE_SYSCALL, thread->id, 0, 0);
    int status = await_stop(thread, false);
    if (status == DIED) return false;
    if (WSTOPSIG(status) == SYSCALL_STOP) return true;
    // SIGSTOP cannot be blocked.
    if (status >> 8 == SIGSTOP) thread->process->is_stopped = true;
  }
}

long perform_as(struct thread *thread, long call, const long args[6]) {
  if (thread->state == DEAD) return -ESRCH;
  bool is_at_start = !thread->attempt.is_performed;
  thread->attempt.is_performed = true;
  thread->attempt.is_restartable = args[0] == thread->args.all[0];
  set_call(thread, call, args, is_at_start);
  if (is_at_start) return run_to_syscall_stop(thread) ? read_result(thread) : -ESRCH;
  // The thread returns to user space on the way, where no handler of a signal may run.
  uint64_t mask = signal_mask(thread);
  set_signal_mask(thread, UINT64_MAX);
  for (int stops = 0; stops < 2; stops++)
    if (!run_to_syscall_stop(thread)) return -ESRCH;
  set_signal_mask(thread, mask);
  return read_result(thread);
}

long perform(struct thread *thread) { return perform_as(thread, thread->call, thread->args.all); }

long perform_with(struct thread *thread, size_t index, long value) {
  long args[6];
  memcpy(args, thread->args.all, sizeof args);
  args[index] = value;
  return perform_as(thread, thread->call, args);
}

// The thread that called exec takes the id of the process, and all others are gone.
static void on_executed(struct thread *thread) {
  struct process *process = thread->process;
  EACH_THREAD(it) {
    if (it == thread || it->process != process || it->state == DEAD) continue;
    it->state = DEAD;
    end_attempt(it);
  }
  process->thread_count = 1;
  thread->id = process->id;
  thread->call = NO_CALL;
  if (process->lender && process->lender->state == PARKED) process->lender->state = RESUMABLE;
  process->lender = NULL;
  memset(process->segv_action, 0, sizeof process->segv_action);
  drop_timers(process, true);
  wake_waiters(&any_release);
  if (run_to_syscall_stop(thread)) prepare_image(thread);
}

// A trap while SIGSEGV is blocked makes the kernel unblock it and drop its handler. A program that has blocked SIGBUS
// has blocked all signals, as runtimes do in their handlers.
static void undo_forced_signal(struct thread *thread) {
  uint64_t mask = signal_mask(thread);
  if (!(mask & SIGNAL_BIT(SIGBUS))) return;
  set_signal_mask(thread, mask | SIGNAL_BIT(SIGSEGV));
  long action = in_scratch(thread->process->segv_action, sizeof thread->process->segv_action);
  thread->attempt.is_performed = true;
  perform_as(thread, SYS_rt_sigaction, (long[6]){SIGSEGV, action, 0, sizeof mask});
  thread->attempt.is_performed = false;
  restore_registers(thread);
}

// Returns the signal to deliver, or -1 if the thread's run ends here.
static int on_signal(struct thread *thread, int signal) {
  if (signal == SIGSTOP) {
    thread->process->is_stopped = true;
    return -1;
  }
  if (signal != SIGSEGV) return signal;
  load_registers(thread);
  enum instruction instruction = emulate_instruction(thread);
  if (instruction == NOT_TRAPPED) return signal;
  undo_forced_signal(thread);
  // Only some processors trap cpuid, so it must leave no trace in the run.
  return instruction == READS_COUNTER || thread->state == DEAD ? -1 : 0;
}

void await_call(struct thread *thread) {
  for (;;) {
    int status = await_stop(thread, may_preempt(thread)), signal = 0;
    if (status == MAY_SPIN) status = preempt_if_spinning(thread);
    if (status == DIED || status == PREEMPTED) return;
    unsigned long message = 0;
    switch (status >> 16) {
      case PTRACE_EVENT_SECCOMP:
        load_registers(thread);
        read_call(thread);
        thread->spins = 0;
        thread->state = CALLING;
        return;
      case PTRACE_EVENT_CLONE:
      case PTRACE_EVENT_FORK:
      case PTRACE_EVENT_VFORK:
        ptrace(PTRACE_GETEVENTMSG, thread->id, 0, &message);
        on_cloned(thread, (pid_t)message);
        return;
      case PTRACE_EVENT_EXEC:
        on_executed(thread);
        return;
      case PTRACE_EVENT_STOP:
        break;
      default:
        signal = on_signal(thread, WSTOPSIG(status));
        if (signal < 0) return;
    }
    ptrace(PTRACE_CONT, thread->id, 0, signal);
  }
}

void resume(struct thread *thread) {
  int64_t start = NOW;
  ptrace(PTRACE_CONT, thread->id, 0, 0);
  await_call(thread);
  stop_count++;
  NOW += STOP_NS;
  thread->cpu_ns += NOW - start;
  thread->process->cpu_ns += NOW - start;
}
