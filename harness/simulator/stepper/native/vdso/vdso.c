// Replaces the kernel's vDSO, so that even a static program reads the virtual clock without a system call.
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>

#include "../clock-page.h"

#define PAGE ((struct clock_page *)CLOCK_PAGE_ADDRESS)

#ifdef __aarch64__
#define EXPORTED(name) __kernel_##name

static inline long system_call(long number, long first, void *second) {
  register long x8 __asm__("x8") = number, x0 __asm__("x0") = first, x1 __asm__("x1") = (long)second;
  __asm__ volatile("svc 0" : "+r"(x0) : "r"(x8), "r"(x1) : "memory");
  return x0;
}
#else
#define EXPORTED(name) __vdso_##name

static inline long system_call(long number, long first, void *second) {
  __asm__ volatile("syscall" : "+a"(number) : "D"(first), "S"(second) : "rcx", "r11", "memory");
  return number;
}
#endif

// The thread yields after the read, so a stall there leaves it with an old time.
static inline int64_t read_clock(int is_wall) {
  PAGE->monotonic_ns += PAGE->read_ns + loop_step_ns(PAGE, (int64_t)__builtin_dwarf_cfa());
  int64_t ns = PAGE->monotonic_ns + (is_wall ? PAGE->wall_offset_ns : PAGE->uptime_offset_ns);
  if (--PAGE->reads_left < 0) system_call(SYS_sched_yield, 0, 0);
  return ns;
}

int EXPORTED(clock_gettime)(clockid_t clock, struct timespec *time) {
  int is_wall = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE;
  if (!is_wall && clock != CLOCK_MONOTONIC && clock != CLOCK_MONOTONIC_COARSE && clock != CLOCK_MONOTONIC_RAW)
    return (int)system_call(SYS_clock_gettime, clock, time);
  int64_t ns = read_clock(is_wall);
  *time = (struct timespec){ns / NS_PER_S, ns % NS_PER_S};
  return 0;
}

int EXPORTED(gettimeofday)(struct timeval *time, struct timezone *zone) {
  int64_t ns = read_clock(1);
  if (time) *time = (struct timeval){ns / NS_PER_S, ns % NS_PER_S / 1000};
  if (zone) *zone = (struct timezone){0, 0};
  return 0;
}

#ifdef __x86_64__
time_t EXPORTED(time)(time_t *time) {
  time_t seconds = read_clock(1) / NS_PER_S;
  if (time) *time = seconds;
  return seconds;
}

int EXPORTED(getcpu)(unsigned *processor, unsigned *node) {
  if (processor) *processor = 0;
  if (node) *node = 0;
  return 0;
}
#endif
