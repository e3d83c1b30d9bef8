// Preloaded into Redis and Valkey. When the server's event loop has nothing left to do, it reports that on descriptor 3
// and waits there for the simulator. Threads and forked children finish first, so no work ever overlaps.
#define _GNU_SOURCE
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#define SIMULATOR 3
// Above the kernel's limit, so that a signal to this id reaches no process.
#define FIXED_PID 5000000
#define SYNCED ".synced"

static int is_forked_child;
static int has_woken_thread = 1;

// The server seeds its generators with its process id. A child keeps its real id, which names its temporary files.
pid_t getpid(void) { return is_forked_child ? syscall(SYS_getpid) : FIXED_PID; }

// A background save takes no virtual time. The server still collects the child's status itself.
pid_t fork(void) {
  pid_t (*real)(void) = dlsym(RTLD_NEXT, "fork");
  pid_t child = real();
  siginfo_t ending;
  if (child == 0) is_forked_child = 1;
  while (child > 0 && waitid(P_PID, child, &ending, WEXITED | WNOWAIT) < 0 && errno == EINTR) {}
  return child;
}

// Only a simulated power loss discards data, so a sync just records how many bytes of the file are durable. The record
// is a second file, which persistence.ts reads. That also works for threads and children, and outlives a kill.
int fsync(int file) {
  struct stat status;
  char link[32], path[PATH_MAX + sizeof SYNCED] = "";
  if (fstat(file, &status) < 0) return -1;
  if (!S_ISREG(status.st_mode)) return 0;
  snprintf(link, sizeof link, "/proc/self/fd/%d", file);
  if (readlink(link, path, PATH_MAX) < 0) return -1;
  int record = open(strcat(path, SYNCED), O_WRONLY | O_CREAT, 0600);
  int written = dprintf(record, "%-20lld", (long long)status.st_size);
  close(record);
  return written < 0 ? -1 : 0;
}

int fdatasync(int file) { return fsync(file); }

int rename(const char *from, const char *to) {
  char old_record[PATH_MAX], new_record[PATH_MAX];
  if (renameat(AT_FDCWD, from, AT_FDCWD, to) < 0) return -1;
  snprintf(old_record, sizeof old_record, "%s" SYNCED, from);
  snprintf(new_record, sizeof new_record, "%s" SYNCED, to);
  unlink(new_record);
  renameat(AT_FDCWD, old_record, AT_FDCWD, new_record);
  return 0;
}

// The server wakes a background thread to sync, close or free something.
static int wake_with(const char *name, pthread_cond_t *condition) {
  int (*real)(pthread_cond_t *) = NULL;
#ifdef __GLIBC__
  // Where a function has two versions, dlsym may return the obsolete one.
  real = dlvsym(RTLD_NEXT, name, "GLIBC_2.3.2");
#endif
  if (!real) real = dlsym(RTLD_NEXT, name);
  has_woken_thread = 1;
  return real(condition);
}

int pthread_cond_signal(pthread_cond_t *condition) { return wake_with("pthread_cond_signal", condition); }

int pthread_cond_broadcast(pthread_cond_t *condition) { return wake_with("pthread_cond_broadcast", condition); }

static int is_other_thread_awake(void) {
  DIR *threads = opendir("/proc/self/task");
  int is_awake = 0;
  for (struct dirent *entry; threads && !is_awake && (entry = readdir(threads));) {
    int id = atoi(entry->d_name);
    if (id == 0 || id == syscall(SYS_gettid)) continue;
    char path[64], status[128] = "";
    snprintf(path, sizeof path, "/proc/self/task/%d/stat", id);
    int file = open(path, O_RDONLY);
    is_awake = read(file, status, sizeof status - 1) > 0 && !strstr(status, ") S ");
    close(file);
  }
  if (threads) closedir(threads);
  return is_awake;
}

int epoll_wait(int poller, struct epoll_event *events, int most, int timeout_ms) {
  while (has_woken_thread && is_other_thread_awake()) usleep(20);
  has_woken_thread = 0;
  int count = epoll_pwait(poller, events, most, 0, NULL);
  if (count != 0 || timeout_ms == 0) return count;
  double next_timer_ms = timeout_ms;
  char go;
  if (write(SIMULATOR, &next_timer_ms, sizeof next_timer_ms) < 0) _exit(1);
  while ((count = read(SIMULATOR, &go, 1)) < 0 && errno == EINTR) {}
  if (count <= 0) _exit(1);
  return epoll_pwait(poller, events, most, 0, NULL);
}
