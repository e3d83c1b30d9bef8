// Chooses the thread that runs next, and advances the clock when all threads wait.
#include <poll.h>

#include "stepper.h"

const char any_release;
// A call that is not trapped can make a file ready too, so the files are also polled before the clock jumps.
static bool has_file_changed, has_run_since_poll;
static bool may_be_overtaken;

void set_deadline(struct thread *thread, int64_t monotonic_ns) {
  if (!thread->attempt.is_retry) thread->attempt.deadline = monotonic_ns;
}

void set_timeout(struct thread *thread, int64_t ns) { set_deadline(thread, NOW + ns); }

bool has_expired(const struct thread *thread) { return thread->attempt.deadline <= NOW; }

long block(struct thread *thread, enum interruption interruption) {
  if (thread->state == DEAD) return SETTLED;
  thread->attempt.interruption = interruption;
  if (interruption != UNINTERRUPTIBLE && is_signaled(thread)) return interrupt(thread, interruption);
  set_state(thread, BLOCKED);
  thread->blocked_at_ns = NOW;
  return WAITS;
}

void watch(struct thread *thread, struct descriptor *descriptor, short events) {
  thread->watches = grow(thread->watches, &thread->watch_capacity, thread->watch_count + 1, sizeof *thread->watches);
  thread->watches[thread->watch_count++] = (struct watch){descriptor, events};
  descriptor->references++;
}

bool is_ready(const struct descriptor *descriptor, short events) {
  return must(poll(&(struct pollfd){descriptor->file, events, 0}, 1, 0), "poll a file") > 0;
}

static void stop_watching(struct thread *thread) {
  while (thread->watch_count > 0) release_descriptor(thread->watches[--thread->watch_count].descriptor);
}

void wake(struct thread *thread) {
  if (thread->state != BLOCKED) return;
  stop_watching(thread);
  note_wait(thread, NOW - thread->blocked_at_ns);
  set_state(thread, CALLING);
}

void wake_waiters(const void *awaited) {
  EACH_THREAD(it)
    if (it->attempt.awaited == awaited) wake(it);
}

void end_attempt(struct thread *thread) {
  stop_watching(thread);
  if (thread->attempt.held) release_descriptor(thread->attempt.held);
  thread->attempt = (struct attempt){.deadline = NEVER};
}

void note_file_change(void) { has_file_changed = true; }

static void poll_watched(void) {
  static struct pollfd *files;
  static int capacity;
  int count = 0;
  flush_input();
  has_file_changed = has_run_since_poll = false;
  EACH_THREAD(it) {
    files = grow(files, &capacity, count + it->watch_count + 1, sizeof *files);
    for (int at = 0; at < it->watch_count; at++)
      files[count++] = (struct pollfd){it->watches[at].descriptor->file, it->watches[at].events, 0};
  }
  if (count == 0 || must(poll(files, count, 0), "poll files") == 0) return;
  count = 0;
  EACH_THREAD(it) {
    bool has_event = false;
    for (int at = 0; at < it->watch_count; at++) has_event |= files[count++].revents != 0;
    if (has_event) wake(it);
  }
}

// Returns null if all threads wait, and lowers `next` to their earliest deadline.
static struct thread *choose(int64_t *next) {
  static struct thread **runnable;
  static int capacity;
  int count = 0;
  EACH_THREAD(it) {
    CHECK(!it->is_running);
    if (it->process->is_stopped) continue;
    if (it->state == BLOCKED && has_expired(it)) wake(it);
    if (it->state == BLOCKED) *next = MIN(*next, it->attempt.deadline);
    if (it->state != RESUMABLE && it->state != CALLING) continue;
    if (it->goes_first) return it;
    if (it->stalled_until_ns > NOW) {
      *next = MIN(*next, it->stalled_until_ns);
      continue;
    }
    runnable = grow(runnable, &capacity, count + 1, sizeof(struct thread *));
    runnable[count++] = it;
  }
  return count == 0 ? NULL : runnable[random_below(FOR_SCHEDULING, count)];
}

void run_first(struct thread *thread) { thread->goes_first = may_be_overtaken = true; }

// Nothing else runs between the decision to pass a call and that call, so a file that was ready still is.
static void run_thread(struct thread *thread, int64_t end_ns) {
  bool goes_first = thread->goes_first;
  thread->goes_first = may_be_overtaken = false;
  thread->stalled_until_ns = 0;
  do {
    if (thread->state == CALLING) {
      if (!goes_first && try_stall(thread)) break;
      bool is_passed = decide(thread);
      if (thread->state != RESUMABLE) break;
      if (!is_passed && may_be_overtaken) break;
      bool may_stall = !is_passed && !goes_first;
      if (may_stall && try_stall(thread)) break;
    }
    goes_first = false;
    allow_clock_reads();
    earn_loop_time();
    resume(thread);
    has_run_since_poll = true;
  } while (thread->state == CALLING && NOW <= end_ns && !one_in(FOR_PREEMPTIONS, policy.preemption_odds));
}

// A deadline on the wall clock moves when that clock is set.
static void set_clocks(const struct turn *turn) {
  int64_t jump = turn->wall_offset_ns - clock_page->wall_offset_ns;
  NOW = MAX(NOW, turn->monotonic_ns);
  clock_page->wall_offset_ns = turn->wall_offset_ns;
  if (jump == 0) return;
  EACH_THREAD(it)
    if (it->attempt.is_wall_deadline) it->attempt.deadline -= jump;
  shift_wall_timers(jump);
}

int64_t run_turn(const struct turn *turn) {
  set_clocks(turn);
  set_stalling(turn);
  int64_t end_ns = turn->monotonic_ns + policy.turn_ns;
  for (;;) {
    forget_dead();
    collect_closed_proxies();
    int64_t next = fire_timers(), next_aio = advance_aio();
    next = MIN(next, next_aio);
    if (has_file_changed) poll_watched();
    struct thread *thread = choose(&next);
    if (thread && NOW > end_ns) return NOW;
    if (thread) run_thread(thread, end_ns);
    else if (has_run_since_poll) has_file_changed = true;
    else if (next > end_ns) return next;
    else NOW = MAX(NOW, next);
  }
}
