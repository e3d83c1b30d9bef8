// Stalls threads at calls and clock reads, as a busy kernel may. Other threads then run inside windows of a few
// microseconds, which exposes races. Stalls also let time pass while a thread loops without waiting.
#include <fcntl.h>

#include "stepper.h"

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

// Null unless the call writes data to a file.
static struct descriptor *written_file(struct thread *thread) {
  long call = thread->call;
  return call == SYS_write || call == SYS_writev || call == SYS_pwrite64 ? data_file(thread) : NULL;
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
  struct descriptor *file = written_file(thread);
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

static bool try_busy_stall(struct thread *thread) {
  // A recovery that reads its files in small pieces would otherwise look like a stuck node.
  bool moves_data = thread->call == SYS_read ? data_file(thread) : written_file(thread);
  if (moves_data || ++thread->busy_calls <= policy.max_busy_calls) return false;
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
