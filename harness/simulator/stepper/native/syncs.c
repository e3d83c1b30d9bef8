// Decides the calls that sync files. They take virtual time, and never reach a disk of the host.
#include <sys/mman.h>

#include "disk.h"

static long await_sync(struct thread *thread) {
  if (thread->attempt.deadline == NEVER) {
    int64_t spread = one_in(FOR_SYNCS, policy.slow_sync_odds) ? policy.slow_sync_spread_ns : policy.sync_spread_ns;
    thread->attempt.deadline = NOW + policy.fastest_sync_ns + random_below(FOR_SYNCS, spread);
  }
  if (!has_expired(thread)) return block(thread, UNINTERRUPTIBLE);
  thread->attempt.deadline = NEVER;
  return 0;
}

static long finish_sync(struct thread *thread) {
  long result = await_sync(thread);
  if (result != 0) return result;
  report_event(thread, (struct disk_event){.kind = SYNC_ENDED}, NULL, NULL);
  return conclude(thread, thread->attempt.disk.result, NULL);
}

// A sync saves what was written before it started, and only when it ends.
static void start_sync(struct thread *thread, struct disk_event range) {
  if (range.inode == 0) compare_all_mapped();
  else compare_mapped(range.inode, range.offset, range.size);
  report_event(thread, range, NULL, NULL);
  thread->attempt.next_step = finish_sync;
}

// The pages are clean from now on. Linux reports the error once to each open file, whose writes may be among them.
static void fail_sync(struct thread *thread, struct descriptor *descriptor) {
  struct disk_event range = thread->attempt.disk.synced;
  descriptor->has_sync_error = false;
  // A store of the same bytes would make a mapped page dirty again, and no comparison could see that.
  if (range.inode == 0 || !S_ISREG(descriptor->mode) || is_mapped(range.inode)) return;
  range.kind = SYNC_FAILED;
  report_event(thread, range, NULL, NULL);
  EACH_PROCESS(process)
    for (int at = 0; at < process->descriptor_count; at++) {
      struct descriptor *it = process->descriptors[at];
      if (it && it != descriptor && it->inode == range.inode && is_on_disk(it->device)) it->has_sync_error = true;
    }
}

long sync_range(struct thread *thread) {
  struct descriptor *descriptor = thread->call == SYS_copy_file_range
                                      ? descriptor_of(thread->process, thread->args.copy_file_range.to)
                                      : held_descriptor(thread);
  if (thread->call == SYS_sync) descriptor = NULL;
  long result = announce(thread, SYNCS, descriptor ? known_path(descriptor) : "", NULL);
  if (result == -EIO && descriptor) fail_sync(thread, descriptor);
  if (result != 0) return result;
  if (descriptor && descriptor->has_sync_error) {
    descriptor->has_sync_error = false;
    return -EIO;
  }
  start_sync(thread, thread->attempt.disk.synced);
  return finish_sync(thread);
}

// fsync, fdatasync, syncfs and sync
long on_sync(struct thread *thread) {
  struct disk_event *range = &thread->attempt.disk.synced;
  *range = (struct disk_event){SYNC_STARTED, thread->call == SYS_fdatasync, .size = WHOLE_FILE};
  if (thread->call == SYS_sync) return sync_range(thread);
  const struct descriptor *descriptor = held_descriptor(thread);
  if (!descriptor) return -EBADF;
  if (!S_ISREG(descriptor->mode) && !S_ISDIR(descriptor->mode)) return -EINVAL;
  if (thread->call != SYS_syncfs) range->inode = descriptor->inode;
  return is_on_disk(descriptor->device) ? sync_range(thread) : await_sync(thread);
}

// The addresses can cover several mappings, and only their pages are synced.
static long sync_mappings(struct thread *thread) {
  unsigned long next = thread->args.msync.start, end = next + thread->args.msync.size;
  struct mapping it;
  for (; next < end && find_mapping(thread->id, next, &it); next = it.end) {
    if (!it.is_shared || !is_on_disk(it.device)) continue;
    long result = announce(thread, SYNCS, it.path, NULL);
    if (result != 0) return result;
    off_t offset = (off_t)(it.offset + next - it.start), size = (off_t)(MIN(end, it.end) - next);
    start_sync(thread, (struct disk_event){SYNC_STARTED, true, it.inode, offset, size, 0});
  }
  thread->attempt.next_step = finish_sync;
  return finish_sync(thread);
}

long on_msync(struct thread *thread) {
  long result = PERFORM_WITH(thread, msync.flags, thread->args.msync.flags & ~MS_SYNC);
  return result == 0 && thread->args.msync.flags & MS_SYNC ? conclude(thread, 0, sync_mappings) : result;
}
