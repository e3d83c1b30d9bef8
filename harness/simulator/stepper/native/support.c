// Errors, memory and byte queues.
#include <fcntl.h>
#include <stdarg.h>

#include "stepper.h"

static _Noreturn void exit_with(enum problem problem, const char *format, va_list arguments) {
  char text[2 * PATH_MAX];
  vsnprintf(text, sizeof text, format, arguments);
  report(PROBLEM, problem, text, strlen(text) + 1);
  flush_reports();
  _exit(1);
}

void die(const char *format, ...) {
  va_list arguments;
  va_start(arguments, format);
  exit_with(FAILED, format, arguments);
}

void fail_check(const char *format, ...) {
  va_list arguments;
  va_start(arguments, format);
  exit_with(FAILED_CHECK, format, arguments);
}

long must(long result, const char *what) {
  if (result < 0) die("could not %s: %s", what, strerror(errno));
  return result;
}

bool starts_with(const char *text, const char *start) { return strncmp(text, start, strlen(start)) == 0; }

void *allocate(size_t size) {
  void *memory = calloc(1, size);
  if (!memory) abort();
  return memory;
}

void *grow(void *items, int *capacity, int count, size_t item_size) {
  if (count <= *capacity) return items;
  int wanted = MAX(2 * count, 8);
  char *grown = realloc(items, wanted * item_size);
  if (!grown) abort();
  memset(grown + *capacity * item_size, 0, (wanted - *capacity) * item_size);
  *capacity = wanted;
  return grown;
}

const char *read_text(const char *format, ...) {
  static char text[8192];
  char path[PATH_MAX];
  va_list arguments;
  va_start(arguments, format);
  vsnprintf(path, sizeof path, format, arguments);
  va_end(arguments);
  int file = open(path, O_RDONLY | O_CLOEXEC);
  ssize_t size = file < 0 ? 0 : read(file, text, sizeof text - 1);
  if (file >= 0) close(file);
  text[MAX(size, 0)] = 0;
  return text;
}

char *append_bytes(struct bytes *queue, size_t size) {
  if (queue->start > 0 && queue->start + queue->size + size > queue->capacity) {
    memmove(queue->data, queue->data + queue->start, queue->size);
    queue->start = 0;
  }
  if (!queue->data || queue->size + size > queue->capacity) {
    queue->capacity = 2 * (queue->size + size) + 64;
    char *grown = realloc(queue->data, queue->capacity);
    if (!grown) abort();
    queue->data = grown;
  }
  queue->size += size;
  return queue->data + queue->start + queue->size - size;
}

void consume_bytes(struct bytes *queue, size_t size) {
  CHECK(size <= queue->size);
  queue->size -= size;
  queue->start = queue->size == 0 ? 0 : queue->start + size;
}
