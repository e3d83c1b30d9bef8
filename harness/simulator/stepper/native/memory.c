// Reads and writes the memory of threads.
#include <sys/sysmacros.h>

#include "stepper.h"

bool peek(const struct thread *thread, long address, void *to, size_t size) {
  struct iovec own = {to, size}, remote = {(void *)address, size};
  return size == 0 || process_vm_readv(thread->id, &own, 1, &remote, 1, 0) == (ssize_t)size;
}

bool poke(const struct thread *thread, long address, const void *from, size_t size) {
  struct iovec own = {(void *)from, size}, remote = {(void *)address, size};
  return size == 0 || process_vm_writev(thread->id, &own, 1, &remote, 1, 0) == (ssize_t)size;
}

// Reads page by page, because the page after the string may not be mapped.
bool peek_string(const struct thread *thread, long address, char *to, size_t size) {
  for (size_t done = 0; done < size;) {
    size_t part = MIN(size - done, PAGE_BYTES - (address + done) % PAGE_BYTES);
    if (!peek(thread, (long)(address + done), to + done, part)) return false;
    if (memchr(to + done, 0, part)) return true;
    done += part;
  }
  return false;
}

long give(const struct thread *thread, long address, const void *from, size_t size) {
  return poke(thread, address, from, size) ? 0 : -EFAULT;
}

long in_scratch(const void *from, size_t size) {
  CHECK(size <= sizeof clock_page->scratch);
  memcpy((char *)clock_page->scratch, from, size);
  return CLOCK_PAGE_ADDRESS + (long)offsetof(struct clock_page, scratch);
}

static bool copy(const struct thread *thread, const struct buffers *buffers, size_t offset, struct iovec own,
                 bool is_write) {
  static struct iovec rest[IOV_MAX];
  int count = 0;
  for (int at = 0; at < buffers->count; at++) {
    struct iovec part = buffers->parts[at];
    size_t skipped = MIN(offset, part.iov_len);
    offset -= skipped;
    if (skipped < part.iov_len) rest[count++] = (struct iovec){(char *)part.iov_base + skipped, part.iov_len - skipped};
  }
  ssize_t size = (is_write ? process_vm_writev : process_vm_readv)(thread->id, &own, 1, rest, count, 0);
  return size == (ssize_t)own.iov_len;
}

bool gather(const struct thread *thread, const struct buffers *buffers, size_t offset, void *to, size_t size) {
  return copy(thread, buffers, offset, (struct iovec){to, size}, false);
}

bool scatter(const struct thread *thread, const struct buffers *buffers, size_t offset, const void *from, size_t size) {
  return copy(thread, buffers, offset, (struct iovec){(void *)from, size}, true);
}

bool find_mapping(pid_t thread, unsigned long address, struct mapping *found) {
  char line[PATH_MAX + 128];
  snprintf(line, sizeof line, "/proc/%d/maps", thread);
  FILE *maps = fopen(line, "re");
  if (!maps) return false;
  bool is_found = false;
  *found = (struct mapping){0};
  while (!is_found && fgets(line, sizeof line, maps)) {
    char access[5] = "";
    unsigned major = 0, minor = 0;
    int path = 0;
    unsigned long inode = found->inode;
    sscanf(line, "%lx-%lx %4s %lx %x:%x %lu %n", &found->start, &found->end, access, &found->offset, &major, &minor,
           &found->inode, &path);
    if (found->inode != inode || found->inode == 0) found->base = found->start;
    found->device = makedev(major, minor);
    found->is_shared = access[3] == 's';
    snprintf(found->path, sizeof found->path, "%.*s", (int)strcspn(line + path, "\n"), line + path);
    is_found = found->start <= address && address < found->end;
  }
  fclose(maps);
  return is_found;
}
