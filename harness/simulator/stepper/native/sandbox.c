// The node's namespaces and its view of the files. The controller says what that view contains.
#include <fcntl.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>

#include "stepper.h"

// Older C libraries lack the declarations of mount_setattr(2).
#define SYS_MOUNT_SETATTR 442
#define READ_ONLY_WITHOUT_SETUID 3
#define WITH_SUBMOUNTS 0x8000

// The new root is built on a folder that exists on every host, and that no node sees.
static const char *root = "/sys";
static dev_t own_devices[16];
static size_t own_device_count;
static int last_process_id_file;

static void write_file(const char *path, const char *content, size_t size) {
  int file = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0644);
  if (file < 0 || write(file, content, size) != (ssize_t)size) die("could not write %s: %s", path, strerror(errno));
  close(file);
}

static void map_id(const char *path, unsigned outer) {
  char line[64];
  write_file(path, line, snprintf(line, sizeof line, "%d %u 1", USER_ID, outer));
}

void enter_namespaces(void) {
  unsigned user = geteuid(), group = getegid();
  int kinds = CLONE_NEWUSER | CLONE_NEWNS | CLONE_NEWPID | CLONE_NEWNET | CLONE_NEWIPC | CLONE_NEWUTS;
  must(unshare(kinds), "create a user namespace");
  write_file("/proc/self/setgroups", "deny", 4);
  map_id("/proc/self/uid_map", user);
  map_id("/proc/self/gid_map", group);
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  pid_t inner = (pid_t)must(fork(), "start a process");
  if (inner > 0) {
    syscall(SYS_close_range, 3, UINT_MAX, 0);
    waitpid(inner, NULL, 0);
    _exit(0);
  }
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  umask(022);
  // The stepper holds a copy of most descriptors of its programs.
  struct rlimit files;
  getrlimit(RLIMIT_NOFILE, &files);
  files.rlim_cur = files.rlim_max;
  setrlimit(RLIMIT_NOFILE, &files);
  must(mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL), "change mounts in a user namespace");
  must(mount("root", root, "tmpfs", MS_NOSUID, "mode=755"), "mount a memory file system");
}

void configure_host(void) {
  must(sethostname(configuration.host_name, strlen(configuration.host_name)), "set the host name");
}

void set_next_process_id(pid_t id) {
  char text[16];
  if (last_process_id_file >= 0)
    must(pwrite(last_process_id_file, text, snprintf(text, sizeof text, "%d", id - 1), 0), "choose a process id");
}

static void make_parents(char *path) {
  for (char *slash = path; (slash = strchr(slash + 1, '/'));) {
    *slash = 0;
    mkdir(path, 0755);
    *slash = '/';
  }
}

static void make_read_only(const char *path, unsigned flags) {
  uint64_t attributes[4] = {READ_ONLY_WITHOUT_SETUID};
  must(syscall(SYS_MOUNT_SETATTR, AT_FDCWD, path, flags, attributes, sizeof attributes),
       "make a mount read-only, which needs Linux 5.12");
}

// A source that has just vanished, or that the user cannot reach, is left out.
static void bind_read_only(const char *path, const char *source) {
  struct stat status;
  if (stat(source, &status) < 0) return;
  if (S_ISDIR(status.st_mode)) mkdir(path, 0755);
  else mknod(path, S_IFREG | 0644, 0);
  if (mount(source, path, NULL, MS_BIND | MS_REC, NULL) < 0) die("could not mount %s: %s", source, strerror(errno));
  make_read_only(path, WITH_SUBMOUNTS);
}

static void mount_memory(const char *path, unsigned megabytes) {
  char options[64];
  struct stat status;
  snprintf(options, sizeof options, "size=%um,nr_inodes=262144,mode=755", megabytes);
  mkdir(path, 0755);
  if (own_device_count == COUNT(own_devices) || mount("memory", path, "tmpfs", MS_NOSUID | MS_NODEV, options) < 0 ||
      stat(path, &status) < 0)
    die("could not mount a memory file system at %s: %s", path + strlen(root), strerror(errno));
  own_devices[own_device_count++] = status.st_dev;
}

// Detaching the old root drops our copies of all mounts that the node does not need.
static void enter_root(void) {
  must(chdir(root), "enter the new root");
  mkdir("proc", 0755);
  // Only a complete /proc has this file, and only on a kernel that can restore processes.
  must(mount("proc", "proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, NULL), "mount /proc");
  last_process_id_file = open("proc/sys/kernel/ns_last_pid", O_WRONLY | O_CLOEXEC);
  must(umount2("proc", MNT_DETACH), "detach /proc");
  must(mount("proc", "proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, "subset=pid"), "mount /proc");
  must(syscall(SYS_pivot_root, ".", "."), "change the root");
  must(umount2(".", MNT_DETACH), "detach the old root");
  must(chdir("/"), "enter the new root");
  make_read_only("/", 0);
  root = "";
}

void build_root(const struct frame *frame) {
  if (frame->type == ENTER_ROOT) {
    enter_root();
    return;
  }
  char path[PATH_MAX];
  snprintf(path, sizeof path, "%s%s", root, frame->data);
  make_parents(path);
  const char *rest = frame->data + strlen(frame->data) + 1;
  if (frame->type == MAKE_FOLDER) mkdir(path, 0755);
  else if (frame->type == MAKE_FILE) write_file(path, rest, frame->data + frame->size - rest);
  else if (frame->type == BIND) bind_read_only(path, rest);
  else if (frame->type == MOUNT_MEMORY) mount_memory(path, frame->id);
  else if (symlink(rest, path) < 0 && errno != EEXIST) die("could not create %s: %s", frame->data, strerror(errno));
}

bool is_own_device(dev_t device) {
  for (size_t at = 0; at < own_device_count; at++)
    if (own_devices[at] == device) return true;
  return false;
}
