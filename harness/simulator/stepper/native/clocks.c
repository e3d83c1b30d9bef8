// Decides the calls that read a clock, sleep or yield.
#include <sys/resource.h>
#include <sys/time.h>
#include <sys/times.h>
#include <sys/timex.h>
#include <time.h>

#include "stepper.h"

// Far beyond any run, and small enough that sums of times do not overflow.
#define MAX_SECONDS 3000000000L

int64_t ns_of(int64_t seconds, int64_t ns) { return MIN(seconds, MAX_SECONDS) * NS_PER_S + MIN(ns, INT64_MAX / 4); }

long peek_timespec(const struct thread *thread, long address, int64_t *ns) {
  struct timespec time;
  if (!peek(thread, address, &time, sizeof time)) return -EFAULT;
  if (time.tv_sec < 0 || time.tv_nsec < 0 || time.tv_nsec >= NS_PER_S) return -EINVAL;
  *ns = ns_of(time.tv_sec, time.tv_nsec);
  return 0;
}

long give_timespec(const struct thread *thread, long address, int64_t ns) {
  return give(thread, address, &(struct timespec){ns / NS_PER_S, ns % NS_PER_S}, sizeof(struct timespec));
}

static struct timeval timeval_of(int64_t ns) { return (struct timeval){ns / NS_PER_S, ns % NS_PER_S / NS_PER_US}; }

bool is_wall_clock(long clock) {
  int id = (int)clock;
  return id == CLOCK_REALTIME || id == CLOCK_REALTIME_COARSE || id == CLOCK_REALTIME_ALARM || id == CLOCK_TAI;
}

bool is_cpu_clock(long clock) {
  return (int)clock < 0 || (int)clock == CLOCK_PROCESS_CPUTIME_ID || (int)clock == CLOCK_THREAD_CPUTIME_ID;
}

void set_clock_deadline(struct thread *thread, bool is_wall, int64_t ns) {
  set_deadline(thread, ns - (is_wall ? clock_page->wall_offset_ns : clock_page->uptime_offset_ns));
  thread->attempt.is_wall_deadline = is_wall;
}

// A negative clock has the id of a thread or a process, and a bit that says which.
static long give_cpu_time(struct thread *thread, int clock) {
  const struct thread *owner = clock < 0 && ~(clock >> 3) != 0 ? find_thread(~(clock >> 3)) : thread;
  if (!owner) return -EINVAL;
  bool is_thread = clock < 0 ? clock & 4 : clock == CLOCK_THREAD_CPUTIME_ID;
  return give_timespec(thread, thread->args.get_time.result, is_thread ? owner->cpu_ns : owner->process->cpu_ns);
}

long on_clock_gettime(struct thread *thread) {
  int clock = thread->args.get_time.id;
  if (clock > CLOCK_TAI) return -EINVAL;
  if (is_cpu_clock(clock)) return give_cpu_time(thread, clock);
  return give_timespec(thread, thread->args.get_time.result, is_wall_clock(clock) ? WALL_NOW : UPTIME);
}

long on_clock_getres(struct thread *thread) {
  const __auto_type call = thread->args.get_time;
  int clock = call.id;
  if (clock > CLOCK_TAI) return -EINVAL;
  bool is_coarse = clock == CLOCK_REALTIME_COARSE || clock == CLOCK_MONOTONIC_COARSE;
  return call.result ? give_timespec(thread, call.result, is_coarse ? NS_PER_MS : 1) : 0;
}

long on_gettimeofday(struct thread *thread) {
  const __auto_type call = thread->args.gettimeofday;
  struct timeval now = timeval_of(WALL_NOW);
  if (call.zone) poke(thread, call.zone, &(struct timezone){0, 0}, sizeof(struct timezone));
  return call.time ? give(thread, call.time, &now, sizeof now) : 0;
}

// adjtimex and clock_adjtime. The clock claims to be synchronized, even while a fault has set it wrong.
long on_adjtimex(struct thread *thread) {
  bool has_clock = thread->call == SYS_clock_adjtime;
  long address = has_clock ? thread->args.get_time.result : thread->args.address;
  struct timex it;
  unsigned modes;
  if (!peek(thread, address, &modes, sizeof modes)) return -EFAULT;
  if (has_clock && thread->args.get_time.id != CLOCK_REALTIME) return -EOPNOTSUPP;
  if (modes != 0 && modes != ADJ_OFFSET_SS_READ) return refuse(thread, ABSENT, EPERM, "adjtimex to change the clock");
  memset(&it, 0, sizeof it);
  it.modes = modes;
  it.status = STA_PLL;
  it.esterror = policy.turn_ns / NS_PER_US;
  it.maxerror = (policy.turn_ns + policy.max_loop_ns) / NS_PER_US;
  it.precision = 1;
  // 500 parts per million, with 16 bits of fraction
  it.tolerance = 500 << 16;
  it.tick = NS_PER_TICK / NS_PER_US;
  it.time = timeval_of(WALL_NOW);
  return give(thread, address, &it, sizeof it);
}

long on_time(struct thread *thread) {
  time_t now = WALL_NOW / NS_PER_S;
  return thread->args.address && !poke(thread, thread->args.address, &now, sizeof now) ? -EFAULT : now;
}

