// Preempts a thread that waits for another in a loop without calls, as Go's sweeper and spin locks do. Real time
// decides when we notice the loop. But each round of it is the same, so a stop at a fixed point of the round is
// repeatable.
#include <elf.h>

#include "stepper.h"

#define LONGEST_ROUND 1000
#define STACK_WORDS 64
#define WORDS_BELOW_STACK 16
// Each preemption costs real time. Beyond these counts, the watchdog reports the loop.
#define MOST_IN_A_ROW 5
#define MOST_PREEMPTIONS 100

struct point {
  unsigned long address;
  // Of the registers and the top of the stack, where a loop that makes progress has its counter.
  uint64_t hash;
};

static int preemptions;

static struct point point_of(struct thread *thread) {
  struct {
    struct user_regs_struct general;
    uint64_t vectors[128], stack[STACK_WORDS];
  } state = {.general = thread->registers};
  TRACE(PTRACE_GETREGSET, thread, NT_PRFPREG, (&(struct iovec){state.vectors, sizeof state.vectors}));
  peek(thread, (long)(stack_pointer(thread) - WORDS_BELOW_STACK * sizeof(long)), state.stack, sizeof state.stack);
  uint64_t hash = 0;
  for (size_t at = 0; at < sizeof state; at++) hash = (hash ^ ((const unsigned char *)&state)[at]) * 0x100000001b3;
  return (struct point){program_counter(thread), hash};
}

// Runs one instruction. If the thread stops for another reason, this sets `status`.
static bool step(struct thread *thread, struct point *reached, int *status) {
  if (!can_single_step(thread)) return false;
  let_run(thread, PTRACE_SINGLESTEP, 0);
  int stop = await_stop(thread, false);
  if (!is_signal_stop(stop, SIGTRAP) || is_at_breakpoint(thread)) {
    *status = stop;
    return false;
  }
  load_registers(thread);
  *reached = point_of(thread);
  return true;
}

static bool is_before(struct point a, struct point b) {
  return a.address == b.address ? a.hash < b.hash : a.address < b.address;
}

// Returns whether the thread is in a loop, and now at the lowest point of it.
static bool step_to_lowest(struct thread *thread, int *status) {
  static struct point round[LONGEST_ROUND];
  struct point now;
  int length = 0, lowest = 0;
  for (;; length++) {
    if (length == LONGEST_ROUND || !step(thread, &now, status)) return false;
    if (length > 0 && now.hash == round[0].hash) break;
    round[length] = now;
    if (is_before(now, round[lowest])) lowest = length;
  }
  for (int at = 1; at <= length + lowest; at++)
    if (!step(thread, &now, status) || now.hash != round[at % length].hash) return false;
  return true;
}

bool may_preempt(const struct thread *thread) {
  return thread->process->thread_count > 1 && thread->spins < MOST_IN_A_ROW && preemptions < MOST_PREEMPTIONS;
}

int preempt_if_spinning(struct thread *thread) {
  request_stop(thread);
  int status = await_stop(thread, false);
  if (event_of(status) != PTRACE_EVENT_STOP) return status;
  load_registers(thread);
  // A step while SIGTRAP is blocked would drop the program's handler.
  uint64_t blocked = signal_mask(thread) & SIGNAL_BIT(SIGTRAP);
  set_signal_mask(thread, signal_mask(thread) & ~blocked);
  bool spins = step_to_lowest(thread, &status);
  set_signal_mask(thread, signal_mask(thread) | blocked);
  if (!spins) return status;
  preemptions++;
  thread->stalled_until_ns = NOW + (policy.first_spin_stall_ns << 2 * thread->spins++);
  return PREEMPTED;
}
