// Interval timers, POSIX timers and timer files, on the virtual clock. Timers on CPU time never expire.
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <time.h>

#include "stepper.h"

struct timer {
  struct timer *next;
  enum timer_kind { INTERVAL_TIMER, POSIX_TIMER, TIMER_FILE } kind;
  // Null for a timer file.
  const struct process *process;
  int id, clock;
  int64_t deadline, interval;
  bool is_wall_deadline;
  uint64_t expirations;
  // The thread is 0 if the signal is for the whole process.
  int signal;
  pid_t thread;
  union sigval value;
  struct proxy *proxy;
};

static struct timer *timers;

static struct timer *add_timer(enum timer_kind kind, const struct process *process, int id, int clock) {
  struct timer *it = allocate(sizeof *it);
  *it = (struct timer){timers, kind, process, id, clock, .deadline = NEVER};
  return timers = it;
}

static struct timer *find_timer(enum timer_kind kind, const struct process *process, long id) {
  struct timer *it = timers;
  while (it && (it->kind != kind || it->process != process || it->id != (int)id)) it = it->next;
  return it;
}

static void remove_timer(void *timer) {
  struct timer **link = &timers;
  while (*link != timer) link = &(*link)->next;
  *link = (*link)->next;
  free(timer);
}

void drop_timers(const struct process *process, bool is_exec) {
  for (struct timer *it = timers, *next; it; it = next) {
    next = it->next;
    if (it->process == process && !(is_exec && it->kind == INTERVAL_TIMER)) remove_timer(it);
  }
}

void shift_wall_timers(int64_t ns) {
  for (struct timer *it = timers; it; it = it->next)
    if (it->is_wall_deadline && it->deadline != NEVER) it->deadline -= ns;
}

static void signal_expiry(const struct timer *timer) {
  siginfo_t info = {.si_signo = timer->signal, .si_code = SI_TIMER};
  info.si_timerid = timer->id;
  info.si_overrun = (int)MIN(timer->expirations - 1, INT_MAX);
  info.si_value = timer->value;
  if (timer->thread) {
    syscall(SYS_rt_tgsigqueueinfo, timer->process->id, timer->thread, timer->signal, &info);
    note_thread_signal(timer->thread);
  } else {
    syscall(SYS_rt_sigqueueinfo, timer->process->id, timer->signal, &info);
  }
}

int64_t fire_timers(void) {
  int64_t next = NEVER;
  bool has_signaled = false;
  for (struct timer *it = timers; it; it = it->next) {
    if (it->deadline <= NOW) {
      int64_t count = it->interval ? 1 + (NOW - it->deadline) / it->interval : 1;
      it->deadline = it->interval ? it->deadline + count * it->interval : NEVER;
      it->expirations = it->kind == TIMER_FILE ? it->expirations + count : (uint64_t)count;
      if (it->kind == TIMER_FILE) raise_readable(it->proxy);
      else if (it->signal) signal_expiry(it);
      has_signaled |= it->signal != 0;
    }
    next = MIN(next, it->deadline);
  }
  if (has_signaled) note_signals();
  return next;
}

static void arm(struct timer *timer, int64_t value, int64_t interval, bool is_absolute) {
  timer->is_wall_deadline = is_absolute && is_wall_clock(timer->clock);
  timer->interval = interval;
  timer->expirations = 0;
  if (value == 0 || is_cpu_clock(timer->clock)) timer->deadline = NEVER;
  else if (timer->is_wall_deadline) timer->deadline = value - clock_page->wall_offset_ns;
  else timer->deadline = is_absolute ? value - clock_page->uptime_offset_ns : NOW + value;
}

static int64_t time_left(const struct timer *timer) {
  return timer->deadline == NEVER ? 0 : MAX(timer->deadline - NOW, NS_PER_US);
}

// `struct itimerspec` and `struct itimerval` differ only in the unit of their fractions.
static long give_setting(struct thread *thread, long address, const struct timer *timer, int64_t unit_ns) {
  int64_t left = time_left(timer), interval = timer->interval;
  int64_t setting[] = {interval / NS_PER_S, interval % NS_PER_S / unit_ns, left / NS_PER_S, left % NS_PER_S / unit_ns};
  return give(thread, address, setting, sizeof setting);
}

static long change_setting(struct thread *thread, struct timer *timer, struct timer_settings settings, int64_t unit_ns,
                           bool is_absolute) {
  int64_t it[4] = {0};
  if (settings.wanted && !peek(thread, settings.wanted, it, sizeof it)) return -EFAULT;
  if (it[0] < 0 || it[2] < 0 || (uint64_t)it[1] >= (uint64_t)(NS_PER_S / unit_ns) ||
      (uint64_t)it[3] >= (uint64_t)(NS_PER_S / unit_ns))
    return -EINVAL;
  long result = settings.old ? give_setting(thread, settings.old, timer, unit_ns) : 0;
  arm(timer, ns_of(it[2], it[3] * unit_ns), ns_of(it[0], it[1] * unit_ns), is_absolute);
  return result;
}

