// The numbers and times of files, as programs see them.
#include <fcntl.h>
#include <libgen.h>
#include <search.h>
#include <sys/sysmacros.h>

#include "disk.h"

// The time of the project's files and of the folders: January 1, 2025.
#define OLD_NS (1735689600 * NS_PER_S)
#define BLOCK_BYTES 4096

struct inode {
  dev_t device;
  ino_t real, virtual;
  // Zero until it is known.
  int64_t modified_ns;
};

static int compare_inodes(const void *left, const void *right) {
  const struct inode *a = left, *b = right;
  if (a->real != b->real) return a->real < b->real ? -1 : 1;
  return (a->device > b->device) - (a->device < b->device);
}

// Files are numbered in the order in which programs first meet them.
static struct inode *inode_of(dev_t device, ino_t real) {
  static void *tree;
  static ino_t last = 1;
  struct inode key = {.device = device, .real = real};
  struct inode **found = tfind(&key, &tree, compare_inodes);
  if (found) return *found;
  struct inode *it = allocate(sizeof *it);
  *it = (struct inode){device, real, ++last, 0};
  if (!tsearch(it, &tree, compare_inodes)) abort();
  return it;
}

ino_t virtual_inode(dev_t device, ino_t inode) { return inode_of(device, inode)->virtual; }

void note_modified(dev_t device, ino_t inode) { inode_of(device, inode)->modified_ns = WALL_NOW; }

void note_path_modified(const char *path) {
  struct stat status;
  if (lstat(path, &status) == 0) note_modified(status.st_dev, status.st_ino);
}

void note_folder_modified(const char *path) {
  char folder[PATH_MAX + 2];
  strcpy(folder, path);
  memmove(folder, dirname(folder), PATH_MAX);
  note_path_modified(strcat(folder, "/."));
}

static void set_times(const struct stat *status, const struct timespec times[2]) {
  struct inode *inode = inode_of(status->st_dev, status->st_ino);
  if (!times || times[1].tv_nsec == UTIME_NOW) inode->modified_ns = WALL_NOW;
  else if (times[1].tv_nsec != UTIME_OMIT) inode->modified_ns = MAX(ns_of(times[1].tv_sec, times[1].tv_nsec), 1);
}

// utimensat, and its older forms
long on_set_times(struct thread *thread) {
  char path[PATH_MAX];
  struct stat status;
  struct timespec times[2];
  bool is_modern = thread->call == SYS_utimensat, has_folder = is_modern;
#ifdef SYS_futimesat
  has_folder |= thread->call == SYS_futimesat;
#endif
  struct path_at file = has_folder ? thread->args.file : (struct path_at){AT_FDCWD, thread->args.utimes.path};
  long result = perform(thread), given = has_folder ? thread->args.utimensat.times : thread->args.utimes.times;
  if (result < 0 || !resolve_path(thread, file, path)) return result;
  if (fstatat(AT_FDCWD, path, &status, is_modern ? thread->args.utimensat.flags & AT_SYMLINK_NOFOLLOW : 0) < 0)
    return result;
  times[1] = status.st_mtim;
  if (given && is_modern) peek(thread, given, times, sizeof times);
  set_times(&status, given ? times : NULL);
  return result;
}

// All read-only files are on one device, because the host's mounts differ between machines.
static dev_t virtual_device(dev_t device) {
  static dev_t seen[16];
  if (!is_own_device(device)) return makedev(8, 0);
  size_t at = 0;
  while (at < COUNT(seen) - 1 && seen[at] && seen[at] != device) at++;
  seen[at] = device;
  return makedev(8, at + 1);
}

// Installed programs keep their times, because runtimes compare those with the times in their caches of compiled code.
void normalize_status(struct stat *status, bool is_installed) {
  struct inode *inode = inode_of(status->st_dev, status->st_ino);
  bool is_own = is_own_device(status->st_dev);
  // A power loss has brought such a file back, or it is one of the definition's.
  if (inode->modified_ns == 0 && is_on_disk(status->st_dev) && S_ISREG(status->st_mode)) inode->modified_ns = WALL_NOW;
  if (inode->modified_ns == 0)
    inode->modified_ns = is_installed && !is_own && S_ISREG(status->st_mode) ? status->st_mtime * NS_PER_S : OLD_NS;
  if (S_ISDIR(status->st_mode)) status->st_size = BLOCK_BYTES;
  if (!is_own) status->st_nlink = MIN(status->st_nlink, 1);
  if (!is_own) status->st_blocks = (status->st_size + BLOCK_BYTES - 1) / BLOCK_BYTES * (BLOCK_BYTES / 512);
  status->st_dev = virtual_device(status->st_dev);
  status->st_ino = inode->virtual;
  status->st_uid = status->st_gid = USER_ID;
  status->st_blksize = BLOCK_BYTES;
  struct timespec time = {inode->modified_ns / NS_PER_S, inode->modified_ns % NS_PER_S};
  status->st_atim = status->st_mtim = status->st_ctim = time;
}
