// The page that the stepper shares with every process of its node. Our vDSO reads the virtual clock from it.
#pragma once
#include <stdint.h>

// In the gap below the main stack, where neither the kernel nor a sanitizer places anything.
#ifdef __aarch64__
#define CLOCK_PAGE_ADDRESS 0xfffff8100000L
#else
#define CLOCK_PAGE_ADDRESS 0x7ffff8100000L
#endif
#define CLOCK_PAGE_BYTES 8192
#define NS_PER_S 1000000000L

struct clock_page {
  int64_t monotonic_ns;
  int64_t wall_offset_ns, uptime_offset_ns;
  // Each read advances the clock, so that a loop that waits for a time ends.
  int64_t read_ns;
  // A thread yields when this is used up, so that a loop that only watches the clock lets other threads run.
  int64_t reads_left;
  // See `loop_step_ns`. The place is the depth of the stack at the last read, or 0 after any other call.
  struct {
    int64_t place, step_ns, free_step_ns, credit_ns;
  } loop;
  // Holds the arguments of calls that the stepper changes. A thread's own stack may have no room for them.
  char scratch[4352];
};

// A loop that measures its own speed repeats or doubles its work until two reads are far enough apart. Work takes no
// virtual time, so each read in a row from one place takes twice as long as the last, while the node has credit.
static inline int64_t loop_step_ns(struct clock_page *page, int64_t place) {
  int64_t ns = 2 * page->loop.step_ns;
  if (place != page->loop.place || (ns > page->loop.free_step_ns && ns > page->loop.credit_ns)) ns = 1;
  page->loop.place = place;
  page->loop.credit_ns -= ns;
  return page->loop.step_ns = ns;
}
