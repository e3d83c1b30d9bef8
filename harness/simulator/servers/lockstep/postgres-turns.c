// Preloaded into PostgreSQL together with virtual-clock.c, so that only one of the server's processes runs at a time.
// Wherever a process would wait, it writes a report and parks with all signals blocked, until the simulator sends it
// TURN_SIGNAL. Signals and timers therefore take effect only when the simulator chooses. postgres/real/turns.ts is the other side.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <semaphore.h>
#include <signal.h>
#include <stdarg.h>
#include <stdint.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/random.h>
#include <sys/select.h>
#include <sys/shm.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define TURN_SIGNAL 40
#define CONTROL_DESCRIPTOR 3
#define NEVER INT64_MAX
#define MAX_PROCESSES 65536
#define MAX_SEMAPHORES 4096
#define SEMAPHORE_STRIDE 32

enum report_kind { PARKED, SOCKET_FULL, SYNCING, WOKEN, FORKED, EXITED, STOPPED };

// Shared by all processes. Null in other programs, such as those of COPY ... PROGRAM.
static struct {
  // Clients and SQL see process ids, so the server gets ids that follow from the seed.
  pid_t first_id, next_id, real_ids[MAX_PROCESSES];
  pid_t semaphore_waiters[MAX_SEMAPHORES];
} *server;

static pid_t own_id, own_real_id;
static int64_t alarm_us = NEVER;
static int is_socket_full;

// The connection that was accepted last, which a backend inherits from the postmaster.
static int client_socket = -1;
static struct { struct sockaddr_in remote, local; } addresses;
static struct tcp_timeouts { int32_t idle_s, interval_s, probes, user_timeout_ms; } timeouts;
static const struct tcp_timeouts LINUX_DEFAULTS = {7200, 75, 9, 0};

// Reports share stderr with the log, which keeps them in order. A log line cannot contain their leading zero byte.
static void report(enum report_kind kind, pid_t real_id, int64_t deadline_us) {
  struct { uint8_t zero, kind; int32_t real_id; double deadline_us; struct tcp_timeouts timeouts; } message = {
      0, kind, real_id, deadline_us, timeouts};
  if (write(STDERR_FILENO, &message, sizeof message) < 0) _exit(1);
}

