/*
 * faultline-io: intercepts the syncs and renames of a container with seccomp_unotify(2). Unlike
 * strace, it sees the first call of a start, and does not slow down other system calls.
 *
 *     faultline-io run COMMAND...   as the container's entry point: installs the filter
 *     faultline-io watch|hold       in a helper that shares the container's PID namespace
 *
 * The helper prints each call as "call ID NAME PATH NEW_PATH", separated by tabs. With `watch`, the
 * call goes on at once, and its ID is empty. With `hold`, its thread waits. Commands on stdin:
 *
 *     watch, hold   change the mode
 *     pass ID       lets a held call go on
 *     perform ID    makes the call in place of its thread, which keeps waiting
 *     stop          stops all threads of the container for good
 *
 * The response to each command is "ok" or "failed".
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <limits.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <poll.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

/* The server keeps this descriptor open, so its calls wait instead of failing if the helper exits. */
#define LISTENER_FD 240
/* Since Linux 5.19, this flag keeps a signal from interrupting a held call. */
#define WAIT_KILLABLE_RECV (1UL << 5)
#ifndef SYS_rename
#define SYS_rename 0xffff
#endif
#define NOTIFY_ON(number) \
  BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, number, 0, 1), BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF)

/* A call's ID on stdout is the address of this record. */
struct call {
  struct seccomp_notif notice;
  char path[PATH_MAX], new_path[PATH_MAX];
};

static int listener;
static bool is_holding;

static _Noreturn void die(const char *what) {
  fprintf(stderr, "faultline-io: %s: %s\n", what, strerror(errno));
  exit(127);
}

static void run(char **command) {
  struct sock_filter rules[] = {
      /* A 32-bit program has other numbers for its calls. An emulator makes native calls. */
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, arch)),
      BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, __AUDIT_ARCH_64BIT, 1, 0),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
      NOTIFY_ON(SYS_fsync), NOTIFY_ON(SYS_fdatasync), NOTIFY_ON(SYS_msync),
      NOTIFY_ON(SYS_rename), NOTIFY_ON(SYS_renameat), NOTIFY_ON(SYS_renameat2),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)};
  struct sock_fprog filter = {sizeof rules / sizeof *rules, rules};
  unsigned long flags = SECCOMP_FILTER_FLAG_NEW_LISTENER;
  prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  int fd = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags | WAIT_KILLABLE_RECV, &filter);
  if (fd < 0 || dup2(fd, LISTENER_FD) < 0) die("seccomp");
  /* Without a command, only check that the helper would get the descriptor. */
  if (!*command) return;
  /* This waits for the helper, which must copy the descriptor before the server can close it. */
  fsync(-1);
  execvp(*command, command);
  die(*command);
}

static void copy_listener(void) {
  int server = syscall(SYS_pidfd_open, 1, 0);
  if (server < 0) die("pidfd_open");
  while ((listener = syscall(SYS_pidfd_getfd, server, LISTENER_FD, 0)) < 0)
    if (errno == EBADF) usleep(1000);
    else die("pidfd_getfd");
}

/* These three functions leave `path` empty if the argument names no file. */
static void path_of_fd(int thread, int fd, char *path) {
  char link[64];
  sprintf(link, fd == AT_FDCWD ? "/proc/%d/cwd" : "/proc/%d/fd/%d", thread, fd);
  if (readlink(link, path, PATH_MAX / 2) < 0) *path = 0;
}

static void path_of_name(int thread, int folder, __u64 address, char *path) {
  char name[PATH_MAX / 2 - 1] = "";
  struct iovec here = {name, sizeof name - 1}, there = {(void *)address, sizeof name - 1};
  if (process_vm_readv(thread, &here, 1, &there, 1, 0) < 0) return;
  if (*name != '/') path_of_fd(thread, folder, path);
  strcat(strcat(path, *name == '/' ? "" : "/"), name);
}

static void path_of_mapping(int thread, __u64 address, char *path) {
  char line[PATH_MAX];
  sprintf(line, "/proc/%d/maps", thread);
  FILE *maps = fopen(line, "r");
  for (__u64 from, to; maps && fgets(line, sizeof line, maps);)
    if (sscanf(line, "%llx-%llx", &from, &to) == 2 && from <= address && address < to)
      sscanf(line, "%*[^/]%[^\n]", path);
  if (maps) fclose(maps);
}

