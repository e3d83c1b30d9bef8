// Stalls threads at calls and clock reads, as a busy kernel may. Other threads then run inside windows of a few
// microseconds, which exposes races. Stalls also let time pass while a thread loops without waiting.
#include <poll.h>
#include <sys/ioctl.h>

#include "sockets.h"

static bool stalls_at_new_files, stalls_anywhere;
static int64_t next_stall_ns;

void set_stalling(const struct turn *turn) {
  if (stalls_at_new_files && !turn->stalls_at_new_files)
    EACH_THREAD(it) it->stalled_until_ns = 0;
  stalls_at_new_files = turn->stalls_at_new_files;
  stalls_anywhere = turn->stalls_anywhere;
}

static bool may_stall(void) { return stalls_anywhere && NOW >= next_stall_ns; }

void allow_clock_reads(void) {
  int most = may_stall() ? policy.max_clock_reads_while_stalling : policy.max_clock_reads;
  if (clock_page->reads_left < 0 || clock_page->reads_left >= most)
    clock_page->reads_left = random_below(FOR_CLOCK_READS, most);
}

static struct descriptor *data_file(struct thread *thread) {
  struct descriptor *file = descriptor_of(thread->process, thread->args.descriptor);
  return file && file->kind == DISK_FILE && !file->is_log ? file : NULL;
}

static bool is_write(long call) {
  return call == SYS_write || call == SYS_writev || call == SYS_pwrite64 || call == SYS_pwritev ||
         call == SYS_pwritev2 || call == SYS_sendto || call == SYS_sendmsg || call == SYS_sendfile;
}

static bool is_read(long call) {
  return call == SYS_read || call == SYS_readv || call == SYS_pread64 || call == SYS_preadv || call == SYS_preadv2 ||
         call == SYS_recvfrom || call == SYS_recvmsg;
}

// Returns the length of the stall.
static int64_t stall(struct thread *thread, int least_doublings) {
  int64_t doublings = least_doublings + random_below(FOR_STALLS, MAX(policy.stall_doublings - least_doublings, 1));
  int64_t least = policy.shortest_stall_ns << doublings;
  int64_t ns = least + random_below(FOR_STALLS, least);
  thread->stalled_until_ns = NOW + ns;
  thread->attempt.was_stalled = true;
  return ns;
}

static bool try_file_stall(struct thread *thread) {
  struct descriptor *file = is_write(thread->call) ? data_file(thread) : NULL;
  bool is_new = file ? !file->was_written : thread->call == SYS_openat && thread->args.open.flags & O_CREAT;
  if (file) file->was_written = true;
  int64_t debt_ns = MAX(0, thread->next_write_stall_ns - NOW);
  // A thread may overdraw its share by one stall, to be stalled both where it creates a file and at its first write.
  int64_t credit_ns = policy.write_stall_share * (policy.shortest_stall_ns << policy.stall_doublings);
  bool is_due = is_new ? debt_ns <= credit_ns && !one_in(FOR_STALLS, policy.new_file_skip_odds)
                       : file && stalls_anywhere && debt_ns == 0 && one_in(FOR_STALLS, policy.write_odds);
  if (!is_due) return false;
  thread->next_write_stall_ns =
      NOW + debt_ns + policy.write_stall_share * stall(thread, is_new ? policy.new_file_doublings : 0);
  return true;
}

void note_wait(struct thread *thread, int64_t ns) {
  thread->busy_calls = (int)MAX(0, thread->busy_calls - ns / policy.wait_per_call_ns);
}

// A node that loads or sends its data in small pieces would otherwise look like a stuck one.
static bool works_on_data(struct thread *thread) {
  long call = thread->call;
  bool is_about_file = call == SYS_fstat || call == SYS_newfstatat || call == SYS_statx || call == SYS_ftruncate ||
                       call == SYS_fallocate || call == SYS_copy_file_range;
  // Some programs close every possible descriptor.
  if (!is_about_file && !is_read(call) && !is_write(call)) return call == SYS_close;
  const struct descriptor *file = descriptor_of(thread->process, thread->args.descriptor);
  if (!file || S_ISREG(file->mode) || is_about_file) return file && S_ISREG(file->mode) && !file->is_log;
  const struct socket *socket = object_of(file, &tcp_type);
  bool is_stream = socket || (file->kind == CAN_BLOCK && file->mode & S_IFMT);
  // Asking the kernel takes time, and most threads are far from the limit.
  if (!is_stream || thread->busy_calls < policy.max_busy_calls / 2) return false;
  if (is_write(call)) return is_ready(file, POLLOUT) && !is_ready(file, POLLRDHUP);
  int size = 0;
  return socket ? socket->received.size > 0 : ioctl(file->file, FIONREAD, &size) == 0 && size > 0;
}

static bool try_busy_stall(struct thread *thread) {
  if (works_on_data(thread) || ++thread->busy_calls <= policy.max_busy_calls) return false;
  thread->busy_calls -= policy.calls_per_busy_stall;
  thread->stalled_until_ns = NOW + policy.busy_stall_ns;
  thread->attempt.was_stalled = true;
  return true;
}

bool try_stall(struct thread *thread) {
  bool is_new_call = thread->state == CALLING && !thread->attempt.is_retry && !thread->attempt.was_stalled;
  if (is_new_call && (try_busy_stall(thread) || (stalls_at_new_files && try_file_stall(thread)))) return true;
  if (!may_stall()) return false;
  bool is_at_clock_read = thread->call == SYS_sched_yield && clock_page->reads_left < 0;
  if (!one_in(FOR_STALLS, is_at_clock_read ? policy.clock_read_odds : policy.call_odds)) return false;
  next_stall_ns = NOW + policy.stall_share * stall(thread, 0);
  return true;
}
