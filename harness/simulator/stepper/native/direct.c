// O_DIRECT. A memory file system lacks the flag before Linux 6.6, and never checks the alignment.
#include <fcntl.h>

#include "disk.h"

#define SECTOR_BYTES 512
// The flag must follow an open file through dup and fork. So does its signal, which a regular file does not use.
#define MARK SIGIO

static bool has_direct;

void set_direct(const struct descriptor *descriptor, bool is_on) {
  has_direct |= is_on;
  fcntl(descriptor->file, F_SETSIG, is_on ? MARK : 0);
}

bool is_direct(const struct descriptor *descriptor) { return has_direct && fcntl(descriptor->file, F_GETSIG) == MARK; }

bool is_misaligned(const struct descriptor *descriptor, const struct buffers *buffers, off_t offset) {
  if (!buffers || buffers->size == 0 || !is_direct(descriptor)) return false;
  size_t bits = offset;
  for (const struct iovec *it = buffers->parts; it < buffers->parts + buffers->count; it++)
    if (it->iov_len > 0) bits |= (size_t)it->iov_base | it->iov_len;
  return bits % SECTOR_BYTES != 0;
}

long control_flags(struct thread *thread) {
  const __auto_type call = thread->args.control;
  if (!has_direct && !(call.operation == F_SETFL && call.value & O_DIRECT)) return PASS;
  const struct descriptor *descriptor = held_descriptor(thread);
  if (!descriptor || descriptor->kind != DISK_FILE) return PASS;
  if (call.operation == F_GETFL) return fcntl(descriptor->file, F_GETFL) | (is_direct(descriptor) ? O_DIRECT : 0);
  long result = PERFORM_WITH(thread, control.value, call.value & ~O_DIRECT);
  if (result == 0) set_direct(descriptor, call.value & O_DIRECT);
  return result;
}