static int64_t now_us(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

static int64_t in_us(const struct timeval *time) { return time->tv_sec * 1000000 + time->tv_usec; }

static sigset_t block_signals(void) {
  sigset_t all, before;
  sigfillset(&all);
  sigprocmask(SIG_SETMASK, &all, &before);
  return before;
}

// A process cannot report its own crash, so its parked parent reports every exit.
static void await_turn(void) {
  sigset_t awaited;
  siginfo_t info;
  int has_lost_child = 0;
  sigemptyset(&awaited);
  sigaddset(&awaited, TURN_SIGNAL);
  sigaddset(&awaited, SIGCHLD);
  for (int got; (got = sigwaitinfo(&awaited, &info)) != TURN_SIGNAL;)
    if (got == SIGCHLD) {
      has_lost_child = 1;
      if (info.si_code > 0) report(EXITED, info.si_pid, NEVER);
    }
  if (has_lost_child) raise(SIGCHLD);
}

// Ends this turn. The handlers of the signals that arrived meanwhile run at the start of the next.
static void park(enum report_kind kind, int64_t deadline_us) {
  sigset_t before = block_signals();
  report(kind, own_real_id, deadline_us < alarm_us ? deadline_us : alarm_us);
  await_turn();
  if (now_us() >= alarm_us) {
    alarm_us = NEVER;
    raise(SIGALRM);
  }
  sigprocmask(SIG_SETMASK, &before, NULL);
}

// Waiting. After EINTR, PostgreSQL looks at its latch and the clock, and calls again.

int epoll_wait(int set, struct epoll_event *events, int size, int timeout_ms) {
  int count = epoll_pwait(set, events, size, server ? 0 : timeout_ms, NULL);
  if (!server || count != 0 || timeout_ms == 0) return count;
  park(is_socket_full ? SOCKET_FULL : PARKED, timeout_ms < 0 ? NEVER : now_us() + timeout_ms * 1000LL);
  is_socket_full = 0;
  return errno = EINTR, -1;
}

static int sleep_us(int64_t duration_us) {
  for (int64_t end_us = now_us() + duration_us; now_us() < end_us;) park(PARKED, end_us);
  return 0;
}

// Up to version 15, the postmaster waits here, and other processes sleep here.
int select(int count, fd_set *reads, fd_set *writes, fd_set *errors, struct timeval *timeout) {
  if (!server) return ((typeof(&select))dlsym(RTLD_NEXT, "select"))(count, reads, writes, errors, timeout);
  if (count == 0 && timeout) return sleep_us(in_us(timeout));
  int ready = pselect(count, reads, writes, errors, &(struct timespec){0}, NULL);
  if (ready != 0) return ready;
  park(PARKED, timeout ? now_us() + in_us(timeout) : NEVER);
  return errno = EINTR, -1;
}

int nanosleep(const struct timespec *time, struct timespec *left) {
  return server ? sleep_us(time->tv_sec * 1000000 + time->tv_nsec / 1000) : syscall(SYS_nanosleep, time, left);
}

// All of PostgreSQL's timeouts, including the one that starts deadlock detection, share this timer.
int setitimer(__itimer_which_t which, const struct itimerval *timer, struct itimerval *old) {
  if (!server) return syscall(SYS_setitimer, which, timer, old);
  alarm_us = timerisset(&timer->it_value) ? now_us() + in_us(&timer->it_value) : NEVER;
  return 0;
}

ssize_t send(int socket, const void *bytes, size_t size, int flags) {
  ssize_t sent = sendto(socket, bytes, size, flags, NULL, 0);
  is_socket_full = sent < 0 && errno == EAGAIN;
  return sent;
}

// A commit takes time. Other statements run meanwhile without seeing it, so races between single statements show.
int fdatasync(int file) {
  if (server) park(SYNCING, NEVER);
  return 0;
}

// The files never outlive this machine's page cache.
int fsync(int file) { return 0; }
int syncfs(int file) { return 0; }

// Each process has one semaphore, on which it waits for a lightweight lock. They are in one array.
static pid_t *waiter_of(sem_t *semaphore) {
  return &server->semaphore_waiters[(uintptr_t)semaphore / SEMAPHORE_STRIDE % MAX_SEMAPHORES];
}

int sem_wait(sem_t *semaphore) {
  if (!server) return ((typeof(&sem_wait))dlsym(RTLD_NEXT, "sem_wait"))(semaphore);
  while (sem_trywait(semaphore) != 0) {
    *waiter_of(semaphore) = own_real_id;
    park(PARKED, NEVER);
  }
  return 0;
}

int sem_post(sem_t *semaphore) {
  if (server && *waiter_of(semaphore)) report(WOKEN, *waiter_of(semaphore), NEVER);
  return ((typeof(&sem_post))dlsym(RTLD_NEXT, "sem_post"))(semaphore);
}

// Connections. Each is a Unix socket that appears as the simulated TCP connection, whose addresses are its first bytes.
// The server then applies its own keep-alive settings, wherever they come from, and the `host` lines of pg_hba.conf.

static void copy_address(struct sockaddr_in address, struct sockaddr *out, socklen_t *size) {
  address.sin_family = AF_INET;
  memcpy(out, &address, *size = sizeof address);
}

int accept(int listener, struct sockaddr *remote, socklen_t *size) {
  int socket = accept4(listener, remote, size, 0);
  if (!server || socket < 0 || read(socket, &addresses, sizeof addresses) != sizeof addresses) return socket;
  copy_address(addresses.remote, remote, size);
  timeouts = LINUX_DEFAULTS;
  return client_socket = socket;
}

int getsockname(int socket, struct sockaddr *local, socklen_t *size) {
  if (socket != client_socket) return syscall(SYS_getsockname, socket, local, size);
  copy_address(addresses.local, local, size);
  return 0;
}

static int32_t *tcp_option(int name) {
  static int32_t ignored;
  switch (name) {
    case TCP_KEEPIDLE: return &timeouts.idle_s;
    case TCP_KEEPINTVL: return &timeouts.interval_s;
    case TCP_KEEPCNT: return &timeouts.probes;
    case TCP_USER_TIMEOUT: return &timeouts.user_timeout_ms;
    default: return &ignored;
  }
}

int setsockopt(int socket, int level, int name, const void *value, socklen_t size) {
  if (socket != client_socket || level != IPPROTO_TCP) return syscall(SYS_setsockopt, socket, level, name, value, size);
  *tcp_option(name) = *(const int *)value;
  return 0;
}

int getsockopt(int socket, int level, int name, void *value, socklen_t *size) {
  if (socket != client_socket || level != IPPROTO_TCP) return syscall(SYS_getsockopt, socket, level, name, value, size);
  *(int *)value = *tcp_option(name);
  return 0;
}

// Processes

pid_t getpid(void) { return server ? own_id : syscall(SYS_getpid); }

pid_t fork(void) {
  pid_t (*real_fork)(void) = dlsym(RTLD_NEXT, "fork");
  if (!server) return real_fork();
  sigset_t before = block_signals();
  pid_t id = server->next_id++, real_id = real_fork();
  if (real_id == 0) {
    own_id = id;
    own_real_id = syscall(SYS_getpid);
    alarm_us = NEVER;
    await_turn();
  } else if (real_id > 0) {
    server->real_ids[id % MAX_PROCESSES] = real_id;
    report(FORKED, real_id, NEVER);
  }
  sigprocmask(SIG_SETMASK, &before, NULL);
  return real_id > 0 ? id : real_id;
}

// A negative id names a process group, whose only member is its leader.
int kill(pid_t target, int signal) {
  if (!server) return syscall(SYS_kill, target, signal);
  pid_t id = target < 0 ? -target : target;
  pid_t real_id = id >= server->first_id && id < server->next_id ? server->real_ids[id % MAX_PROCESSES] : 0;
  if (real_id == 0) return errno = ESRCH, -1;
  if (signal != 0 && id != own_id) report(WOKEN, real_id, NEVER);
  return syscall(SYS_kill, real_id, signal);
}

pid_t waitpid(pid_t target, int *status, int options) {
  pid_t real_id = wait4(target, status, options, NULL);
  if (server && real_id > 0)
    for (pid_t id = server->next_id - 1; id >= server->first_id; id--)
      if (server->real_ids[id % MAX_PROCESSES] == real_id) return server->real_ids[id % MAX_PROCESSES] = 0, id;
  return real_id;
}

// PostgreSQL asks for a signal that it can handle, which a parked process would never get.
int prctl(int option, ...) {
  va_list list;
  unsigned long values[4];
  va_start(list, option);
  for (int index = 0; index < 4; index++) values[index] = va_arg(list, unsigned long);
  va_end(list);
  return syscall(SYS_prctl, option, option == PR_SET_PDEATHSIG ? SIGKILL : values[0], values[1], values[2], values[3]);
}

// A killed server cannot remove its System V segment, so the segment is marked for removal at once.
void *shmat(int id, const void *address, int flags) {
  void *attached = (void *)syscall(SYS_shmat, id, address, flags);
  if (server && attached != (void *)-1) shmctl(id, IPC_RMID, NULL);
  return attached;
}

int shmget(key_t key, size_t size, int flags) { return syscall(SYS_shmget, server ? IPC_PRIVATE : key, size, flags); }

// RAND_bytes is replaced, so OpenSSL need not initialize itself in each new process.
int RAND_status(void) { return 1; }
int RAND_poll(void) { return 1; }

// libuuid, which uuid-ossp uses, would mix the real process and user ids into these bytes.
void uuid_generate_random(unsigned char *uuid) {
  getrandom(uuid, 16, 0);
  uuid[6] = (uuid[6] & 0x0f) | 0x40;
  uuid[8] = (uuid[8] & 0x3f) | 0x80;
}

// The first process never reaches main. At each of its turns it forks a new server, which saves loading the program,
// and it reports when all processes of that server have gone.
__attribute__((constructor)) static void supervise(void) {
  if (strcmp(program_invocation_short_name, "postgres") != 0 || dup2(CONTROL_DESCRIPTOR, STDERR_FILENO) < 0) return;
  close(CONTROL_DESCRIPTOR);
  prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0);
  sigset_t before = block_signals(), turn;
  sigemptyset(&turn);
  sigaddset(&turn, TURN_SIGNAL);
  for (;;) {
    report(STOPPED, 0, NEVER);
    while (sigwaitinfo(&turn, NULL) != TURN_SIGNAL) {}
    server = mmap(NULL, sizeof *server, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    uint16_t offset;
    getrandom(&offset, sizeof offset, 0);
    server->first_id = server->next_id = 1000 + offset;
    if (fork() == 0) break;
    while (wait(NULL) > 0 || errno == EINTR) {}
    munmap(server, sizeof *server);
  }
  sigprocmask(SIG_SETMASK, &before, NULL);
}
