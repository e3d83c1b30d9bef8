// Decides the calls that read a file, or change its contents or its size. The kernel makes the changes.
#include "disk.h"

#include <fcntl.h>

#define SMALL_WRITE_BYTES (1 << 16)
#define CHUNK_BYTES (1 << 20)

// `buffers` is null after a copy between files, whose bytes are read back.
static void report_written(struct thread *thread, const struct descriptor *to, const struct buffers *buffers,
                           off_t offset, size_t size) {
  if (compare_written(to->inode, offset, (off_t)size)) return;
  int file = buffers ? -1 : open_again(to->file);
  for (size_t done = 0; done < size; done += CHUNK_BYTES) {
    size_t part = MIN(CHUNK_BYTES, size - done);
    struct disk_event event = {WROTE, is_direct(to), .inode = to->inode, .offset = offset + (off_t)done};
    char *bytes = begin_event(thread, event, part);
    if (buffers) gather(thread, buffers, done, bytes, part);
    else must(pread(file, bytes, part, event.offset), "read a copied range");
    hash_bytes(bytes, part);
  }
  if (file >= 0) close(file);
}

static void hash_buffers(const struct thread *thread, const struct buffers *buffers) {
  static char chunk[CHUNK_BYTES];
  for (size_t done = 0; done < buffers->size; done += sizeof chunk) {
    size_t part = MIN(sizeof chunk, buffers->size - done);
    if (gather(thread, buffers, done, chunk, part)) hash_bytes(chunk, part);
  }
}

off_t size_of(const struct descriptor *descriptor) {
  struct stat status;
  must(fstat(descriptor->file, &status), "inspect a file");
  return status.st_size;
}

off_t write_offset(const struct descriptor *to, off_t offset, int own_flags) {
  if (own_flags & RWF_APPEND || flags_of(to) & O_APPEND) return size_of(to);
  return offset < 0 ? lseek(to->file, 0, SEEK_CUR) : offset;
}

long write_for(struct thread *thread, const struct descriptor *to, const char *bytes, size_t size, off_t offset) {
  long result = pwrite(to->file, bytes, size, offset);
  if (result < 0) return -errno;
  note_modified(to->device, to->inode);
  note_file_change();
  if (result > 0 && is_on_disk(to->device)) report_written(thread, to, NULL, offset, result);
  return result;
}

long conclude_write(struct thread *thread, const struct descriptor *to, off_t offset, long size, int own_flags) {
  long flags = flags_of(to);
  bool is_full_sync = (flags & O_SYNC) == O_SYNC || own_flags & RWF_SYNC;
  thread->attempt.disk.synced = (struct disk_event){SYNC_STARTED, !is_full_sync, to->inode, offset, size, 0};
  return conclude(thread, size, is_full_sync || flags & O_DSYNC || own_flags & RWF_DSYNC ? sync_range : NULL);
}

// Linux looks for SIGKILL between the pages of a buffered write.
static long count_tears(const struct descriptor *to, const struct buffers *buffers, off_t offset) {
  return buffers && !is_direct(to) ? (offset % PAGE_BYTES + (long)buffers->size - 1) / PAGE_BYTES : 0;
}

static long tear(struct thread *thread, const struct descriptor *to, const struct buffers *buffers, off_t offset) {
  long count = count_tears(to, buffers, offset);
  if (count == 0) return 0;
  long size = (1 + random_below(FOR_TEARS, count)) * PAGE_BYTES - offset % PAGE_BYTES;
  char *bytes = allocate(size);
  size = gather(thread, buffers, 0, bytes, size) ? write_for(thread, to, bytes, size, offset) : 0;
  free(bytes);
  struct disk_event event = {TORN, .offset = size, .size = (off_t)buffers->size};
  if (size > 0) report_event(thread, event, on_disk(path_of(to->file)), NULL);
  return size;
}

