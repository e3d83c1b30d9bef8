// Reads and writes frames on the socket to the controller.
#include <sys/socket.h>

#include "stepper.h"

#define CONTROLLER 3
#define HEADER_BYTES (3 * sizeof(uint32_t))
#define READ_BYTES 65536
#define FLUSH_BYTES (1 << 20)

static struct bytes inbox, outbox, current;

static void fill_inbox(size_t wanted) {
  while (inbox.size < wanted) {
    ssize_t size = read(CONTROLLER, append_bytes(&inbox, READ_BYTES), READ_BYTES);
    inbox.size -= READ_BYTES - MAX(size, 0);
    // The kernel ends all other processes of the namespace with this one.
    if (size <= 0) _exit(0);
  }
}

struct frame receive_frame(void) {
  uint32_t header[3];
  fill_inbox(HEADER_BYTES);
  memcpy(header, inbox.data + inbox.start, HEADER_BYTES);
  size_t size = header[2];
  fill_inbox(HEADER_BYTES + size);
  // The copy is aligned for any structure.
  consume_bytes(&current, current.size);
  char *data = append_bytes(&current, size + 1);
  memcpy(data, inbox.data + inbox.start + HEADER_BYTES, size);
  data[size] = 0;
  consume_bytes(&inbox, HEADER_BYTES + size);
  return (struct frame){header[0], header[1], header[2], data};
}

void *begin_report(enum report type, uint32_t id, size_t size) {
  count_report();
  if (outbox.size > FLUSH_BYTES) flush_reports();
  uint32_t header[] = {type, id, (uint32_t)size};
  char *frame = append_bytes(&outbox, HEADER_BYTES + size);
  memcpy(frame, header, HEADER_BYTES);
  return frame + HEADER_BYTES;
}

void report(enum report type, uint32_t id, const void *data, size_t size) {
  void *space = begin_report(type, id, size);
  if (size > 0) memcpy(space, data, size);
}

void flush_reports(void) {
  while (outbox.size > 0) {
    ssize_t size = send(CONTROLLER, outbox.data + outbox.start, outbox.size, MSG_NOSIGNAL);
    if (size < 0) _exit(0);
    consume_bytes(&outbox, size);
  }
}

struct frame ask(enum question question, const void *data, size_t size) {
  report(QUESTION, question, data, size);
  flush_reports();
  struct frame answer = receive_frame();
  CHECK(answer.type == ANSWER);
  return answer;
}
