// Reports the calls that change the data folder, and holds them while the controller decides.
#include <fcntl.h>
#include <sys/mount.h>
#include <sys/vfs.h>

#include "disk.h"

#define DELETED " (deleted)"

static char folder[PATH_MAX];
static dev_t disk_device;
static struct statfs initial;
static enum holding holding;
static bool is_full;
static uint64_t path_version = 1;

bool holds_reads(void) { return holding == HOLDS_READS_TOO; }

bool is_on_disk(dev_t device) { return folder[0] && device == disk_device; }

const char *on_disk(const char *real_path) {
  size_t size = strlen(folder);
  return strlen(real_path) > size ? real_path + size + 1 : ".";
}

const char *link_to(int file) {
  static char link[32];
  snprintf(link, sizeof link, "/proc/self/fd/%d", file);
  return link;
}

const char *path_of(int file) {
  static char path[PATH_MAX];
  ssize_t size = readlink(link_to(file), path, sizeof path - 1);
  path[MAX(size, 0)] = 0;
  return path;
}

const char *known_path(struct descriptor *descriptor) {
  if (descriptor->path_version == path_version) return descriptor->path;
  free(descriptor->path);
  descriptor->path_version = path_version;
  const char *path = path_of(descriptor->file);
  return descriptor->path = memcpy(allocate(strlen(path) + 1), path, strlen(path) + 1);
}

void forget_paths(void) { path_version++; }

int open_again(int file) { return (int)must(open(link_to(file), O_RDONLY | O_CLOEXEC), "open a data file again"); }

// The controller changes the folder from outside, where a symbolic link would lead to a file of the host.
void follow_disk(const char *path) {
  struct stat status;
  if (!realpath(path, folder) || strcmp(folder, path) != 0) die("cannot use the data folder %s, which is a link", path);
  must(stat(folder, &status) | statfs(folder, &initial), "inspect the data folder");
  disk_device = status.st_dev;
}

static void set_blocks(unsigned long blocks) {
  char options[48];
  snprintf(options, sizeof options, "nr_blocks=%lu", blocks);
  must(mount(NULL, folder, NULL, MS_REMOUNT | MS_NOSUID | MS_NODEV, options), "change the size of the data folder");
}

void lend_page(void) {
  struct statfs now;
  must(statfs(folder, &now), "inspect the data folder");
  set_blocks(now.f_blocks + 1);
}

// A full disk is as large as its files. A size of 0 would mean that there is no limit.
bool fit_disk(bool is_urgent) {
  static long empty_pages, used_at_count;
  struct statfs now;
  must(statfs(folder, &now), "inspect the data folder");
  long used = (long)(now.f_blocks - now.f_bfree), size = (long)initial.f_blocks;
  // Counting reads the mapped files, so it waits for a large change.
  if (!is_full && (is_urgent || labs(used - used_at_count) > size / 8)) {
    empty_pages = count_empty_pages(folder);
    used_at_count = used;
  }
  long blocks = MAX(used, is_full ? 1 : size + empty_pages);
  if (blocks != (long)now.f_blocks) set_blocks(blocks);
  return blocks > used;
}

static void on_answer(pid_t id, const struct disk_answer *answer) {
  struct thread *thread = find_thread(id);
  if (!thread) thread = find_aio_worker(id);
  if (!thread || !thread->attempt.disk.is_held) return;
  if (answer->tears) {
    // The node is killed before its next turn.
    thread->attempt.disk.is_torn = true;
    on_write(thread);
    return;
  }
  thread->attempt.disk.is_held = false;
  thread->attempt.disk.error = (int)answer->error;
  thread->attempt.disk.holds_after = answer->holds_after;
  wake(thread);
}

void on_disk_frame(const struct frame *frame) {
  if (frame->type == HOLD_DISK) holding = frame->id;
  if (frame->type == ANSWER_DISK) on_answer((pid_t)frame->id, (const struct disk_answer *)frame->data);
  if (frame->type != FILL_DISK) return;
  is_full = frame->id;
  fit_disk(true);
}

char *begin_event(const struct thread *thread, struct disk_event event, size_t size) {
  char *space = begin_report(DISK, thread ? thread->id : 0, sizeof event + size);
  memcpy(space, &event, sizeof event);
  // The numbers of inodes differ between runs, and EXCHANGED has one as its offset.
  if (event.kind != EXCHANGED) hash_bytes((int64_t[]){event.offset, event.size}, 2 * sizeof(int64_t));
  return space + sizeof event;
}

void report_event(const struct thread *thread, struct disk_event event, const char *path, const char *other_path) {
  const char *texts[] = {thread ? name_of_call(thread->call) : "", path ? path : "", other_path ? other_path : ""};
  char *next = begin_event(thread, event, strlen(texts[0]) + strlen(texts[1]) + strlen(texts[2]) + COUNT(texts));
  for (size_t at = 0; at < COUNT(texts); at++) {
    next = stpcpy(next, texts[at]) + 1;
    hash_bytes(texts[at], strlen(texts[at]));
  }
}

// No crash can show what a program did with a file that has no name.
static bool is_deleted(const char *path) {
  size_t size = strlen(path);
  return size > strlen(DELETED) && strcmp(path + size - strlen(DELETED), DELETED) == 0;
}

long announce(struct thread *thread, enum disk_call call, const char *real_path, const char *other_real_path) {
  fit_disk(false);
  if (thread->attempt.disk.is_announced || is_deleted(real_path)) return -thread->attempt.disk.error;
  bool is_holding = holding != HOLDS_NOTHING;
  thread->attempt.disk.is_announced = true;
  thread->attempt.disk.is_held = is_holding;
  struct disk_event event = {is_holding ? HELD_BEFORE : CALLED, .detail = call, .size = thread->attempt.disk.can_tear};
  report_event(thread, event, on_disk(real_path), other_real_path ? on_disk(other_real_path) : NULL);
  return is_holding ? block(thread, UNINTERRUPTIBLE) : 0;
}

static long return_result(struct thread *thread) { return thread->attempt.disk.result; }

long conclude(struct thread *thread, long result, long (*next_step)(struct thread *thread)) {
  if (result < 0) return result;
  thread->attempt.next_step = next_step ? next_step : return_result;
  thread->attempt.disk.result = result;
  thread->attempt.disk.is_announced = false;
  if (!thread->attempt.disk.holds_after) return thread->attempt.next_step(thread);
  thread->attempt.disk.is_held = true;
  report_event(thread, (struct disk_event){.kind = HELD_AFTER}, NULL, NULL);
  return block(thread, UNINTERRUPTIBLE);
}