// The stepper makes a small write itself, which saves a second stop. Only the thread's own call obeys its RLIMIT_FSIZE.
static long perform_write(struct thread *thread, const struct descriptor *to, const struct buffers *buffers,
                          off_t offset) {
  static char bytes[SMALL_WRITE_BYTES];
  bool is_plain = thread->call == SYS_write || (thread->call == SYS_pwrite64 && thread->args.transfer.offset >= 0);
  bool is_limited = thread->process->limits[RLIMIT_FSIZE].rlim_cur != RLIM_INFINITY;
  if (!is_plain || is_limited || !buffers || buffers->size > sizeof bytes) return perform(thread);
  if (!gather(thread, buffers, 0, bytes, buffers->size)) return perform(thread);
  long result = thread->call == SYS_write ? write(to->file, bytes, buffers->size)
                                          : pwrite(to->file, bytes, buffers->size, offset);
  return result < 0 ? -errno : result;
}

long write_to_disk(struct thread *thread, struct descriptor *descriptor, const struct buffers *buffers, off_t offset) {
  bool is_followed = is_on_disk(descriptor->device) && (!buffers || buffers->size > 0);
  int own_flags = thread->call == SYS_pwritev2 ? thread->args.transfer.flags : 0;
  if (is_followed) {
    offset = write_offset(descriptor, offset, own_flags);
    if (is_misaligned(descriptor, buffers, offset)) return -EINVAL;
    if (thread->attempt.disk.is_torn) return tear(thread, descriptor, buffers, offset);
    thread->attempt.disk.can_tear = count_tears(descriptor, buffers, offset) > 0;
  }
  long result = is_followed ? announce(thread, WRITES, known_path(descriptor), NULL) : 0;
  if (result != 0) return result;
  note_modified(descriptor->device, descriptor->inode);
  note_file_change();
  if (!is_followed && buffers) hash_buffers(thread, buffers);
  if (!is_followed) return PASS;
  result = perform_write(thread, descriptor, buffers, offset);
  if (result <= 0) return result;
  report_written(thread, descriptor, buffers, offset, result);
  return conclude_write(thread, descriptor, offset, result, own_flags);
}

long check_read(struct thread *thread, const struct descriptor *from, const struct buffers *buffers, off_t offset) {
  if (thread->attempt.disk.is_announced) return -thread->attempt.disk.error;
  if (!is_on_disk(from->device) || !(holds_reads() || is_direct(from))) return 0;
  if (offset < 0) offset = lseek(from->file, 0, SEEK_CUR);
  // Such a read does not reach the disk.
  if (buffers->size == 0 || offset >= size_of(from)) return 0;
  if (is_misaligned(from, buffers, offset)) return -EINVAL;
  return holds_reads() ? announce(thread, READS, path_of(from->file), NULL) : 0;
}

long on_copy_file_range(struct thread *thread) {
  const __auto_type call = thread->args.copy_file_range;
  struct descriptor *to = descriptor_of(thread->process, call.to);
  off_t offset = -1;
  if (to && to->kind == OUTPUT_STREAM) return -EINVAL;
  if (call.to_offset && !peek(thread, call.to_offset, &offset, sizeof offset)) return -EFAULT;
  return to && to->kind == DISK_FILE ? write_to_disk(thread, to, NULL, offset) : PASS;
}

static void report_size(struct thread *thread, ino_t inode, off_t size) {
  clear_mapped(inode, size, WHOLE_FILE - size);
  report_event(thread, (struct disk_event){RESIZED, .inode = inode, .size = size}, NULL, NULL);
}

// Returns what `announce` does.
static long announce_open(struct thread *thread, const char *path, const struct stat *existing) {
  char real[PATH_MAX];
  long flags = thread->args.open.flags;
  if (!existing) return flags & O_CREAT && find_name_on_disk(path, real) ? announce(thread, CREATES, real, NULL) : 0;
  bool is_cut = flags & O_TRUNC && !(flags & O_EXCL) && S_ISREG(existing->st_mode) && existing->st_size > 0;
  return is_cut && is_on_disk(existing->st_dev) && realpath(path, real) ? announce(thread, TRUNCATES, real, NULL) : 0;
}

