// Keeps the extended attributes of files, because a memory file system has none for users before Linux 6.6. The host's
// files have none either, since their security labels differ between machines.
#include <sys/xattr.h>

#include "stepper.h"

#define NAME_BYTES 256
// ext4 keeps the attributes of a file in one block.
#define VALUE_BYTES 4096

struct attribute {
  struct attribute *next;
  char name[NAME_BYTES];
  size_t size;
  char value[];
};

// Takes the numbers of the call's forms for a link and for a descriptor. Returns 0 or an error.
static long find_file(struct thread *thread, long of_link, long of_descriptor, struct stat *status) {
  if (thread->call != of_descriptor)
    return real_status(thread, (struct path_at){AT_FDCWD, thread->args.address},
                       thread->call == of_link ? AT_SYMLINK_NOFOLLOW : 0, status);
  const struct descriptor *descriptor = held_descriptor(thread);
  return descriptor && fstat(descriptor->file, status) == 0 ? 0 : -EBADF;
}

// Returns the link to the call's attribute, or to the end of the list. Null if the kernel must handle the name.
static struct attribute **find_attribute(const struct thread *thread, const struct stat *status,
                                         char name[NAME_BYTES]) {
  if (!peek_string(thread, thread->args.xattr.name, name, NAME_BYTES)) return NULL;
  if (is_own_device(status->st_dev) && !starts_with(name, "user.")) return NULL;
  struct attribute **link = &inode_of(status->st_dev, status->st_ino)->attributes;
  while (*link && strcmp((*link)->name, name) != 0) link = &(*link)->next;
  return link;
}

long on_get_attribute(struct thread *thread) {
  const __auto_type call = thread->args.xattr;
  struct stat status;
  char name[NAME_BYTES];
  long result = find_file(thread, SYS_lgetxattr, SYS_fgetxattr, &status);
  if (result < 0) return result;
  struct attribute **link = find_attribute(thread, &status, name);
  if (!link) return PASS;
  if (!*link) return -ENODATA;
  long size = (long)(*link)->size;
  if (call.size == 0) return size;
  return call.size < size ? -ERANGE : give(thread, call.value, (*link)->value, size) ?: size;
}

long on_list_attributes(struct thread *thread) {
  const __auto_type call = thread->args.transfer;
  struct stat status;
  long done = find_file(thread, SYS_llistxattr, SYS_flistxattr, &status);
  if (done < 0) return done;
  for (const struct attribute *it = inode_of(status.st_dev, status.st_ino)->attributes; it; it = it->next) {
    long size = (long)strlen(it->name) + 1;
    if (call.size > 0 && done + size > call.size) return -ERANGE;
    if (call.size > 0 && !poke(thread, call.data + done, it->name, size)) return -EFAULT;
    done += size;
  }
  return done;
}

static long change(struct thread *thread, const struct stat *status, bool removes) {
  const __auto_type call = thread->args.xattr;
  char name[NAME_BYTES], value[VALUE_BYTES];
  struct attribute **link = find_attribute(thread, status, name);
  if (!link || !is_own_device(status->st_dev)) return PASS;
  if (!S_ISREG(status->st_mode) && !S_ISDIR(status->st_mode)) return -EPERM;
  if (!(status->st_mode & S_IWUSR)) return -EACCES;
  struct attribute *old = *link, *rest = old ? old->next : NULL;
  if (!old && (removes || call.flags & XATTR_REPLACE)) return -ENODATA;
  if (removes) {
    *link = rest;
  } else {
    if (old && call.flags & XATTR_CREATE) return -EEXIST;
    if ((size_t)call.size > sizeof value) return -ENOSPC;
    if (!peek(thread, call.value, value, call.size)) return -EFAULT;
    *link = allocate(sizeof **link + call.size);
    **link = (struct attribute){rest, .size = call.size};
    strcpy((*link)->name, name);
    memcpy((*link)->value, value, call.size);
  }
  free(old);
  return 0;
}

long on_set_attribute(struct thread *thread) {
  struct stat status;
  return find_file(thread, SYS_lsetxattr, SYS_fsetxattr, &status) ?: change(thread, &status, false);
}

long on_remove_attribute(struct thread *thread) {
  struct stat status;
  return find_file(thread, SYS_lremovexattr, SYS_fremovexattr, &status) ?: change(thread, &status, true);
}
