// What SIGSTOP and the pause of a node do to the calls of a process and of its parent. The kernel never learns of a
// stop: the stepper only leaves the threads where they are.
#include <sys/wait.h>

#include "stepper.h"

#define STOPPED_STATUS (SIGSTOP << 8 | 0x7f)
#define CONTINUED_STATUS 0xffff

// signal(7) lists these calls. Linux restarts all others.
bool fails_after_stop(const struct thread *thread) {
  const struct attempt *attempt = &thread->attempt;
  bool has_socket_timeout = attempt->interruption == FAILS && attempt->held && S_ISSOCK(attempt->held->mode);
  return thread->call == SYS_epoll_pwait || thread->call == SYS_rt_sigtimedwait || has_socket_timeout;
}

static bool is_cut_short(const struct thread *thread) {
  if (thread->state != BLOCKED || thread->attempt.interruption == UNINTERRUPTIBLE) return false;
  if (thread->attempt.done_bytes == 0) return fails_after_stop(thread);
  long call = thread->call;
  return call == SYS_write || call == SYS_writev || call == SYS_sendto || call == SYS_sendmsg;
}

static long end_early(struct thread *thread) { return (long)thread->attempt.done_bytes ?: -EINTR; }

static void cut_short(struct thread *thread) {
  thread->attempt.next_step = end_early;
  wake(thread);
}

void pause_node(void) {
  EACH_THREAD(it) {
    if (!is_cut_short(it)) continue;
    const char *name = it->call == SYS_epoll_pwait ? "epoll_wait" : name_of_call(it->call);
    report(INTERRUPTED, it->attempt.done_bytes, name, strlen(name));
    cut_short(it);
  }
}

static pid_t parent_of(const struct process *process) {
  const char *line = strstr(read_text("/proc/%d/status", process->id), "\nPPid:");
  return line ? (pid_t)strtol(line + strlen("\nPPid:"), NULL, 10) : 0;
}

void set_stopped(struct process *process, bool is_stopped) {
  if (process->is_stopped == is_stopped) return;
  process->is_stopped = is_stopped;
  process->has_unreported_change = true;
  EACH_THREAD(it)
    if (is_stopped && it->process == process && is_cut_short(it)) cut_short(it);
  wake_waiters(&any_release);
  const struct thread *parent = find_thread(parent_of(process));
  if (parent && !parent->process->ignores_stops) send_signal(parent->id, SIGCHLD);
}

static bool is_awaited(const struct thread *thread, const struct process *child) {
  const __auto_type call = thread->args.waitid;
  pid_t id = thread->args.wait4.process;
  if (parent_of(child) != thread->process->id) return false;
  if (thread->call == SYS_waitid) {
    const char *pidfd = strstr(read_text("/proc/%d/fdinfo/%d", thread->id, call.id), "\nPid:");
    if (call.kind == P_ALL) id = -1;
    else if (call.kind == P_PGID) id = -call.id;
    else id = call.kind != P_PID && pidfd ? (pid_t)strtol(pidfd + strlen("\nPid:"), NULL, 10) : call.id;
  }
  return id == -1 || id == child->id || getpgid(child->id) == (id == 0 ? getpgid(thread->id) : -id);
}

int take_stop(const struct thread *thread, int options, siginfo_t *info) {
  EACH_PROCESS(it) {
    bool is_wanted = it->has_unreported_change && options & (it->is_stopped ? WSTOPPED : WCONTINUED);
    if (it->is_dead || !is_wanted || !is_awaited(thread, it)) continue;
    it->has_unreported_change = options & WNOWAIT;
    info->si_signo = SIGCHLD;
    info->si_code = it->is_stopped ? CLD_STOPPED : CLD_CONTINUED;
    info->si_pid = it->id;
    info->si_uid = USER_ID;
    info->si_status = it->is_stopped ? SIGSTOP : SIGCONT;
    return it->is_stopped ? STOPPED_STATUS : CONTINUED_STATUS;
  }
  return 0;
}
