// Decides epoll, poll and select. The stepper polls its own copies of the descriptors.
#include <poll.h>
#include <sys/select.h>

#include "stepper.h"

#define MAX_POLLED 65536
#define BITS_PER_WORD (8 * (long)sizeof(long))

static struct pollfd asked[MAX_POLLED], own[MAX_POLLED];

// The kernel holds no reference to a file in an epoll set, so that the close of its last descriptor removes it.
long on_epoll_ctl(struct thread *thread) {
  (void)thread;
  note_file_change();
  return PASS;
}

long on_epoll_wait(struct thread *thread) {
  const __auto_type call = thread->args.epoll_wait;
  struct descriptor *set = held_descriptor(thread);
  int timeout_ms = call.timeout_ms;
  if (!set || set->kind != CAN_BLOCK || call.capacity <= 0) return PASS;
  if (is_ready(set, POLLIN)) return PASS;
  if (timeout_ms >= 0) set_timeout(thread, timeout_ms * NS_PER_MS + (timeout_ms > 1 ? policy.epoll_oversleep_ns : 0));
  if (has_expired(thread)) return 0;
  if (!use_mask(thread, call.mask)) return -EFAULT;
  watch(thread, set, POLLIN);
  return block(thread, FAILS);
}

// Sets the `revents` of `asked`, and returns how many have any.
static int poll_asked(struct thread *thread, int count) {
  for (int at = 0; at < count; at++) {
    const struct descriptor *descriptor = descriptor_of(thread->process, asked[at].fd);
    own[at] = (struct pollfd){descriptor ? descriptor->file : -1, asked[at].events, 0};
  }
  poll(own, count, 0);
  int ready = 0;
  for (int at = 0; at < count; at++) {
    asked[at].revents = (short)(asked[at].fd >= 0 && own[at].fd < 0 ? POLLNVAL : own[at].revents);
    ready += asked[at].revents != 0;
  }
  return ready;
}

static long await_asked(struct thread *thread, int count, long mask) {
  if (!use_mask(thread, mask)) return -EFAULT;
  for (int at = 0; at < count; at++) {
    struct descriptor *descriptor = descriptor_of(thread->process, asked[at].fd);
    // select ignores a hangup of a file that it does not read.
    if (descriptor && !asked[at].revents) watch(thread, descriptor, asked[at].events);
  }
  return block(thread, FAILS);
}

static int64_t time_left(const struct thread *thread) { return MAX(thread->attempt.deadline - NOW, 0); }

static long use_timespec(struct thread *thread, long address) {
  int64_t ns = 0;
  long result = address ? peek_timespec(thread, address, &ns) : 0;
  if (address && result == 0) set_timeout(thread, ns);
  return result;
}

long on_poll(struct thread *thread) {
  const __auto_type call = thread->args.poll;
  bool is_ppoll = thread->call == SYS_ppoll;
  if (call.count > MAX_POLLED) return -EINVAL;
  int count = (int)call.count;
  long result = is_ppoll ? use_timespec(thread, call.timeout) : 0;
  if (result < 0) return result;
  if (!is_ppoll && (int)call.timeout >= 0) set_timeout(thread, (int)call.timeout * NS_PER_MS);
  if (!peek(thread, call.entries, asked, count * sizeof *asked)) return -EFAULT;
  result = poll_asked(thread, count);
  if (result == 0 && !has_expired(thread)) result = await_asked(thread, count, is_ppoll ? call.mask : 0);
  if (result == WAITS) return result;
  poke(thread, call.entries, asked, count * sizeof *asked);
  if (is_ppoll && call.timeout) give_timespec(thread, call.timeout, time_left(thread));
  return result;
}

// The sets of select, for reading, writing and exceptions.
static unsigned long sets[3][MAX_POLLED / BITS_PER_WORD];
static const short asked_events[] = {POLLIN, POLLOUT, POLLPRI};
static const short ready_events[] = {POLLIN | POLLHUP | POLLERR, POLLOUT | POLLERR, POLLPRI};

// Returns the number of entries in `asked`.
static int ask_for_sets(int limit) {
  int count = 0;
  for (int number = 0; number < limit; number++) {
    int events = 0;
    for (int set = 0; set < 3; set++)
      if (sets[set][number / BITS_PER_WORD] >> number % BITS_PER_WORD & 1) events |= asked_events[set];
    if (events) asked[count++] = (struct pollfd){number, (short)events, 0};
  }
  return count;
}

// Returns the number of bits that are set, or an error.
static long fill_sets(int count, size_t size) {
  long ready = 0;
  for (int set = 0; set < 3; set++) {
    memset(sets[set], 0, size);
    for (const struct pollfd *it = asked; it < asked + count; it++) {
      if (it->revents & POLLNVAL) return -EBADF;
      if (!(it->events & asked_events[set]) || !(it->revents & ready_events[set])) continue;
      sets[set][it->fd / BITS_PER_WORD] |= 1UL << it->fd % BITS_PER_WORD;
      ready++;
    }
  }
  return ready;
}

static long use_timeval(struct thread *thread, long address) {
  struct timeval time;
  if (!address) return 0;
  if (!peek(thread, address, &time, sizeof time)) return -EFAULT;
  if (time.tv_sec < 0 || time.tv_usec < 0) return -EINVAL;
  set_timeout(thread, ns_of(time.tv_sec, time.tv_usec * NS_PER_US));
  return 0;
}

long on_select(struct thread *thread) {
  const __auto_type call = thread->args.select;
  bool is_pselect = thread->call == SYS_pselect6;
  if (call.limit < 0) return -EINVAL;
  int limit = MIN(call.limit, MAX_POLLED);
  size_t size = (limit + BITS_PER_WORD - 1) / BITS_PER_WORD * sizeof(long);
  long mask = 0, result = (is_pselect ? use_timespec : use_timeval)(thread, call.timeout);
  if (result < 0) return result;
  if (is_pselect && call.mask && !peek(thread, call.mask, &mask, sizeof mask)) return -EFAULT;
  for (int set = 0; set < 3; set++) {
    memset(sets[set], 0, size);
    if (call.sets[set] && !peek(thread, call.sets[set], sets[set], size)) return -EFAULT;
  }
  int count = ask_for_sets(limit);
  poll_asked(thread, count);
  result = fill_sets(count, size);
  if (result == 0 && !has_expired(thread)) result = await_asked(thread, count, mask);
  if (result == WAITS) return result;
  for (int set = 0; result >= 0 && set < 3; set++)
    if (call.sets[set]) poke(thread, call.sets[set], sets[set], size);
  int64_t left = time_left(thread);
  struct timeval rest = {left / NS_PER_S, left % NS_PER_S / (is_pselect ? 1 : NS_PER_US)};
  if (call.timeout) poke(thread, call.timeout, &rest, sizeof rest);
  return result;
}
