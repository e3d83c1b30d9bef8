// Decides the calls that open files, or report their status.
#include <fcntl.h>
#include <linux/magic.h>
#include <sys/inotify.h>
#include <sys/statvfs.h>
#include <sys/sysmacros.h>
#include <sys/vfs.h>

#include "stepper.h"

// The project and everything else that Faultline places.
#define OWN_FOLDER "/faultline/"

// The stepper has the same root as the programs, but not the same /proc/self.
static bool place(const struct thread *thread, int folder, const char *given, char path[PATH_MAX]) {
  int size;
  if (starts_with(given, "/proc/self/"))
    size = snprintf(path, PATH_MAX, "/proc/%d/%s", thread->process->id, given + 11);
  else if (starts_with(given, "/proc/thread-self/"))
    size = snprintf(path, PATH_MAX, "/proc/%d/%s", thread->id, given + 18);
  else if (starts_with(given, "/dev/fd/")) size = snprintf(path, PATH_MAX, "/proc/%d/fd/%s", thread->id, given + 8);
  else if (given[0] == '/') size = snprintf(path, PATH_MAX, "%s", given);
  else if (folder == AT_FDCWD) size = snprintf(path, PATH_MAX, "/proc/%d/cwd/%s", thread->id, given);
  else size = snprintf(path, PATH_MAX, "/proc/%d/fd/%d%s%s", thread->id, folder, given[0] ? "/" : "", given);
  return size < PATH_MAX;
}

bool resolve_path(const struct thread *thread, struct path_at file, char path[PATH_MAX]) {
  char given[PATH_MAX] = "";
  return (!file.path || peek_string(thread, file.path, given, sizeof given)) && place(thread, file.folder, given, path);
}

// tee copies nothing from an empty pipe without writers, and would wait if there is one.
static bool has_writer(int file) {
  int ends[2];
  must(pipe2(ends, O_CLOEXEC), "create a pipe");
  ssize_t size = tee(file, ends[1], 1, SPLICE_F_NONBLOCK);
  close(ends[0]);
  close(ends[1]);
  return size != 0;
}

// The open of a named pipe waits for the other side.
static long open_named_pipe(struct thread *thread) {
  long flags = thread->args.open.flags, number = thread->attempt.has_pipe ? thread->attempt.pipe : -1;
  bool waits = !(flags & (O_NONBLOCK | O_PATH)) && (flags & O_ACCMODE) != O_RDWR;
  if (number < 0) {
    number = PERFORM_WITH(thread, open.flags, flags | (waits ? O_NONBLOCK : 0));
    if (number >= 0) wake_waiters(&any_release);
  }
  const struct descriptor *descriptor = descriptor_of(thread->process, number);
  if (!waits || (!descriptor && number != -ENXIO)) return number;
  // A writer that has come and gone leaves a hangup.
  if (descriptor && ((flags & O_ACCMODE) == O_WRONLY || has_writer(descriptor->file) || is_ready(descriptor, 0))) {
    forget_flags();
    fcntl(descriptor->file, F_SETFL, flags);
    return number;
  }
  thread->attempt.has_pipe = descriptor != NULL;
  thread->attempt.pipe = (int)number;
  thread->attempt.awaited = &any_release;
  if (descriptor && is_signaled(thread)) {
    forget_descriptors(thread->process, number, number);
    perform_as(thread, SYS_close, (long[6]){number});
  }
  return block(thread, RESTARTS);
}

// Only a results folder with the usual name is out of reach, because `--out` can name one with other files.
static bool is_in_results(const struct thread *thread, int folder, const char *given) {
  char start[PATH_MAX], path[PATH_MAX];
  const char *name = strstr(given, "results"), *end = name ? name + strlen("results") : NULL;
  if (!name || (name > given && name[-1] != '/') || (*end && *end != '/')) return false;
  snprintf(start, sizeof start, "%.*s", (int)(end - given), given);
  return place(thread, folder, start, path) && is_results_folder(path);
}

