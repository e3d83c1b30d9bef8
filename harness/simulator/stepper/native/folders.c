// Lists folders, in an order and with inode numbers that are the same in every run.
#include <dirent.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <sys/vfs.h>

#include "disk.h"

#define NAME_OFFSET offsetof(struct dirent, d_name)

static int compare_names(const struct dirent **left, const struct dirent **right) {
  return strcmp((*left)->d_name, (*right)->d_name);
}

// A container gets the folder before its first run.
static bool is_empty_results_folder(const char *path) {
  DIR *folder = strcmp(strrchr(path, '/'), "/results") == 0 ? opendir(path) : NULL;
  int count = 0;
  if (!folder) return false;
  for (const struct dirent *it; (it = readdir(folder));) count += it->d_name[0] != '.';
  closedir(folder);
  return count == 0;
}

// Earlier commands may have had another `--out`, so such a folder is recognized by its link to the latest run.
bool is_results_folder(const char *path) {
  char link[PATH_MAX + 8], run[PATH_MAX] = "";
  struct stat status;
  snprintf(link, sizeof link, "%s/latest", path);
  bool has_runs = readlink(link, run, sizeof run - 1) > 0 && strstr(run, "Z-seed");
  return (has_runs || is_empty_results_folder(path)) && stat(path, &status) == 0 && !is_own_device(status.st_dev);
}

static const char *listed_folder;

static int is_visible(const struct dirent *entry) {
  char path[PATH_MAX];
  if (entry->d_type == DT_REG || strcmp(entry->d_name, ".") == 0 || strcmp(entry->d_name, "..") == 0) return true;
  snprintf(path, sizeof path, "%s/%s", listed_folder, entry->d_name);
  return !is_results_folder(path);
}

// The host's order depends on how a folder was written. It cannot change, so its position can be an index.
static long list_sorted(const struct descriptor *folder, char *entries, size_t capacity) {
  struct dirent **names;
  listed_folder = link_to(folder->file);
  int count = scandir(listed_folder, &names, is_visible, compare_names);
  if (count < 0) return -errno;
  off_t index = lseek(folder->file, 0, SEEK_CUR);
  size_t size = 0;
  for (; index >= 0 && index < count; index++) {
    const struct dirent *name = names[index];
    size_t name_size = strlen(name->d_name) + 1, length = (NAME_OFFSET + name_size + 7) / 8 * 8;
    if (size + length > capacity) break;
    struct dirent entry = {name->d_ino, index + 1, length, name->d_type, ""};
    memcpy(entry.d_name, name->d_name, name_size);
    memcpy(entries + size, &entry, length);
    size += length;
  }
  lseek(folder->file, index, SEEK_SET);
  for (int at = 0; at < count; at++) free(names[at]);
  free(names);
  return size == 0 && index < count ? -EINVAL : (long)size;
}

// The old getdents has the type at the end of an entry, and the name in its place.
static void convert_to_old(char *entry, size_t length) {
  char type = entry[NAME_OFFSET - 1];
  memmove(entry + NAME_OFFSET - 1, entry + NAME_OFFSET, length - NAME_OFFSET);
  entry[length - 1] = type;
}

long on_list(struct thread *thread) {
  static char entries[65536];
  const struct descriptor *folder = held_descriptor(thread);
  struct statfs system;
  if (!folder || !S_ISDIR(folder->mode) || fstatfs(folder->file, &system) < 0) return PASS;
  size_t capacity = MIN((unsigned)thread->args.transfer.size, sizeof entries);
  long size;
  if (is_own_device(folder->device) || system.f_type == PROC_SUPER_MAGIC) {
    memset(entries, 0, capacity);
    size = syscall(SYS_getdents64, folder->file, entries, capacity);
    if (size < 0) size = -errno;
  } else {
    size = list_sorted(folder, entries, capacity);
  }
  for (long at = 0; at < size;) {
    struct dirent head;
    memcpy(&head, entries + at, NAME_OFFSET);
    // The kernel gives a file in /proc a new number whenever it has dropped the file from its cache.
    head.d_ino = system.f_type == PROC_SUPER_MAGIC ? 1 : virtual_inode(folder->device, head.d_ino);
    memcpy(entries + at, &head, NAME_OFFSET);
    if (thread->call != SYS_getdents64) convert_to_old(entries + at, head.d_reclen);
    at += head.d_reclen;
  }
  return size > 0 && !poke(thread, thread->args.transfer.data, entries, size) ? -EFAULT : size;
}
