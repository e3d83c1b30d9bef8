// The file through which the JVM's agent talks to the controller. Each write is a request, and the same thread's reads
// return its answer.
#include "stepper.h"

#define AGENT_FILE "/run/faultline/agent"

static struct stat agent_file;

void create_agent_file(void) {
  mknod(AGENT_FILE, S_IFREG | 0644, 0);
  stat(AGENT_FILE, &agent_file);
}

bool is_agent_file(const struct stat *status) {
  return status->st_ino == agent_file.st_ino && status->st_dev == agent_file.st_dev;
}

long ask_for_agent(struct thread *thread, const struct buffers *buffers) {
  uint32_t sender[] = {thread->process->id, !thread->has_used_sockets};
  char *request = memcpy(allocate(sizeof sender + buffers->size), sender, sizeof sender);
  bool is_valid = gather(thread, buffers, 0, request + sizeof sender, buffers->size);
  consume_bytes(&thread->agent_answer, thread->agent_answer.size);
  if (is_valid) {
    struct frame answer = ask(FROM_AGENT, request, sizeof sender + buffers->size);
    if (answer.size > 0) memcpy(append_bytes(&thread->agent_answer, answer.size), answer.data, answer.size);
  }
  free(request);
  return is_valid ? (long)buffers->size : -EFAULT;
}

long read_agent_answer(struct thread *thread, const struct buffers *buffers) {
  struct bytes *answer = &thread->agent_answer;
  size_t size = MIN(answer->size, buffers->size);
  if (size > 0 && !scatter(thread, buffers, 0, answer->data + answer->start, size)) return -EFAULT;
  consume_bytes(answer, size);
  return (long)size;
}
