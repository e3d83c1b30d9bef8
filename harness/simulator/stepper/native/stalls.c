// Stalls threads at calls and clock reads, as a busy kernel may. Other threads then run inside windows of a few
// microseconds, which exposes races. Stalls also let time pass while a thread loops without waiting.
#include <fcntl.h>

#include "stepper.h"

#define SHORTEST_STALL_NS (100 * NS_PER_US)
// The longest stall is 25.6 ms, which is less than the network's usual delays can be.
#define STALL_DOUBLINGS 8
// Stalls take at most one part in this many of a node's time, so that no timeout expires because they add up.
#define STALL_SHARE 4
#define CALL_ODDS 48
// Snapshots and compactions make few calls, so the busy threads would get all stalls. Each thread therefore has a share
// of its own for its writes to files.
#define WRITE_ODDS 3
#define WRITE_STALL_SHARE 16
// A real snapshot takes long enough for requests to overlap with it. All seeds therefore have long stalls where a
// thread creates a file and where it first writes to it. A thread may overdraw its share by one stall, to get both.
#define NEW_FILE_DOUBLINGS 5
#define NEW_FILE_CREDIT_NS (WRITE_STALL_SHARE * (SHORTEST_STALL_NS << STALL_DOUBLINGS))
#define NEW_FILE_SKIP_ODDS 4
#define CLOCK_READ_ODDS 2
#define MAX_CLOCK_READS 2000
#define MAX_CLOCK_READS_WHILE_STALLING 100
// A thread that polls or retries without a pause makes a million calls in a virtual second, which costs most of a real
// minute. After this many calls, it gets only 1,000 a second. It earns calls back while it waits.
#define MAX_BUSY_CALLS 100000
#define BUSY_STALL_NS (10 * NS_PER_MS)
#define CALLS_PER_BUSY_STALL 10
#define WAIT_PER_CALL_NS (10 * NS_PER_US)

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
  int most = may_stall() ? MAX_CLOCK_READS_WHILE_STALLING : MAX_CLOCK_READS;
  if (clock_page->reads_left < 0 || clock_page->reads_left >= most)
    clock_page->reads_left = (int64_t)(random_word() % most);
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
  int64_t least = SHORTEST_STALL_NS << (least_doublings + random_word() % (STALL_DOUBLINGS - least_doublings));
  int64_t ns = least + (int64_t)(random_word() % least);
  thread->stalled_until_ns = NOW + ns;
  thread->attempt.was_stalled = true;
  return ns;
}

static bool try_file_stall(struct thread *thread) {
  struct descriptor *file = written_file(thread);
  bool is_new = file ? !file->was_written : thread->call == SYS_openat && thread->args.open.flags & O_CREAT;
  if (file) file->was_written = true;
  int64_t debt_ns = MAX(0, thread->next_write_stall_ns - NOW);
  bool is_due = is_new ? debt_ns <= NEW_FILE_CREDIT_NS && random_word() % NEW_FILE_SKIP_ODDS != 0
                       : file && stalls_anywhere && debt_ns == 0 && random_word() % WRITE_ODDS == 0;
  if (!is_due) return false;
  thread->next_write_stall_ns = NOW + debt_ns + WRITE_STALL_SHARE * stall(thread, is_new ? NEW_FILE_DOUBLINGS : 0);
  return true;
}

void note_wait(struct thread *thread, int64_t ns) {
  thread->busy_calls = (int)MAX(0, thread->busy_calls - ns / WAIT_PER_CALL_NS);
}

static bool try_busy_stall(struct thread *thread) {
  // A recovery that reads its files in small pieces would otherwise look like a stuck node.
  bool moves_data = thread->call == SYS_read ? data_file(thread) : written_file(thread);
  if (moves_data || ++thread->busy_calls <= MAX_BUSY_CALLS) return false;
  thread->busy_calls -= CALLS_PER_BUSY_STALL;
  thread->stalled_until_ns = NOW + BUSY_STALL_NS;
  thread->attempt.was_stalled = true;
  return true;
}

bool try_stall(struct thread *thread) {
  bool is_new_call = thread->state == CALLING && !thread->attempt.is_retry && !thread->attempt.was_stalled;
  if (is_new_call && (try_busy_stall(thread) || (stalls_at_new_files && try_file_stall(thread)))) return true;
  if (!may_stall()) return false;
  bool is_at_clock_read = thread->call == SYS_sched_yield && clock_page->reads_left < 0;
  if (random_word() % (is_at_clock_read ? CLOCK_READ_ODDS : CALL_ODDS) != 0) return false;
  next_stall_ns = NOW + STALL_SHARE * stall(thread, 0);
  return true;
}
