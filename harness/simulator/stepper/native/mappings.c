// Finds the changes of files that programs can write through a shared mapping, by comparing them with a copy.
#include <fcntl.h>
#include <sys/mman.h>

#include "disk.h"

#define CHUNK_BYTES (32 * PAGE_BYTES)

// No call is trapped when a mapping ends, so a file stays in the list until it is removed or the node ends.
struct mapped {
  struct mapped *next;
  ino_t inode;
  int file;
  // What the controller knows of the file. Pages that stay zero take no memory.
  char *copy;
  off_t capacity;
  int64_t compared_ns;
};

static struct mapped *files;
// Whether mprotect may make a mapping of a data file writable.
static bool has_protected;

static struct mapped *find_mapped(ino_t inode) {
  struct mapped *it = files;
  while (it && it->inode != inode) it = it->next;
  return it;
}

bool is_mapped(ino_t inode) { return find_mapped(inode); }

static void make_room(struct mapped *it, off_t size) {
  if (size <= it->capacity) return;
  off_t capacity = (size + CHUNK_BYTES - 1) / CHUNK_BYTES * CHUNK_BYTES;
  it->copy = it->copy
                 ? mremap(it->copy, it->capacity, capacity, MREMAP_MAYMOVE)
                 : mmap(NULL, capacity, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
  must(it->copy == MAP_FAILED ? -1 : 0, "copy a mapped file");
  it->capacity = capacity;
}

static void compare_page(struct mapped *it, const char *page, off_t offset, off_t size, bool is_reported) {
  char *known = it->copy + offset;
  if (memcmp(page, known, size) == 0) return;
  off_t first = 0;
  while (page[first] == known[first]) first++;
  while (page[size - 1] == known[size - 1]) size--;
  memcpy(known + first, page + first, size - first);
  struct disk_event event = {WROTE, .inode = it->inode, .offset = offset + first, .age_ns = NOW - it->compared_ns};
  if (!is_reported) return;
  memcpy(begin_event(NULL, event, size - first), page + first, size - first);
  hash_bytes(page + first, size - first);
}

// Skips the holes, because programs map files of gigabytes that they hardly use.
static void compare(struct mapped *it, off_t offset, off_t size, bool is_reported) {
  static char chunk[CHUNK_BYTES];
  off_t file_size = lseek(it->file, 0, SEEK_END), at = offset - offset % PAGE_BYTES;
  off_t end = size >= file_size - offset ? file_size : (offset + size + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES;
  make_room(it, file_size);
  while (at < end && (at = lseek(it->file, at, SEEK_DATA)) >= 0) {
    for (off_t hole = MIN(lseek(it->file, at, SEEK_HOLE), end), got; at < hole; at += got) {
      got = must(pread(it->file, chunk, MIN(CHUNK_BYTES, hole - at), at), "read a mapped file");
      for (off_t page = 0; page < got; page += PAGE_BYTES)
        compare_page(it, chunk + page, at + page, MIN(PAGE_BYTES, got - page), is_reported);
    }
  }
  if (offset == 0 && end >= file_size) it->compared_ns = NOW;
}

void compare_mapped(ino_t inode, off_t offset, off_t size) {
  struct mapped *it = find_mapped(inode);
  if (it) compare(it, offset, size, true);
}

bool compare_written(ino_t inode, off_t offset, off_t size) {
  struct mapped *it = find_mapped(inode);
  if (!it) return false;
  compare(it, offset, size, true);
  off_t last = offset + size - 1;
  // Appended zeros equal the copy, but they change the size.
  if (last + 1 == lseek(it->file, 0, SEEK_END) && it->copy[last] == 0)
    memset(begin_event(NULL, (struct disk_event){WROTE, .inode = inode, .offset = last}, 1), 0, 1);
  return true;
}

void compare_all_mapped(void) {
  for (struct mapped *it = files; it; it = it->next) compare(it, 0, WHOLE_FILE, true);
}

void clear_mapped(ino_t inode, off_t offset, off_t size) {
  struct mapped *it = find_mapped(inode);
  if (!it || offset >= it->capacity) return;
  off_t end = offset + MIN(size, it->capacity - offset);
  off_t first_page = MIN((offset + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES, end);
  off_t last_page = MAX(end - end % PAGE_BYTES, first_page);
  memset(it->copy + offset, 0, first_page - offset);
  if (first_page < last_page) madvise(it->copy + first_page, last_page - first_page, MADV_DONTNEED);
  memset(it->copy + last_page, 0, end - last_page);
}

void forget_mapped(ino_t inode) {
  struct mapped **link = &files;
  while (*link && (*link)->inode != inode) link = &(*link)->next;
  struct mapped *it = *link;
  if (!it) return;
  *link = it->next;
  if (it->copy) munmap(it->copy, it->capacity);
  close(it->file);
  free(it);
}

void release_mapped(void) {
  compare_all_mapped();
  while (files) forget_mapped(files->inode);
}

// Takes over the descriptor.
static void follow(ino_t inode, int file) {
  struct mapped *it = allocate(sizeof *it);
  *it = (struct mapped){files, inode, file, NULL, 0, NOW};
  files = it;
  report_event(NULL, (struct disk_event){MAPPED, .inode = inode}, NULL, NULL);
  compare(it, 0, WHOLE_FILE, false);
}

// Only for a shared mapping of a file.
long on_mmap(struct thread *thread) {
  const struct descriptor *descriptor = descriptor_of(thread->process, thread->args.mmap.descriptor);
  if (!descriptor || descriptor->kind != DISK_FILE || !is_on_disk(descriptor->device)) return PASS;
  inode_of(descriptor->device, descriptor->inode)->was_mapped = true;
  if ((fcntl(descriptor->file, F_GETFL) & O_ACCMODE) != O_RDWR || find_mapped(descriptor->inode)) return PASS;
  if (thread->args.mmap.protection & PROT_WRITE) follow(descriptor->inode, open_again(descriptor->file));
  else has_protected = true;
  return PASS;
}

// Only if it allows writing. A mapped file without a name cannot be opened, and has nothing to lose.
long on_mprotect(struct thread *thread) {
  unsigned long next = thread->args.mmap.start, end = next + thread->args.mmap.size;
  struct mapping it;
  for (; has_protected && next < end && find_mapping(thread->id, next, &it); next = it.end) {
    if (!it.is_shared || !is_on_disk(it.device) || find_mapped(it.inode)) continue;
    int file = open(it.path, O_RDONLY | O_CLOEXEC);
    if (file >= 0) follow(it.inode, file);
  }
  return PASS;
}

// Only for MADV_REMOVE, whose hole a comparison would skip.
long on_madvise(struct thread *thread) {
  struct mapping it;
  if (!find_mapping(thread->id, thread->args.address, &it) || !is_on_disk(it.device)) return PASS;
  return refuse(thread, ABSENT, EOPNOTSUPP, "MADV_REMOVE on a data file");
}
