// Runs a thread under ptrace, up to its next stop.
#include <sys/mman.h>
#include <sys/wait.h>

#include "stepper.h"

#define SYSCALL_STOP (SIGTRAP | 0x80)

uint32_t stop_count;

// A new thread whose first stop has come before the stop of its parent.
static pid_t early_child;

static bool checked(long result, const char *name, const struct thread *thread) {
  if (result < 0 && errno != ESRCH) fail_check("%s of thread %d: %s", name, thread->id, strerror(errno));
  return result >= 0;
}

// ESRCH would also hide a request about a thread that runs. Unlike the C library, the kernel peeks into `data`.
bool trace(const char *name, int request, const struct thread *thread, long address, long data) {
  if (thread->is_running) fail_check("%s of thread %d, which is running", name, thread->id);
  return thread->state != DEAD && checked(syscall(SYS_ptrace, request, thread->id, address, data), name, thread);
}

void let_run(struct thread *thread, int request, int signal) {
  CHECK(thread->state == RESUMABLE || thread->state == CALLING);
  trace("the resumption", request, thread, 0, signal);
  thread->is_running = true;
}

void request_stop(const struct thread *thread) {
  CHECK(thread->is_running);
  checked(syscall(SYS_ptrace, PTRACE_INTERRUPT, thread->id, 0, 0), "PTRACE_INTERRUPT", thread);
}

int event_of(int status) { return status < 0 ? 0 : status >> 16; }

bool is_signal_stop(int status, int signal) {
  return status >= 0 && event_of(status) == 0 && WSTOPSIG(status) == signal;
}

void load_registers(struct thread *thread) { read_registers(thread, &thread->registers); }

static bool is_exec(const struct thread *thread) { return thread->call == SYS_execve || thread->call == SYS_execveat; }

// Handles the news of another thread, which has come during the wait for `awaited`.
static void on_other_status(const struct thread *awaited, pid_t id, int status) {
  struct thread *other = find_thread(id);
  if (WIFSTOPPED(status)) {
    CHECK(!other && awaited->call == SYS_clone);
    early_child = id;
  } else if (other && !(other->process == awaited->process && is_exec(awaited))) {
    on_thread_reaped(other, status);
  }
}

int await_stop(struct thread *thread, bool notices_spins) {
  CHECK(thread->is_running);
  const struct process *process = thread->process;
  // The kernel reports neither the end of a first thread nor an exec until the other threads have been reaped.
  bool needs_others = process->thread_count > 1 && (thread->id == process->id || is_exec(thread));
  while (thread->state != DEAD) {
    if (watch_over(thread) && notices_spins) return MAY_SPIN;
    // One SIGCHLD can stand for several threads.
    int status = SIGKILL;
    for (pid_t id;
         thread->state != DEAD && (id = waitpid(needs_others ? -1 : thread->id, &status, __WALL | WNOHANG));) {
      bool is_stop = id > 0 && WIFSTOPPED(status);
      if (is_stop && (id == thread->id || event_of(status) == PTRACE_EVENT_EXEC)) {
        thread->is_running = false;
        return status;
      }
      if (id < 0 || id == thread->id) on_thread_reaped(thread, id < 0 ? SIGKILL : status);
      else on_other_status(thread, id, status);
    }
  }
  return DIED;
}

static void await_child(struct thread *parent) {
  unsigned long id = 0;
  CHECK(TRACE(PTRACE_GETEVENTMSG, parent, 0, &id));
  if ((pid_t)id != early_child) must(waitpid((pid_t)id, NULL, __WALL), "wait for a new thread");
  early_child = 0;
  on_cloned(parent, (pid_t)id);
}

uint64_t signal_mask(const struct thread *thread) {
  uint64_t mask = 0;
  TRACE(PTRACE_GETSIGMASK, thread, sizeof mask, &mask);
  return mask;
}

void set_signal_mask(const struct thread *thread, uint64_t mask) {
  TRACE(PTRACE_SETSIGMASK, thread, sizeof mask, &mask);
}

