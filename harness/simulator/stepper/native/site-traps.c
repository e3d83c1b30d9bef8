// Handles a thread that has reached a breakpoint. Unless that stalls it, no virtual time passes and no random number is
// drawn, so coverage leaves no trace in a run.
#include "sites.h"

bool has_code_sites;

bool is_at_breakpoint(const struct thread *thread) {
  siginfo_t info;
  return TRACE(PTRACE_GETSIGINFO, thread, 0, &info) && info.si_code == BREAKPOINT_SIGNAL_CODE;
}

// Runs the file's own instruction. Returns GOES_ON, or the status of another stop that has come first.
static int step(struct thread *thread) {
  int status;
  do {
    let_run(thread, PTRACE_SINGLESTEP, 0);
    status = await_stop(thread, false);
  } while (event_of(status) == PTRACE_EVENT_STOP);
  return is_signal_stop(status, SIGTRAP) ? GOES_ON : status;
}

static int on_preempt(struct thread *thread, const struct region *region, uint32_t offset) {
  if (continue_parked(thread, region)) return thread->stalled_until_ns > NOW ? PREEMPTED : GOES_ON;
  set_breakpoint(thread, region, offset, false);
  int status = step(thread);
  set_breakpoint(thread, region, offset, true);
  return status;
}

static int on_armed_site(struct thread *thread, const struct region *region, uint32_t site) {
  unsigned long goroutine = parkable_goroutine(thread, region);
  bool uses_sockets = goroutine ? has_used_sockets(goroutine) : thread->has_used_sockets;
  struct arrival arrival = {region->code->header.table, site, goroutine != 0, !uses_sockets};
  int32_t us = *(const int32_t *)ask(ABOUT_ARRIVAL, &arrival, sizeof arrival).data;
  if (us == STAYS_ARMED && can_single_step(thread)) {
    // An instruction that faults must stay readable, because the stepper may have to emulate it.
    int status = step(thread);
    if (status != GOES_ON) return status;
    region->code->states[site] = IS_ARMED;
    set_breakpoint(thread, region, region->code->offsets[site], true);
  }
  if (us <= 0) return GOES_ON;
  if (goroutine) park_goroutine(thread, region, us * NS_PER_US);
  else thread->stalled_until_ns = NOW + us * NS_PER_US;
  return goroutine ? GOES_ON : PREEMPTED;
}

// After a fork, a process can still have the breakpoint of a site that another has reached.
static int on_site(struct thread *thread, const struct region *region, uint32_t site) {
  struct code *code = region->code;
  uint8_t state = code->states[site];
  code->states[site] = 0;
  set_breakpoint(thread, region, code->offsets[site], false);
  if (state & IS_UNSEEN) report(SITE_RAN, code->header.table, &site, sizeof site);
  return state & IS_ARMED ? on_armed_site(thread, region, site) : GOES_ON;
}

static int compare_offsets(const void *one, const void *other) {
  uint32_t a = *(const uint32_t *)one, b = *(const uint32_t *)other;
  return (a > b) - (a < b);
}

int on_trap(struct thread *thread, int status) {
  if (thread->process->region_count == 0 || !is_at_breakpoint(thread)) return status;
  load_registers(thread);
  rewind_to_breakpoint(&thread->registers);
  const struct region *region = region_at(thread->process, program_counter(thread));
  if (!region) return status;
  const struct code *code = region->code;
  uint32_t offset = program_counter(thread) - region->base;
  const uint32_t *found = bsearch(&offset, code->offsets, code->header.count, sizeof offset, compare_offsets);
  bool is_ours = found || offset == code->header.in_preempt;
  if (!is_ours || memcmp(code->bytes + offset, BREAKPOINT, BREAKPOINT_BYTES) == 0) return status;
  restore_registers(thread);
  status = found ? on_site(thread, region, found - code->offsets) : on_preempt(thread, region, offset);
  if (status == GOES_ON || status == PREEMPTED) undo_forced_signal(thread, SIGTRAP);
  return thread->state == DEAD ? DIED : status;
}