/* Fills in the paths, and returns the name of the call. */
static const char *decode(struct call *call) {
  int thread = call->notice.pid, number = call->notice.data.nr;
  __u64 *args = call->notice.data.args;
  switch (number) {
  case SYS_fsync:
  case SYS_fdatasync:
    path_of_fd(thread, args[0], call->path);
    return number == SYS_fsync ? "fsync" : "fdatasync";
  case SYS_msync:
    path_of_mapping(thread, args[0], call->path);
    return "msync";
  case SYS_rename:
    path_of_name(thread, AT_FDCWD, args[0], call->path);
    path_of_name(thread, AT_FDCWD, args[1], call->new_path);
    return "rename";
  default:
    path_of_name(thread, args[0], args[1], call->path);
    path_of_name(thread, args[2], args[3], call->new_path);
    return "rename";
  }
}

static void pass(struct call *call) {
  struct seccomp_notif_resp response = {.id = call->notice.id, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
  ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &response);
  free(call);
}

static bool perform(struct call *call) {
  char path[PATH_MAX + 32], new_path[PATH_MAX + 32];
  struct seccomp_data *data = &call->notice.data;
  sprintf(path, "/proc/%d/root%s", call->notice.pid, call->path);
  sprintf(new_path, "/proc/%d/root%s", call->notice.pid, call->new_path);
  if (*call->new_path)
    return renameat2(AT_FDCWD, path, AT_FDCWD, new_path, data->nr == SYS_renameat2 ? data->args[4] : 0) == 0;
  int fd = open(path, O_RDONLY | O_NONBLOCK);
  bool is_synced = (data->nr == SYS_fsync ? fsync(fd) : fdatasync(fd)) == 0;
  close(fd);
  return is_synced;
}

/* PID 1 ignores a SIGSTOP from its own namespace, but not a tracer. */
static void stop(void) {
  glob_t threads;
  if (glob("/proc/[0-9]*/task/*", 0, NULL, &threads) != 0) return;
  for (char **path = threads.gl_pathv; *path; path++) {
    int thread = atoi(strrchr(*path, '/') + 1);
    if (ptrace(PTRACE_SEIZE, thread, 0, 0) == 0) ptrace(PTRACE_INTERRUPT, thread, 0, 0);
  }
}

static void on_call(void) {
  struct call *call = calloc(1, sizeof *call);
  if (ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &call->notice) < 0) return free(call);
  const char *name = decode(call);
  if (*call->path != '/' || strpbrk(call->path, "\t\n") || strpbrk(call->new_path, "\t\n")) return pass(call);
  char id[32] = "";
  if (is_holding) sprintf(id, "%p", (void *)call);
  printf("call\t%s\t%s\t%s\t%s\n", id, name, call->path, call->new_path);
  if (!is_holding) pass(call);
}

static bool on_command(const char *line) {
  void *call;
  if (sscanf(line, "perform %p", &call) == 1) return perform(call);
  if (sscanf(line, "pass %p", &call) == 1) pass(call);
  else if (strcmp(line, "stop\n") == 0) stop();
  else is_holding = strcmp(line, "hold\n") == 0;
  return true;
}

int main(int argc, char **argv) {
  if (argc < 2) return 2;
  bool is_entry_point = strcmp(argv[1], "run") == 0;
  if (is_entry_point) run(argv + 2);
  copy_listener();
  if (is_entry_point) return 0;
  is_holding = strcmp(argv[1], "hold") == 0;
  /* poll does not see a command that waits in a buffer. */
  setbuf(stdin, NULL);
  setlinebuf(stdout);
  struct pollfd inputs[] = {{.fd = listener, .events = POLLIN}, {.fd = STDIN_FILENO, .events = POLLIN}};
  for (char line[64];;) {
    if (poll(inputs, 2, -1) < 0) continue;
    if (inputs[0].revents & POLLIN) on_call();
    else if (inputs[0].revents & POLLHUP) return 0;
    if (!inputs[1].revents) continue;
    if (!fgets(line, sizeof line, stdin)) return 0;
    puts(on_command(line) ? "ok" : "failed");
  }
}