static struct timer *interval_timer(struct thread *thread, long which) {
  if ((unsigned)which > ITIMER_PROF) return NULL;
  struct timer *it = find_timer(INTERVAL_TIMER, thread->process, which);
  int clock = (int)which == ITIMER_REAL ? CLOCK_MONOTONIC : CLOCK_PROCESS_CPUTIME_ID;
  if (!it) it = add_timer(INTERVAL_TIMER, thread->process, (int)which, clock);
  it->signal = SIGALRM;
  return it;
}

long on_setitimer(struct thread *thread) {
  struct timer *timer = interval_timer(thread, thread->args.setitimer.id);
  return timer ? change_setting(thread, timer, thread->args.setitimer.settings, NS_PER_US, false) : -EINVAL;
}

long on_getitimer(struct thread *thread) {
  const struct timer *timer = interval_timer(thread, thread->args.get_time.id);
  return timer ? give_setting(thread, thread->args.get_time.result, timer, NS_PER_US) : -EINVAL;
}

long on_alarm(struct thread *thread) {
  struct timer *timer = interval_timer(thread, ITIMER_REAL);
  int64_t left = time_left(timer);
  arm(timer, ns_of(thread->args.alarm_seconds, 0), 0, false);
  return left == 0 ? 0 : MAX((left + NS_PER_S / 2) / NS_PER_S, 1);
}

long on_timer_create(struct thread *thread) {
  const __auto_type call = thread->args.timer_create;
  int id = 0;
  while (find_timer(POSIX_TIMER, thread->process, id)) id++;
  struct sigevent event = {.sigev_value = {.sival_int = id}, .sigev_signo = SIGALRM, .sigev_notify = SIGEV_SIGNAL};
  if (call.event && !peek(thread, call.event, &event, sizeof event)) return -EFAULT;
  if (!poke(thread, call.id, &id, sizeof id)) return -EFAULT;
  struct timer *timer = add_timer(POSIX_TIMER, thread->process, id, call.clock);
  timer->signal = event.sigev_notify == SIGEV_NONE ? 0 : event.sigev_signo;
  timer->thread = event.sigev_notify == SIGEV_THREAD_ID ? event.sigev_notify_thread_id : 0;
  timer->value = event.sigev_value;
  return 0;
}

static struct timer *posix_timer(struct thread *thread) {
  return find_timer(POSIX_TIMER, thread->process, thread->args.get_time.id);
}

long on_timer_settime(struct thread *thread) {
  struct timer *timer = posix_timer(thread);
  return timer ? change_setting(thread, timer, thread->args.timer_settime.settings, 1,
                                thread->args.timer_settime.flags & TIMER_ABSTIME)
               : -EINVAL;
}

long on_timer_gettime(struct thread *thread) {
  return posix_timer(thread) ? give_setting(thread, thread->args.get_time.result, posix_timer(thread), 1) : -EINVAL;
}

long on_timer_getoverrun(struct thread *thread) {
  return posix_timer(thread) ? MAX((long)posix_timer(thread)->expirations - 1, 0) : -EINVAL;
}

long on_timer_delete(struct thread *thread) {
  struct timer *timer = posix_timer(thread);
  if (!timer) return -EINVAL;
  remove_timer(timer);
  return 0;
}

static long read_timer(struct thread *thread, struct descriptor *descriptor, const struct buffers *buffers, int flags) {
  struct timer *timer = descriptor->proxy->object;
  uint64_t count = timer->expirations;
  if (buffers->size < sizeof count) return -EINVAL;
  thread->attempt.awaited = timer;
  if (count == 0) return flags & MSG_DONTWAIT || is_nonblocking(descriptor) ? -EAGAIN : block(thread, RESTARTS);
  timer->expirations = 0;
  clear_readable(descriptor);
  return scatter(thread, buffers, 0, &count, sizeof count) ? (long)sizeof count : -EFAULT;
}

static const struct proxy_type timer_type = {read_timer, remove_timer};

long on_timerfd_create(struct thread *thread) {
  const __auto_type call = thread->args.timerfd_create;
  if (is_cpu_clock(call.clock)) return -EINVAL;
  struct timer *timer = add_timer(TIMER_FILE, NULL, 0, call.clock);
  long number = open_proxy(thread, call.flags, &timer_type, timer, &timer->proxy);
  if (number < 0) remove_timer(timer);
  else clear_writable(descriptor_of(thread->process, number));
  return number;
}

long on_timerfd_settime(struct thread *thread) {
  struct descriptor *descriptor = held_descriptor(thread);
  struct timer *timer = object_of(descriptor, &timer_type);
  if (!timer) return PASS;
  clear_readable(descriptor);
  return change_setting(thread, timer, thread->args.timer_settime.settings, 1,
                        thread->args.timer_settime.flags & TFD_TIMER_ABSTIME);
}

long on_timerfd_gettime(struct thread *thread) {
  const struct timer *timer = object_of(held_descriptor(thread), &timer_type);
  return timer ? give_setting(thread, thread->args.get_time.result, timer, 1) : PASS;
}