long open_to_change(struct thread *thread, const char *path, const struct stat *existing) {
  long flags = thread->args.open.flags, number = announce_open(thread, path, existing);
  if (number != 0) return number;
  number = PERFORM_WITH(thread, open.flags, flags & ~O_DIRECT);
  const struct descriptor *descriptor = descriptor_of(thread->process, number);
  if (!descriptor || descriptor->kind != DISK_FILE) return number;
  if (flags & O_DIRECT) set_direct(descriptor, true);
  if (!existing || flags & O_TRUNC) note_modified(descriptor->device, descriptor->inode);
  if (!existing) note_folder_modified(path);
  if (!is_on_disk(descriptor->device)) return number;
  struct disk_event created = {CREATED, descriptor->mode, .inode = descriptor->inode};
  if ((flags & O_TMPFILE) == O_TMPFILE) report_event(thread, created, NULL, NULL);
  else if (!existing) report_event(thread, created, on_disk(path_of(descriptor->file)), NULL);
  if (flags & O_TRUNC) report_size(thread, descriptor->inode, 0);
  return conclude(thread, number, NULL);
}

// A memory file system cannot zero a range, but a hole that is allocated again looks the same.
static long perform_fallocate(struct thread *thread, ino_t inode) {
  const __auto_type call = thread->args.fallocate;
  long mode = call.mode, kept = mode & FALLOC_FL_KEEP_SIZE;
  bool is_zeroing = mode - kept == FALLOC_FL_ZERO_RANGE;
  long result = PERFORM_WITH(thread, fallocate.mode, is_zeroing ? FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE : mode);
  if (result < 0 || !(is_zeroing || mode & FALLOC_FL_PUNCH_HOLE)) return result;
  struct disk_event hole = {ZEROED, .inode = inode, .offset = call.offset, .size = call.size};
  clear_mapped(inode, hole.offset, hole.size);
  report_event(thread, hole, NULL, NULL);
  return is_zeroing ? PERFORM_WITH(thread, fallocate.mode, kept) : result;
}

// Stores through a mapping must be reported before the call that removes a part of their sector.
static void compare_before_resize(const struct thread *thread, ino_t inode) {
  bool has_range = thread->call == SYS_fallocate;
  off_t offset = has_range ? thread->args.fallocate.offset : thread->args.truncate.size;
  if (offset >= 0) compare_mapped(inode, offset, has_range ? thread->args.fallocate.size : 1);
}

// `path` leads to the file in the stepper too.
static long resize(struct thread *thread, const char *path) {
  char real[PATH_MAX];
  struct stat before, after;
  if (stat(path, &before) < 0 || !is_own_device(before.st_dev)) return PASS;
  bool is_followed = is_on_disk(before.st_dev);
  long result = is_followed && realpath(path, real) ? announce(thread, TRUNCATES, real, NULL) : 0;
  if (result != 0) return result;
  if (is_followed) compare_before_resize(thread, before.st_ino);
  result = thread->call == SYS_fallocate && is_followed ? perform_fallocate(thread, before.st_ino) : perform(thread);
  if (result < 0 || stat(path, &after) < 0) return result;
  note_modified(after.st_dev, after.st_ino);
  note_file_change();
  if (is_followed && after.st_size != before.st_size) report_size(thread, after.st_ino, after.st_size);
  return conclude(thread, result, NULL);
}

// ftruncate and fallocate
long on_resize(struct thread *thread) {
  const struct descriptor *descriptor = held_descriptor(thread);
  return descriptor && descriptor->kind == DISK_FILE ? resize(thread, link_to(descriptor->file)) : PASS;
}

long on_truncate(struct thread *thread) {
  char path[PATH_MAX];
  return resolve_path(thread, (struct path_at){AT_FDCWD, thread->args.truncate.file}, path) ? resize(thread, path)
                                                                                            : PASS;
}
