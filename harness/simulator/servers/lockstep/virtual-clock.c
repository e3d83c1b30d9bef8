// Preloaded into a real server. Its clocks show the simulator's time, its randomness follows the seed, and it dies with
// its parent. The simulator shares the time and the seed through the file that FAULTLINE_CLOCK names.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#define NS_PER_S 1000000000

// The layout that server-host.ts writes.
struct shared_page {
  int64_t wall_ns;
  int64_t monotonic_ns;
  uint64_t random_state;
};

// This must not allocate, because jemalloc reads the clock while it initializes, before any constructor has run.
static volatile struct shared_page *shared(void) {
  static struct shared_page *page;
  if (page) return page;
  int file = syscall(SYS_openat, AT_FDCWD, getenv("FAULTLINE_CLOCK"), O_RDWR);
  page = mmap(0, sizeof *page, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  if (page == MAP_FAILED) _exit(71);
  close(file);
  return page;
}

// Time

int clock_gettime(clockid_t clock, struct timespec *out) {
  int is_wall = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE;
  int64_t now = is_wall ? shared()->wall_ns : shared()->monotonic_ns;
  *out = (struct timespec){now / NS_PER_S, now % NS_PER_S};
  return 0;
}

int gettimeofday(struct timeval *out, void *zone) {
  int64_t now = shared()->wall_ns;
  *out = (struct timeval){now / NS_PER_S, now % NS_PER_S / 1000};
  return 0;
}

time_t time(time_t *out) {
  time_t now = shared()->wall_ns / NS_PER_S;
  if (out) *out = now;
  return now;
}

// Randomness

// SplitMix64. All processes of a server share the state, and only one of them runs at a time.
static void fill_randomly(unsigned char *out, size_t size) {
  while (size--) {
    uint64_t mixed = shared()->random_state += 0x9e3779b97f4a7c15u;
    mixed = (mixed ^ mixed >> 30) * 0xbf58476d1ce4e5b9u;
    *out++ = (mixed ^ mixed >> 27) * 0x94d049bb133111ebu >> 56;
  }
}

// OpenSSL's function, which PostgreSQL uses.
int RAND_bytes(unsigned char *out, int size) {
  fill_randomly(out, size);
  return 1;
}

ssize_t getrandom(void *out, size_t size, unsigned flags) {
  fill_randomly(out, size);
  return size;
}

FILE *fopen64(const char *path, const char *mode) {
  static unsigned char bytes[4096];
  // Valkey reads the processor's clock directly if this file says how fast that clock runs.
  if (strcmp(path, "/proc/cpuinfo") == 0) return errno = ENOENT, NULL;
  if (strcmp(path, "/dev/urandom") == 0) {
    fill_randomly(bytes, sizeof bytes);
    return fmemopen(bytes, sizeof bytes, "r");
  }
  FILE *(*real)(const char *, const char *) = dlsym(RTLD_NEXT, "fopen64");
  return real(path, mode);
}

FILE *fopen(const char *path, const char *mode) { return fopen64(path, mode); }

// Lifetime. SIGKILL also ends a process that is stopped or has left its process group.

static pid_t forking_process;

static void before_fork(void) { forking_process = syscall(SYS_getpid); }

static void in_forked_child(void) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != forking_process) _exit(1);
}

__attribute__((constructor)) static void die_with_parent(void) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  // The controller may have died before the request above.
  const char *controller = getenv("FAULTLINE_CONTROLLER");
  if (controller && kill(atoi(controller), 0) != 0 && errno == ESRCH) _exit(1);
  pthread_atfork(before_fork, NULL, in_forked_child);
}
