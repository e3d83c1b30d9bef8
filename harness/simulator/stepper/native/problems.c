// Reports what the stepper cannot run: refused calls, threads that spin or block, and programs that exceed a limit.
#include <elf.h>
#include <sys/ptrace.h>
#include <sys/time.h>
#include <sys/wait.h>

#include "stepper.h"

// Ticks come in real time, so they must leave no trace in a run. A test checks that with a shorter period.
#ifndef TICK_US
#define TICK_US 200000L
#endif
// The CPU time without a call after which we first check whether a thread only waits for another.
#define FIRST_SUSPECT_MS 100
// A thread that sleeps in the kernel for this many ticks waits for another thread, which cannot run.
#define SLEEPING_TICKS (2000000 / TICK_US)
// The same for a thread that waits for a device, as a multiple of the watchdog's time.
#define DEVICE_PATIENCE 6

static volatile sig_atomic_t has_ticked;

static void on_tick(int signal) {
  (void)signal;
  has_ticked = 1;
}

static void hold_ticks(bool holds) {
  static bool is_held;
  sigset_t tick;
  if (holds == is_held) return;
  is_held = holds;
  sigemptyset(&tick);
  sigaddset(&tick, SIGALRM);
  sigprocmask(holds ? SIG_BLOCK : SIG_UNBLOCK, &tick, NULL);
}

void pause_watchdog(void) { hold_ticks(true); }

void resume_watchdog(void) { hold_ticks(false); }

// Without SA_RESTART, a tick ends the wait for a thread.
void start_watchdog(void) {
  sigaction(SIGALRM, &(struct sigaction){.sa_handler = on_tick}, NULL);
  struct timeval tick = {0, TICK_US};
  setitimer(ITIMER_REAL, &(struct itimerval){tick, tick}, NULL);
}

// The address is the one in the file's own symbols.
static void report_problem(struct thread *thread, enum problem problem, const char *what, unsigned long address) {
  static struct mapping mapping;
  char program[PATH_MAX] = "", link[64], *text;
  snprintf(link, sizeof link, "/proc/%d/exe", thread->id);
  if (readlink(link, program, sizeof program - 1) < 0) program[0] = 0;
  Elf64_Ehdr header = {0};
  if (!find_mapping(thread->id, address, &mapping)) mapping.path[0] = 0;
  else if (peek(thread, (long)mapping.base, &header, sizeof header) && header.e_type == ET_DYN) address -= mapping.base;
  const char *name = read_text("/proc/%d/comm", thread->id);
  int size = asprintf(&text, "%s%c%d (%.*s)%c%s%c%s%c0x%lx", what, 0, thread->id, (int)strcspn(name, "\n"), name, 0,
                      program, 0, mapping.path, 0, address);
  if (size < 0) abort();
  report(PROBLEM, problem, text, size + 1);
  free(text);
}

long refuse(struct thread *thread, enum problem problem, int error, const char *what) {
  static char *reported[64];
  for (size_t at = 0; at < COUNT(reported) && !(reported[at] && strcmp(reported[at], what) == 0); at++) {
    if (reported[at]) continue;
    reported[at] = strdup(what);
    report_problem(thread, problem, what, program_counter(thread));
    break;
  }
  return -error;
}

static void give_up_at(struct thread *thread, enum problem problem, const char *what, unsigned long address) {
  report_problem(thread, problem, what, address);
  kill_everything();
  report(EXITED, SIGKILL, NULL, 0);
}

void give_up(struct thread *thread, enum problem problem, const char *what) {
  give_up_at(thread, problem, what, program_counter(thread));
}

static long kilobytes_of(const char *status, const char *field) {
  const char *line = strstr(status, field);
  return line ? strtol(line + strlen(field), NULL, 10) : 0;
}

// RLIMIT_AS would break the runtimes that reserve far more than they use.
void check_memory(void) {
  if (!has_ticked) return;
  has_ticked = 0;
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

static void give_up_spinning(struct thread *thread) {
  char what[160], processors[64] = "";
  if (configuration.processors > 1)
    snprintf(processors, sizeof processors, ", with the %u processors of this seed", configuration.processors);
  ptrace(PTRACE_INTERRUPT, thread->id, 0, 0);
  while (waitpid(thread->id, NULL, __WALL) < 0 && errno == EINTR) continue;
  load_registers(thread);
  snprintf(what, sizeof what, "ran for %g s of CPU time without waiting or reading a clock%s",
           configuration.watchdog_ms / 1000.0, processors);
  give_up(thread, SPINS, what);
}

static void give_up_blocked(struct thread *thread) {
  char what[96];
  const char *call = read_text("/proc/%d/syscall", thread->id), *last = strrchr(call, ' ');
  snprintf(what, sizeof what, "blocked in the system call %s", name_of_call(strtol(call, NULL, 10)));
  give_up_at(thread, BLOCKS, what, last ? strtoul(last, NULL, 16) : 0);
}

// CPU time, unlike real time, does not depend on the load of the machine.
bool watch_over(struct thread *thread) {
  static int64_t watched_ns, first_cpu_ms, first_user_ms, suspect_ms;
  static unsigned sleeping_ticks, device_ticks;
  check_memory();
  const char *fields = strrchr(read_text("/proc/%d/task/%d/stat", thread->process->id, thread->id), ')');
  char state = 0;
  long user = 0, system = 0;
  if (thread->state == DEAD || !fields) return false;
  sscanf(fields, ") %c %*d %*d %*d %*d %*d %*u %*u %*u %*u %*u %ld %ld", &state, &user, &system);
  int64_t cpu_ms = (user + system) * 1000 / sysconf(_SC_CLK_TCK), user_ms = user * 1000 / sysconf(_SC_CLK_TCK);
  if (watched_ns != NOW) {
    watched_ns = NOW;
    first_cpu_ms = cpu_ms;
    first_user_ms = user_ms;
    suspect_ms = FIRST_SUSPECT_MS;
    sleeping_ticks = device_ticks = 0;
  }
  sleeping_ticks = state == 'S' ? sleeping_ticks + 1 : 0;
  device_ticks = state == 'D' ? device_ticks + 1 : 0;
  if (state == 'Z' && thread->id == thread->process->id) on_process_died(thread->process, SIGKILL);
  else if (cpu_ms - first_cpu_ms > configuration.watchdog_ms) give_up_spinning(thread);
  else if (sleeping_ticks > SLEEPING_TICKS ||
           device_ticks > 1000L * DEVICE_PATIENCE * configuration.watchdog_ms / TICK_US)
    give_up_blocked(thread);
  if (thread->state == DEAD || state != 'R' || user_ms - first_user_ms < suspect_ms) return false;
  suspect_ms *= 2;
  return true;
}