long on_times(struct thread *thread) {
  struct tms times = {.tms_utime = thread->process->cpu_ns / NS_PER_TICK};
  return thread->args.address && !poke(thread, thread->args.address, &times, sizeof times) ? -EFAULT
                                                                                           : UPTIME / NS_PER_TICK;
}

long on_getrusage(struct thread *thread) {
  int who = thread->args.get_time.id;
  int64_t ns = who == RUSAGE_THREAD ? thread->cpu_ns : who == RUSAGE_SELF ? thread->process->cpu_ns : 0;
  struct rusage usage = {.ru_utime = timeval_of(ns), .ru_maxrss = 65536};
  return give(thread, thread->args.get_time.result, &usage, RUSAGE_BYTES);
}

static bool is_sleep(long call) { return call == SYS_nanosleep || call == SYS_clock_nanosleep; }

// Whether the call waits for work. In any other call that blocks, a thread may need a watcher to hand its work on.
static bool is_idle_call(long call) {
  return call == SYS_futex || call == SYS_epoll_pwait || call == SYS_sched_yield || is_sleep(call);
}

// Our vDSO yields after some reads.
static bool is_clock_read(long call) {
#ifdef SYS_time
  if (call == SYS_time) return true;
#endif
  return call == SYS_sched_yield || call == SYS_clock_gettime || call == SYS_gettimeofday || call == SYS_times ||
         call == SYS_getrusage;
}

static bool is_starting;

void set_starting(bool is_now_starting) {
  is_starting = is_now_starting;
  if (is_starting) clock_page->loop.credit_ns = policy.starting_loop_ns;
}

void earn_loop_time(void) {
  static int64_t last_ns;
  int64_t credit_ns = MAX(clock_page->loop.credit_ns, 0) + (NOW - last_ns) / policy.loop_share;
  clock_page->loop.credit_ns = MIN(credit_ns, is_starting ? policy.starting_loop_ns : policy.max_loop_ns);
  last_ns = NOW;
}

void charge_clock_read(struct thread *thread) {
  int64_t ns = loop_step_ns((struct clock_page *)clock_page, (int64_t)stack_pointer(thread));
  NOW += ns;
  // `resume` adds the time of an instruction.
  if (thread->state != CALLING) return;
  thread->cpu_ns += ns;
  thread->process->cpu_ns += ns;
}

void note_decided(struct thread *thread, bool blocks) {
  if (!is_clock_read(thread->call)) {
    thread->clock_loop.is_watched = false;
    clock_page->loop.place = 0;
  } else if (thread->call != SYS_sched_yield) {
    charge_clock_read(thread);
  }
  if (thread->call != SYS_sched_yield) thread->yields = 0;
  if (thread->call != SYS_futex && !is_sleep(thread->call)) thread->short_sleeps = 0;
  if (!blocks || is_idle_call(thread->call) || thread->attempt.deadline < NOW + policy.max_oversleep_ns) return;
  EACH_THREAD(it)
    if (it->process == thread->process && it->state == BLOCKED && is_sleep(it->call) && it->short_sleeps > 0)
      it->attempt.deadline = MIN(it->attempt.deadline, NOW + policy.short_sleep_ns);
}

static int64_t oversleep_ns(const struct thread *thread) {
  bool is_watcher = thread->short_sleeps == policy.watcher_sleeps;
  EACH_THREAD(it)
    if (it->process == thread->process && it->state == BLOCKED && !is_idle_call(it->call)) is_watcher = false;
  return random_below(FOR_SLEEPS, is_watcher ? policy.max_watcher_oversleep_ns : policy.max_oversleep_ns);
}

// nanosleep and clock_nanosleep
long on_sleep(struct thread *thread) {
  const __auto_type call = thread->args.clock_nanosleep;
  bool has_clock = thread->call == SYS_clock_nanosleep;
  bool is_absolute = has_clock && call.flags & TIMER_ABSTIME;
  struct sleep_times times = has_clock ? thread->args.clock_nanosleep.times : thread->args.nanosleep.times;
  if (has_clock && is_cpu_clock(call.clock)) return refuse(thread, UNSUPPORTED, EINVAL, "a sleep on a CPU clock");
  if (!thread->attempt.is_retry) {
    int64_t ns;
    long result = peek_timespec(thread, times.wanted, &ns);
    if (result < 0) return result;
    thread->short_sleeps =
        !is_absolute && ns <= policy.short_sleep_ns ? MIN(thread->short_sleeps + 1, policy.watcher_sleeps) : 0;
    if (is_absolute) set_clock_deadline(thread, is_wall_clock(call.clock), ns);
    else set_timeout(thread, ns + oversleep_ns(thread));
    thread->attempt.sleep_end_ns = NOW + ns;
  }
  if (has_expired(thread)) return 0;
  int64_t left = MAX(thread->attempt.sleep_end_ns - NOW, 0);
  if (!is_absolute && times.left && is_signaled(thread)) give_timespec(thread, times.left, left);
  return block(thread, FAILS);
}

long on_yield(struct thread *thread) {
  if (thread->attempt.is_retry) return 0;
  int64_t longest = policy.first_yield_ns
                    << MIN(thread->yields / policy.yields_per_doubling, policy.max_yield_doublings);
  thread->yields += thread->yields < INT_MAX;
  set_timeout(thread, 1 + random_below(FOR_YIELDS, longest));
  return block(thread, UNINTERRUPTIBLE);
}
