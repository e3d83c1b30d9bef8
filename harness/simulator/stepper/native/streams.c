// The node's stdin, its output, and the file for its assertions. Writes to the last two become reports.
#include <fcntl.h>

#include "stepper.h"

#define ASSERTIONS_FILE "/run/faultline/sdk.jsonl"

static struct stat outputs[STREAM_COUNT];
// Nothing is ever written to the pipes, but their read ends must stay open.
static int read_ends[2] = {-1, -1};
static int input = -1;
static struct bytes unread;
static bool has_input_ended;
static char **logs;
static int log_count, log_capacity;

// These are pipes because a script can open those again, as /dev/stderr.
void open_streams(int files[3]) {
  int ends[2];
  for (int stream = STANDARD_OUTPUT; stream <= STANDARD_ERROR; stream++) {
    if (read_ends[stream] >= 0) close(read_ends[stream]);
    must(pipe2(ends, O_CLOEXEC), "create a pipe");
    read_ends[stream] = ends[0];
    files[stream + 1] = ends[1];
    fstat(ends[1], &outputs[stream]);
  }
  mknod(ASSERTIONS_FILE, S_IFREG | 0644, 0);
  stat(ASSERTIONS_FILE, &outputs[ASSERTIONS]);
  if (input >= 0) close(input);
  input = -1;
  has_input_ended = false;
  consume_bytes(&unread, unread.size);
  if (!configuration.has_input) {
    files[0] = (int)must(open("/dev/null", O_RDONLY | O_CLOEXEC), "open /dev/null");
    return;
  }
  must(pipe2(ends, O_CLOEXEC), "create a pipe");
  files[0] = ends[0];
  input = ends[1];
  fcntl(input, F_SETFL, O_NONBLOCK);
}

bool is_output(const struct stat *status, enum stream *stream) {
  for (*stream = 0; *stream < STREAM_COUNT; ++*stream)
    if (outputs[*stream].st_ino == status->st_ino && outputs[*stream].st_dev == status->st_dev) return true;
  return false;
}

void follow_log(const char *path) {
  logs = grow(logs, &log_capacity, log_count + 1, sizeof *logs);
  logs[log_count++] = strdup(path);
}

bool is_log(int file) {
  char link[32], path[PATH_MAX] = "";
  snprintf(link, sizeof link, "/proc/self/fd/%d", file);
  if (log_count == 0 || readlink(link, path, sizeof path - 1) < 0) return false;
  for (int at = 0; at < log_count; at++)
    if (strcmp(logs[at], path) == 0) return true;
  return false;
}

void add_input(const char *bytes, size_t size) {
  memcpy(append_bytes(&unread, size), bytes, size);
  has_input_ended |= size == 0;
  note_file_change();
}

void flush_input(void) {
  if (input < 0) return;
  if (unread.size > 0) {
    ssize_t size = write(input, unread.data + unread.start, unread.size);
    if (size > 0 || errno == EPIPE) consume_bytes(&unread, size > 0 ? (size_t)size : unread.size);
  }
  if (unread.size > 0 || !has_input_ended) return;
  close(input);
  input = -1;
}
