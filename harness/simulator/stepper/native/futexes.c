// Decides futex. The kernel never sees a waiter.
#include <linux/futex.h>

#include "stepper.h"

static uint64_t wait_count;

// A word in shared memory is known by its file and offset, because each process can map it elsewhere.
static bool is_same_word(const struct thread *one, long one_address, const struct thread *other, long other_address) {
  static struct mapping first, second;
  return find_mapping(one->id, one_address, &first) && first.is_shared &&
         find_mapping(other->id, other_address, &second) && second.is_shared && first.device == second.device &&
         first.inode == second.inode &&
         one_address - first.start + first.offset == other_address - second.start + second.offset;
}

static bool is_shared(const struct thread *thread) { return !(thread->args.futex.operation & FUTEX_PRIVATE_FLAG); }

// Returns the thread that has waited for the word the longest, after `order`.
static struct thread *next_waiter(const struct thread *waker, long address, uint32_t bits, uint64_t order) {
  struct thread *found = NULL;
  EACH_THREAD(it) {
    if (!it->attempt.futex.address || it->state == DEAD || !(it->attempt.futex.bits & bits)) continue;
    if (it->attempt.futex.order <= order || (found && found->attempt.futex.order < it->attempt.futex.order)) continue;
    bool matches = it->process == waker->process ? it->attempt.futex.address == address
                                                 : is_shared(waker) && it->attempt.futex.is_shared &&
                                                       is_same_word(waker, address, it, it->attempt.futex.address);
    if (matches) found = it;
  }
  return found;
}

static void wake_waiter(struct thread *thread) {
  thread->attempt.futex.address = 0;
  thread->attempt.is_woken = true;
  wake(thread);
}

static long wake_some(const struct thread *waker, long address, int limit, uint32_t bits) {
  long count = 0;
  for (struct thread *it; count < MAX(limit, 1) && (it = next_waiter(waker, address, bits, 0)); count++)
    wake_waiter(it);
  return count;
}

void wake_changed_futexes(void) {
  EACH_THREAD(it) {
    uint32_t value;
    if (it->state == DEAD || !it->attempt.futex.address || !it->attempt.futex.is_shared) continue;
    if (peek(it, it->attempt.futex.address, &value, sizeof value) && value != it->attempt.futex.value) wake_waiter(it);
  }
}

// Returns 0 if the thread must wait.
static long begin_wait(struct thread *thread, bool is_absolute) {
  const __auto_type call = thread->args.futex;
  uint32_t value, bits = is_absolute ? call.bits : FUTEX_BITSET_MATCH_ANY;
  int64_t ns = 0;
  long result = call.timeout ? peek_timespec(thread, call.timeout, &ns) : 0;
  if (result < 0) return result;
  if (bits == 0) return -EINVAL;
  if (!peek(thread, call.word, &value, sizeof value)) return -EFAULT;
  if (value != call.expected) return -EAGAIN;
  if (call.timeout && is_absolute) set_clock_deadline(thread, call.operation & FUTEX_CLOCK_REALTIME, ns);
  else if (call.timeout) set_timeout(thread, ns);
  thread->attempt.futex = (typeof(thread->attempt.futex)){call.word, value, bits, ++wait_count, is_shared(thread)};
  return 0;
}

static long wait_for_word(struct thread *thread, bool is_absolute) {
  long result = thread->attempt.is_retry ? 0 : begin_wait(thread, is_absolute);
  if (result < 0 || thread->attempt.is_woken) return result;
  return has_expired(thread) ? -ETIMEDOUT : block(thread, thread->args.futex.timeout ? FAILS : RESTARTS);
}

static long requeue(struct thread *thread, bool compares) {
  const __auto_type call = thread->args.futex_wake;
  uint32_t value;
  if (!peek(thread, call.word, &value, sizeof value)) return -EFAULT;
  if (compares && value != call.operand) return -EAGAIN;
  long count = call.count > 0 ? wake_some(thread, call.word, call.count, FUTEX_BITSET_MATCH_ANY) : 0;
  uint64_t order = 0;
  struct thread *it;
  for (int moved = 0; moved < call.other_count && (it = next_waiter(thread, call.word, UINT32_MAX, order)); moved++) {
    order = it->attempt.futex.order;
    // The second word's address in another process is unknown. Every waiter must expect a spurious wakeup.
    if (it->process == thread->process) it->attempt.futex.address = call.other_word;
    else wake_waiter(it);
    count++;
  }
  return count;
}

static long change_and_wake(struct thread *thread) {
  const __auto_type call = thread->args.futex_wake;
  uint32_t code = call.operand, old;
  // Both operands have 12 bits and a sign.
  uint32_t operand = (int32_t)(code << 8) >> 20;
  int32_t bound = (int32_t)(code << 20) >> 20;
  if (code >> 28 & FUTEX_OP_OPARG_SHIFT) operand = 1U << (operand & 31);
  if (!peek(thread, call.other_word, &old, sizeof old)) return -EFAULT;
  int32_t signed_old = (int32_t)old;
  uint32_t results[] = {operand, old + operand, old | operand, old & ~operand, old ^ operand};
  bool tests[] = {signed_old == bound, signed_old != bound, (signed_old < bound),
                  signed_old <= bound, signed_old > bound,  signed_old >= bound};
  size_t operation = code >> 28 & 7, test = code >> 24 & 15;
  if (operation >= COUNT(results) || test >= COUNT(tests)) return -ENOSYS;
  if (!poke(thread, call.other_word, &results[operation], sizeof old)) return -EFAULT;
  long count = wake_some(thread, call.word, call.count, FUTEX_BITSET_MATCH_ANY);
  return count + (tests[test] ? wake_some(thread, call.other_word, call.other_count, FUTEX_BITSET_MATCH_ANY) : 0);
}

long on_futex(struct thread *thread) {
  const __auto_type call = thread->args.futex_wake;
  switch (call.operation & FUTEX_CMD_MASK) {
    case FUTEX_WAIT:
      return wait_for_word(thread, false);
    case FUTEX_WAIT_BITSET:
      return wait_for_word(thread, true);
    case FUTEX_WAKE:
      return wake_some(thread, call.word, call.count, FUTEX_BITSET_MATCH_ANY);
    case FUTEX_WAKE_BITSET:
      return wake_some(thread, call.word, call.count, call.operand);
    case FUTEX_REQUEUE:
      return requeue(thread, false);
    case FUTEX_CMP_REQUEUE:
      return requeue(thread, true);
    case FUTEX_WAKE_OP:
      return change_and_wake(thread);
    default:
      return refuse(thread, UNSUPPORTED, ENOSYS, "a futex with priority inheritance");
  }
}