// Returns false if the thread has died.
static bool run_to_syscall_stop(struct thread *thread) {
  for (;;) {
    let_run(thread, PTRACE_SYSCALL, 0);
    int status = await_stop(thread, false);
    if (status == DIED) return false;
    if (WSTOPSIG(status) == SYSCALL_STOP) return true;
    // SIGSTOP cannot be blocked.
    if (is_signal_stop(status, SIGSTOP)) set_stopped(thread->process, true);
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
    set_state(it, DEAD);
    end_attempt(it);
  }
  process->thread_count = 1;
  thread->id = process->id;
  thread->call = NO_CALL;
  if (process->lender && process->lender->state == PARKED) set_state(process->lender, RESUMABLE);
  process->lender = NULL;
  memset(process->trap_actions, 0, sizeof process->trap_actions);
  process->ignores_stops = false;
  process->start_uptime_ns = process->start_uptime_ns ?: UPTIME;
  drop_timers(process, true);
  forget_goroutines(process);
  drop_aio(process);
  wake_waiters(&any_release);
  if (run_to_syscall_stop(thread)) prepare_image(thread);
}

// A trap while its signal is blocked makes the kernel unblock it and drop its handler. A program that has blocked
// SIGBUS has blocked all signals, as runtimes do in their handlers.
void undo_forced_signal(struct thread *thread, int signal) {
  uint64_t mask = signal_mask(thread);
  if (!(mask & SIGNAL_BIT(SIGBUS))) return;
  set_signal_mask(thread, mask | SIGNAL_BIT(signal));
  const long *action = thread->process->trap_actions[signal == SIGTRAP];
  if (action[0] == (long)SIG_DFL) return;
  long copy = in_scratch(action, sizeof *thread->process->trap_actions);
  load_registers(thread);
  thread->attempt.is_performed = true;
  perform_as(thread, SYS_rt_sigaction, (long[6]){signal, copy, 0, sizeof mask});
  thread->attempt.is_performed = false;
  restore_registers(thread);
}

// Returns the signal to deliver, or -1 if the thread's run ends here.
static int on_signal(struct thread *thread, int signal) {
  if (signal == SIGSTOP) {
    set_stopped(thread->process, true);
    return -1;
  }
  if (signal == SIGBUS && excuse_bus_error(thread)) return -1;
  if (signal != SIGSEGV) return signal;
  load_registers(thread);
  enum instruction instruction = emulate_instruction(thread);
  if (instruction == NOT_TRAPPED) return signal;
  undo_forced_signal(thread, SIGSEGV);
  if (instruction == READS_COUNTER) charge_clock_read(thread);
  // Only some processors trap cpuid, so it must leave no trace in the run.
  return instruction == READS_COUNTER ? -1 : 0;
}

// The filter stops a private mapping only for rdrand.c and for code sites. Neither may leave a trace in the run.
static bool map_code(struct thread *thread) {
  if (thread->call != SYS_mmap || thread->args.mmap.flags & MAP_SHARED) return false;
  long address = run_to_syscall_stop(thread) ? read_result(thread) : -ESRCH;
  if (address < 0) return true;
  replace_rdrand(thread, address);
  note_code(thread, address, true);
  return true;
}

void await_call(struct thread *thread) {
  for (;;) {
    int status = await_stop(thread, may_preempt(thread)), signal = 0;
    if (status == MAY_SPIN) status = preempt_if_spinning(thread);
    if (is_signal_stop(status, SIGTRAP)) status = on_trap(thread, status);
    if (status == DIED || status == PREEMPTED) return;
    switch (status == GOES_ON ? PTRACE_EVENT_STOP : event_of(status)) {
      case PTRACE_EVENT_SECCOMP:
        load_registers(thread);
        read_call(thread);
        if (map_code(thread)) break;
        thread->spins = 0;
        set_state(thread, CALLING);
        return;
      case PTRACE_EVENT_CLONE:
      case PTRACE_EVENT_FORK:
      case PTRACE_EVENT_VFORK:
        await_child(thread);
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
    if (thread->state == DEAD) return;
    let_run(thread, PTRACE_CONT, signal);
  }
}

void resume(struct thread *thread) {
  CHECK(thread->state == RESUMABLE);
  int64_t start = NOW;
  let_run(thread, PTRACE_CONT, 0);
  await_call(thread);
  stop_count++;
  NOW += policy.stop_ns;
  thread->cpu_ns += NOW - start;
  thread->process->cpu_ns += NOW - start;
}
