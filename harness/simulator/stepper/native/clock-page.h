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
  int64_t wall_offset_ns;
  // Each read advances the clock, so that a loop that waits for a time ends.
  int64_t read_ns;
  // A thread yields when this is used up, so that a loop that only watches the clock lets other threads run.
  int64_t reads_left;
  // Holds the arguments of calls that the stepper changes. A thread's own stack may have no room for them.
  char scratch[4352];
};
