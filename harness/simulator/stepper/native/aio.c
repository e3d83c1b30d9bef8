// Decides the calls of kernel AIO, and keeps the ring from which programs can also take completions without a call.
#include "aio.h"

#include <sys/mman.h>

#define RING_MAGIC 0xa10a10a1
// As in the node's /proc/sys/fs/aio-max-nr.
#define MAX_EVENTS 1048576
#define EVENT_BYTES ((long)sizeof(struct io_event))

// The kernel's `struct aio_ring`. The events follow it.
struct ring {
  unsigned id, capacity, head, tail, magic, compatible_features, incompatible_features, header_bytes;
};

static struct context *contexts;

static long ring_bytes(long events) { return (long)sizeof(struct ring) + events * EVENT_BYTES; }

static struct context *context_of(const struct thread *thread) {
  struct context *it = contexts;
  while (it && (it->process != thread->process || it->ring != thread->args.address)) it = it->next;
  return it;
}

static void remove_context(struct context *context) {
  struct context **link = &contexts;
  while (*link != context) link = &(*link)->next;
  *link = context->next;
  drop_requests(context);
  wake_waiters(context);
  free(context);
}

void drop_aio(const struct process *process) {
  for (struct context *it = contexts, *next; it; it = next) {
    next = it->next;
    if (it->process == process) remove_context(it);
  }
}

static unsigned count_completions(const struct thread *thread, const struct context *it) {
  unsigned head = it->tail;
  peek(thread, it->ring + (long)offsetof(struct ring, head), &head, sizeof head);
  return (it->tail + it->capacity - head % it->capacity) % it->capacity;
}

void add_completion(struct context *context, const struct io_event *event) {
  const struct thread *owner = find_thread(context->process->id);
  poke(owner, context->ring + ring_bytes(context->tail), event, sizeof *event);
  context->tail = (context->tail + 1) % context->capacity;
  poke(owner, context->ring + (long)offsetof(struct ring, tail), &context->tail, sizeof context->tail);
  wake_waiters(context);
}

long on_io_setup(struct thread *thread) {
  const __auto_type call = thread->args.io_setup;
  long ring;
  if (!peek(thread, call.id, &ring, sizeof ring)) return -EFAULT;
  if (ring != 0 || call.events == 0) return -EINVAL;
  if (call.events > MAX_EVENTS) return -EAGAIN;
  // Linux makes the ring twice as large as requested.
  long size = (ring_bytes(2L * call.events + 2) + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES;
  ring = perform_as(thread, SYS_mmap, (long[6]){0, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1});
  if (ring < 0) return ring;
  struct ring header = {.capacity = (size - ring_bytes(0)) / EVENT_BYTES,
                        .magic = RING_MAGIC,
                        .compatible_features = 1,
                        .header_bytes = sizeof header};
  poke(thread, ring, &header, sizeof header);
  struct context *it = allocate(sizeof *it);
  *it = (struct context){contexts, thread->process, ring, .capacity = header.capacity};
  contexts = it;
  return give(thread, call.id, &ring, sizeof ring);
}

long on_io_destroy(struct thread *thread) {
  struct context *it = context_of(thread);
  if (!it) return -EINVAL;
  cancel_polls(it, 0);
  thread->attempt.awaited = it;
  if (it->in_flight > 0) return block(thread, UNINTERRUPTIBLE);
  long args[6] = {it->ring, ring_bytes(it->capacity)};
  remove_context(it);
  return perform_as(thread, SYS_munmap, args);
}

long on_io_submit(struct thread *thread) {
  const __auto_type call = thread->args.io_submit;
  struct context *it = context_of(thread);
  long *done = &thread->attempt.submitted, result = it && call.count >= 0 ? 0 : -EINVAL, address;
  while (result == 0 && !thread->attempt.awaited && *done < call.count) {
    if (!peek(thread, call.requests + *done * (long)sizeof address, &address, sizeof address)) result = -EFAULT;
    else if (it->in_flight + count_completions(thread, it) + 1 >= it->capacity) result = -EAGAIN;
    else result = submit_request(thread, it, address);
    *done += result == 0;
  }
  if (thread->attempt.awaited) return block(thread, UNINTERRUPTIBLE);
  return *done > 0 ? *done : result;
}

long on_io_cancel(struct thread *thread) {
  const struct context *it = context_of(thread);
  long address = thread->args.io_cancel.request;
  if (!peek(thread, address, &(struct iocb){0}, sizeof(struct iocb))) return -EFAULT;
  return it && cancel_polls(it, address) ? -EINPROGRESS : -EINVAL;
}

static long take_completions(const struct thread *thread, const struct context *it, unsigned available) {
  const __auto_type call = thread->args.io_getevents;
  unsigned head = (it->tail + it->capacity - available) % it->capacity;
  long count = MIN(available, call.most);
  for (long at = 0; at < count; at++, head = (head + 1) % it->capacity) {
    struct io_event event;
    if (!peek(thread, it->ring + ring_bytes(head), &event, sizeof event) ||
        !poke(thread, call.events + at * EVENT_BYTES, &event, sizeof event))
      return -EFAULT;
  }
  poke(thread, it->ring + (long)offsetof(struct ring, head), &head, sizeof head);
  return count;
}

// io_getevents and io_pgetevents
long on_io_getevents(struct thread *thread) {
  const __auto_type call = thread->args.io_getevents;
  const struct context *it = context_of(thread);
  if (!it || call.least < 0 || call.least > call.most) return -EINVAL;
  int64_t ns = 0;
  long mask = 0, result = call.timeout ? peek_timespec(thread, call.timeout, &ns) : 0;
  if (result < 0) return result;
  if (call.timeout) set_timeout(thread, ns);
  if (thread->call == SYS_io_pgetevents && call.mask && !peek(thread, call.mask, &mask, sizeof mask)) return -EFAULT;
  if (!use_mask(thread, mask)) return -EFAULT;
  unsigned available = count_completions(thread, it);
  if (available >= call.least || has_expired(thread) || (available > 0 && is_signaled(thread)))
    return take_completions(thread, it, available);
  thread->attempt.awaited = it;
  return block(thread, FAILS);
}