// Writes the path that the kernel must get instead of the given one, if there is such a path.
static bool redirect(const struct thread *thread, int folder, const char *given, char other[PATH_MAX]) {
  if (!is_in_results(thread, folder, given)) return substitute_proc_path(thread, folder, given, other);
  strcpy(other, OWN_FOLDER "missing");
  return true;
}

// Returns PASS if the call's path stays as it is.
static long perform_redirected(struct thread *thread, const char *given) {
  char other[PATH_MAX];
  if (!redirect(thread, thread->args.file.folder, given, other)) return PASS;
  return PERFORM_WITH(thread, file.path, in_scratch(other, strlen(other) + 1));
}

long on_access(struct thread *thread) {
  char given[PATH_MAX];
  return peek_string(thread, thread->args.file.path, given, sizeof given) ? perform_redirected(thread, given) : PASS;
}

// The link to a socket or a pipe has the number of its inode.
long on_readlink(struct thread *thread) {
  const __auto_type call = thread->args.readlink;
  char target[64] = "";
  struct stat status;
  long result = on_access(thread);
  if (result != PASS || call.size <= 0) return result;
  long copy = in_scratch(target, sizeof target);
  result = perform_as(thread, SYS_readlinkat, (long[6]){call.file.folder, call.file.path, copy, sizeof target - 1});
  if (result < 0 || !peek(thread, copy, target, sizeof target)) return result;
  bool has_inode = starts_with(target, "socket:[") || starts_with(target, "pipe:[");
  if (!has_inode || real_status(thread, call.file, 0, &status) < 0) return PASS;
  sprintf(strchr(target, '['), "[%lu]", virtual_inode(status.st_dev, status.st_ino));
  long size = MIN((long)strlen(target), call.size);
  return give(thread, call.target, target, size) ?: size;
}

// The host's files change in real time, so a watch on them gets no events.
long on_add_watch(struct thread *thread) {
  const __auto_type call = thread->args.add_watch;
  struct stat status;
  long result = real_status(thread, (struct path_at){AT_FDCWD, call.path},
                            call.events & IN_DONT_FOLLOW ? AT_SYMLINK_NOFOLLOW : 0, &status);
  if (result < 0 || is_own_device(status.st_dev)) return result ?: PASS;
  return PERFORM_WITH(thread, add_watch.events, (call.events & ~IN_ALL_EVENTS) | IN_UNMOUNT);
}

long on_open(struct thread *thread) {
  const __auto_type call = thread->args.open;
  char given[PATH_MAX], path[PATH_MAX];
  struct stat status;
  struct statfs system;
  if (!peek_string(thread, call.file.path, given, sizeof given)) return PASS;
  long result = call.flags & O_TRUNC ? PASS : perform_redirected(thread, given);
  if (result != PASS || (starts_with(given, "/proc/") && !(call.flags & O_TRUNC))) return result;
  if (!place(thread, call.file.folder, given, path)) return -ENAMETOOLONG;
  bool exists = stat(path, &status) == 0;
  if (exists && S_ISFIFO(status.st_mode)) {
    if (is_own_device(status.st_dev)) return open_named_pipe(thread);
    // A read-only mount does not protect a named pipe of the host.
    return statfs(path, &system) == 0 && system.f_type == PIPEFS_MAGIC ? PASS : -EACCES;
  }
  bool may_change = call.flags & (O_CREAT | O_TRUNC | O_DIRECT | (O_TMPFILE & ~O_DIRECTORY));
  return may_change ? open_to_change(thread, path, exists ? &status : NULL) : PASS;
}

