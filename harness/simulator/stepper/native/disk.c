// Decides the calls that change the node's files. The kernel makes the changes.
#include <fcntl.h>
#include <libgen.h>
#include <sys/mman.h>
#include <sys/time.h>

#include "stepper.h"

#define FASTEST_SYNC_NS (100 * NS_PER_US)
#define SYNC_SPREAD_NS (400 * NS_PER_US)

static void note_path_modified(const char *path) {
  struct stat status;
  if (lstat(path, &status) == 0) note_modified(status.st_dev, status.st_ino);
}

static void note_folder_modified(const char *path) {
  char folder[PATH_MAX + 2];
  strcpy(folder, path);
  memmove(folder, dirname(folder), PATH_MAX);
  note_path_modified(strcat(folder, "/."));
}

long write_to_disk(struct thread *thread, struct descriptor *descriptor) {
  (void)thread;
  note_modified(descriptor->device, descriptor->inode);
  note_file_change();
  return PASS;
}

// A memory file system has no O_DIRECT before Linux 6.6.
long open_to_change(struct thread *thread, const char *path, const struct stat *existing) {
  long flags = thread->args[2], number = perform_with(thread, 2, flags & ~O_DIRECT);
  const struct descriptor *descriptor = descriptor_of(thread->process, number);
  if (!descriptor || descriptor->kind != DISK_FILE) return number;
  if (!existing || flags & O_TRUNC) note_modified(descriptor->device, descriptor->inode);
  if (!existing) note_folder_modified(path);
  return number;
}

// ftruncate and fallocate
long on_resize(struct thread *thread) {
  struct descriptor *descriptor = held_descriptor(thread);
  return descriptor && descriptor->kind == DISK_FILE ? write_to_disk(thread, descriptor) : PASS;
}

long on_truncate(struct thread *thread) {
  char path[PATH_MAX];
  long result = perform(thread);
  if (result == 0 && resolve_path(thread, AT_FDCWD, thread->args[0], path)) note_path_modified(path);
  return result;
}

long on_copy_file_range(struct thread *thread) {
  struct descriptor *to = descriptor_of(thread->process, thread->args[2]);
  if (to && to->kind == OUTPUT_STREAM) return -EINVAL;
  return to && to->kind == DISK_FILE ? write_to_disk(thread, to) : PASS;
}

// Every call that creates, moves or removes a name.
long on_rename(struct thread *thread) {
  char path[PATH_MAX];
  const long *args = thread->args;
  long call = thread->call, result = perform(thread);
  const long *name = args + (call == SYS_renameat2 || call == SYS_linkat ? 2 : call == SYS_symlinkat);
  if (result < 0 || !resolve_path(thread, name[0], name[1], path)) return result;
  note_folder_modified(path);
  if (call == SYS_mkdirat || call == SYS_mknodat || call == SYS_symlinkat) note_path_modified(path);
  if (call == SYS_renameat2 && resolve_path(thread, args[0], args[1], path)) note_folder_modified(path);
  return result;
}

// utimensat, and its older forms
long on_set_times(struct thread *thread) {
  char path[PATH_MAX];
  struct stat status;
  struct timespec times[2];
  const long *args = thread->args;
  bool is_modern = thread->call == SYS_utimensat, has_folder = is_modern || thread->call == SYS_futimesat;
  long result = perform(thread), given = args[has_folder + 1];
  if (result < 0 || !resolve_path(thread, has_folder ? args[0] : AT_FDCWD, args[has_folder], path)) return result;
  if (fstatat(AT_FDCWD, path, &status, is_modern ? (int)args[3] & AT_SYMLINK_NOFOLLOW : 0) < 0) return result;
  times[1] = status.st_mtim;
  if (given && is_modern) peek(thread, given, times, sizeof times);
  set_times(&status, given ? times : NULL);
  return result;
}

static long await_sync(struct thread *thread) {
  set_timeout(thread, FASTEST_SYNC_NS + (int64_t)(random_word() % SYNC_SPREAD_NS));
  return has_expired(thread) ? 0 : block(thread, UNINTERRUPTIBLE);
}

// fsync, fdatasync, syncfs and sync. The host's disks must not be synced.
long on_sync(struct thread *thread) {
  if (thread->call == SYS_sync) return await_sync(thread);
  const struct descriptor *descriptor = held_descriptor(thread);
  if (!descriptor) return -EBADF;
  return S_ISREG(descriptor->mode) || S_ISDIR(descriptor->mode) ? await_sync(thread) : -EINVAL;
}

long on_msync(struct thread *thread) {
  long result = thread->attempt.is_retry ? 0 : perform_with(thread, 2, thread->args[2] & ~MS_SYNC);
  return result == 0 && thread->args[2] & MS_SYNC ? await_sync(thread) : result;
}
