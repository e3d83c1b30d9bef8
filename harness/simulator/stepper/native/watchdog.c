// Watches the running thread in real time, for spins, blocked calls and the limit on memory.
// The stepper has no signal handler. Its ticks stay blocked, and only `watch_over` takes them, so a tick cannot cut
// another call short. A tick can end the run or start a search for a spin, and must do nothing else.
#include <sys/time.h>
#include <sys/wait.h>

#include "stepper.h"

// The tests of calls use a much shorter period.
#ifndef TICK_US
#define TICK_US 200000L
#endif
// The CPU time without a call after which we first check whether a thread only waits for another.
#define FIRST_SUSPECT_MS 100
// A thread that sleeps in the kernel for this many ticks waits for another thread, which cannot run.
#define SLEEPING_TICKS (2000000 / TICK_US)
// The same for a thread that waits for a device or for the end of its process, as a multiple of the watchdog's time.
#define DEVICE_PATIENCE 6

static sigset_t awaited;

void start_watchdog(void) {
  struct timeval tick = {0, TICK_US};
  sigemptyset(&awaited);
  sigaddset(&awaited, SIGALRM);
  sigaddset(&awaited, SIGCHLD);
  must(sigprocmask(SIG_BLOCK, &awaited, NULL), "block signals");
  must(setitimer(ITIMER_REAL, &(struct itimerval){tick, tick}, NULL), "start a timer");
}

static long kilobytes_of(const char *status, const char *field) {
  const char *line = strstr(status, field);
  return line ? strtol(line + strlen(field), NULL, 10) : 0;
}

// RLIMIT_AS would break the runtimes that reserve far more than they use.
static void check_memory(void) {
  long kilobytes = 0, most = -1;
  struct thread *largest = NULL;
  EACH_PROCESS(it) {
    struct thread *first = find_thread(it->id);
    if (!first) continue;
    long own = kilobytes_of(read_text("/proc/%d/status", it->id), "\nRssAnon:");
    kilobytes += own;
    if (own > most) largest = first;
    most = MAX(most, own);
  }
  if (!largest || kilobytes / 1024 <= configuration.memory_megabytes) return;
  char what[64];
  snprintf(what, sizeof what, "used more than %u MB of memory", configuration.memory_megabytes);
  give_up(largest, OVER_LIMIT, what);
}

static void give_up_running(struct thread *thread, enum problem problem, const char *how) {
  char what[200], processors[64] = "";
  if (configuration.processors > 1)
    snprintf(processors, sizeof processors, ", with the %u processors of this seed", configuration.processors);
  request_stop(thread);
  waitpid(thread->id, NULL, __WALL);
  thread->is_running = false;
  load_registers(thread);
  snprintf(what, sizeof what, "ran for %g s of CPU time %s%s", configuration.watchdog_ms / 1000.0, how, processors);
  give_up(thread, problem, what);
}

static void give_up_blocked(struct thread *thread) {
  char what[96];
  const char *call = read_text("/proc/%d/syscall", thread->id), *last = strrchr(call, ' ');
  snprintf(what, sizeof what, "blocked in the system call %s", name_of_call(strtol(call, NULL, 10)));
  give_up_at(thread, BLOCKS, what, last ? strtoul(last, NULL, 16) : 0);
}

// A loop that reads the clock lets virtual time pass. If that is slower than real time, no timeout would end it soon.
static bool is_in_slow_clock_loop(struct thread *thread, int64_t cpu_ms) {
  struct clock_loop *loop = &thread->clock_loop;
  if (!loop->is_watched || NOW - loop->first_ns > configuration.watchdog_ms * NS_PER_MS)
    *loop = (struct clock_loop){true, NOW, cpu_ms};
  return cpu_ms - loop->first_cpu_ms > configuration.watchdog_ms;
}

// CPU time, unlike real time, does not depend on the load of the machine.
static bool on_tick(struct thread *thread) {
  static int64_t watched_ns, first_cpu_ms, first_user_ms, suspect_ms;
  static unsigned sleeping_ticks, device_ticks;
  check_memory();
  const char *fields = strrchr(read_text("/proc/%d/task/%d/stat", thread->process->id, thread->id), ')');
  char state = 0;
  long user = 0, system = 0;
  if (thread->state == DEAD || !fields) return false;
  sscanf(fields, ") %c %*d %*d %*d %*d %*d %*u %*u %*u %*u %*u %ld %ld", &state, &user, &system);
  int64_t cpu_ms = (user + system) * 1000 / sysconf(_SC_CLK_TCK), user_ms = user * 1000 / sysconf(_SC_CLK_TCK);
  bool has_time_passed = watched_ns != NOW;
  if (has_time_passed) {
    watched_ns = NOW;
    first_cpu_ms = cpu_ms;
    first_user_ms = user_ms;
    suspect_ms = FIRST_SUSPECT_MS;
    sleeping_ticks = device_ticks = 0;
  }
  sleeping_ticks = state == 'S' ? sleeping_ticks + 1 : 0;
  device_ticks = state == 'D' || state == 'Z' ? device_ticks + 1 : 0;
  if (cpu_ms - first_cpu_ms > configuration.watchdog_ms)
    give_up_running(thread, SPINS, "without waiting or reading a clock");
  else if (has_time_passed && thread->spins == 0 && is_in_slow_clock_loop(thread, cpu_ms))
    give_up_running(thread, WATCHES_CLOCK, "in a loop that only reads the clock or yields");
  else if (sleeping_ticks > SLEEPING_TICKS ||
           device_ticks > 1000L * DEVICE_PATIENCE * configuration.watchdog_ms / TICK_US)
    give_up_blocked(thread);
  if (thread->state == DEAD || state != 'R' || user_ms - first_user_ms < suspect_ms) return false;
  suspect_ms *= 2;
  return true;
}

bool watch_over(struct thread *thread) { return sigwaitinfo(&awaited, NULL) == SIGALRM && on_tick(thread); }