// The stepper's own call would ignore the permissions of folders.
long real_status(struct thread *thread, struct path_at file, long flags, struct stat *status) {
  char given[PATH_MAX];
  struct {
    struct stat status;
    char path[PATH_MAX];
  } it = {0};
  bool has_copy = !file.path || (peek_string(thread, file.path, given, sizeof given) &&
                                 redirect(thread, file.folder, given, it.path));
  if (!file.path && !(flags & AT_EMPTY_PATH)) return -EFAULT;
  long at = in_scratch(&it, sizeof it);
  long args[6] = {file.folder, has_copy ? at + (long)sizeof it.status : file.path, at,
                  flags & (AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH)};
  long result = perform_as(thread, SYS_newfstatat, args);
  memcpy(status, (char *)clock_page->scratch, sizeof *status);
  return result;
}

static bool names_installed_file(const struct thread *thread) {
  char given[PATH_MAX];
  return peek_string(thread, thread->args.file.path, given, sizeof given) && given[0] == '/' &&
         !starts_with(given, OWN_FOLDER) && !starts_with(given, "/proc/") && !starts_with(given, "/sys/") &&
         !starts_with(given, "/etc/");
}

long on_stat(struct thread *thread) {
  struct stat status;
  long result = real_status(thread, thread->args.file, thread->args.stat.flags, &status);
  if (result < 0) return result;
  normalize_status(&status, names_installed_file(thread));
  return give(thread, thread->args.stat.status, &status, sizeof status);
}

long on_fstat(struct thread *thread) {
  struct stat status;
  const struct descriptor *descriptor = held_descriptor(thread);
  if (!descriptor || fstat(descriptor->file, &status) < 0) return -EBADF;
  normalize_status(&status, false);
  return give(thread, thread->args.fstat.status, &status, sizeof status);
}

static struct statx_timestamp timestamp_of(struct timespec time) {
  return (struct statx_timestamp){.tv_sec = time.tv_sec, .tv_nsec = time.tv_nsec};
}

long on_statx(struct thread *thread) {
  struct stat it;
  long result = real_status(thread, thread->args.file, thread->args.statx.flags, &it);
  if (result < 0) return result;
  const struct inode *inode = normalize_status(&it, names_installed_file(thread));
  struct statx status = {.stx_mask = STATX_BASIC_STATS | STATX_BTIME,
                         .stx_blksize = it.st_blksize,
                         .stx_nlink = it.st_nlink,
                         .stx_uid = it.st_uid,
                         .stx_gid = it.st_gid,
                         .stx_mode = it.st_mode,
                         .stx_ino = it.st_ino,
                         .stx_size = it.st_size,
                         .stx_blocks = it.st_blocks,
                         .stx_atime = timestamp_of(it.st_atim),
                         .stx_btime = timestamp_of(inode->created),
                         .stx_ctime = timestamp_of(it.st_ctim),
                         .stx_mtime = timestamp_of(it.st_mtim),
                         .stx_rdev_major = major(it.st_rdev),
                         .stx_rdev_minor = minor(it.st_rdev),
                         .stx_dev_major = major(it.st_dev),
                         .stx_dev_minor = minor(it.st_dev)};
  return give(thread, thread->args.statx.status, &status, sizeof status);
}

// statfs and fstatfs. Only the node's own file systems have their real size.
long on_statfs(struct thread *thread) {
  struct statfs it;
  fit_disk(false);
  long result = perform(thread);
  if (result < 0 || !peek(thread, thread->args.fstat.status, &it, sizeof it)) return result;
  if (it.f_type != TMPFS_MAGIC || it.f_flags & ST_RDONLY) {
    it.f_blocks = 1 << 24;
    it.f_bfree = it.f_bavail = 1 << 23;
  }
  it.f_files = 1 << 18;
  it.f_ffree = 1 << 17;
  if (it.f_type != PROC_SUPER_MAGIC) it.f_type = EXT4_SUPER_MAGIC;
  it.f_bsize = it.f_frsize = 4096;
  memset(&it.f_fsid, 0, sizeof it.f_fsid);
  return give(thread, thread->args.fstat.status, &it, sizeof it);
}
