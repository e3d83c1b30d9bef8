// The numbers and times of files, as programs see them.
#include <fcntl.h>
#include <libgen.h>
#include <search.h>
#include <sys/sysmacros.h>

#include "disk.h"

// The time of the project's files and of the folders: January 1, 2025.
#define OLD_SECONDS 1735689600
#define BLOCK_BYTES 4096

static void *tree;

static int compare_inodes(const void *left, const void *right) {
  const struct inode *a = left, *b = right;
  if (a->real != b->real) return a->real < b->real ? -1 : 1;
  return (a->device > b->device) - (a->device < b->device);
}

struct inode *find_inode(dev_t device, ino_t real) {
  struct inode **found = tfind(&(struct inode){.device = device, .real = real}, &tree, compare_inodes);
  return found ? *found : NULL;
}

// Files are numbered in the order in which programs first meet them.
struct inode *inode_of(dev_t device, ino_t real) {
  static ino_t last = 1;
  struct inode *it = find_inode(device, real);
  if (it) return it;
  it = allocate(sizeof *it);
  *it = (struct inode){device, real, .virtual = ++last};
  if (!tsearch(it, &tree, compare_inodes)) abort();
  return it;
}

ino_t virtual_inode(dev_t device, ino_t inode) { return inode_of(device, inode)->virtual; }

static struct timespec wall_time(void) { return (struct timespec){WALL_NOW / NS_PER_S, WALL_NOW % NS_PER_S}; }

// `first` applies if the file has no times yet.
static struct inode *timed_inode(dev_t device, ino_t real, struct timespec first) {
  struct inode *it = inode_of(device, real);
  if (!it->has_times) it->created = it->accessed = it->modified = it->changed = first;
  it->has_times = true;
  return it;
}

void note_modified(dev_t device, ino_t inode) {
  struct inode *it = timed_inode(device, inode, wall_time());
  it->modified = it->changed = wall_time();
}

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
  struct inode *inode = timed_inode(status->st_dev, status->st_ino, wall_time());
  struct timespec *kept[] = {&inode->accessed, &inode->modified};
  for (size_t at = 0; at < 2; at++) {
    if (times && times[at].tv_nsec == UTIME_OMIT) continue;
    *kept[at] = !times || times[at].tv_nsec == UTIME_NOW ? wall_time() : times[at];
    inode->changed = wall_time();
  }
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
  times[0] = status.st_atim;
  times[1] = status.st_mtim;
  if (given && is_modern) peek(thread, given, times, sizeof times);
  set_times(&status, given ? times : NULL);
  return result;
}

// All read-only files are on one device, because the host's mounts differ between machines.
dev_t virtual_device(dev_t device) {
  static dev_t seen[16];
  if (!is_own_device(device)) return makedev(8, 0);
  size_t at = 0;
  while (at < COUNT(seen) - 1 && seen[at] && seen[at] != device) at++;
  seen[at] = device;
  return makedev(8, at + 1);
}

// Installed programs keep their times, because runtimes compare those with the times in their caches of compiled code.
const struct inode *normalize_status(struct stat *status, bool is_installed) {
  bool is_own = is_own_device(status->st_dev);
  struct timespec first = {is_installed && !is_own && S_ISREG(status->st_mode) ? status->st_mtime : OLD_SECONDS, 0};
  // A power loss has brought such a file back, or it is one of the definition's.
  if (is_on_disk(status->st_dev) && S_ISREG(status->st_mode)) first = wall_time();
  const struct inode *inode = timed_inode(status->st_dev, status->st_ino, first);
  if (S_ISDIR(status->st_mode)) status->st_size = BLOCK_BYTES;
  if (!is_own) status->st_nlink = MIN(status->st_nlink, 1);
  if (!is_own) status->st_blocks = (status->st_size + BLOCK_BYTES - 1) / BLOCK_BYTES * (BLOCK_BYTES / 512);
  status->st_dev = virtual_device(status->st_dev);
  status->st_ino = inode->virtual;
  status->st_uid = status->st_gid = USER_ID;
  status->st_blksize = BLOCK_BYTES;
  status->st_atim = inode->accessed;
  status->st_mtim = inode->modified;
  status->st_ctim = inode->changed;
  return inode;
}
