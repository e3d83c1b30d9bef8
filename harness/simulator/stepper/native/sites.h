// Breakpoints at the code sites of unmodified programs. The controller knows the sites, and decides every stall.
#pragma once
#include "stepper.h"

// A program or a shared library. What has run and what is armed lasts across the node's restarts.
struct code {
  struct code *next;
  struct stat status;
  struct code_header header;
  // The file, which has the instructions that breakpoints replace.
  const char *bytes;
  uint32_t *offsets;
  // Of each site. One with any bit has a breakpoint in every process.
  uint8_t *states;
};
enum { IS_UNSEEN = 1, IS_ARMED = 2 };

// Where a process has a part of a file's code.
struct region {
  struct code *code;
  unsigned long start, end;
  // The address of the file's offset 0.
  unsigned long base;
  // 0 for the program itself.
  unsigned long library_inode;
};

// site-planting.c
const struct region *region_at(const struct process *process, unsigned long address);
// Writes a breakpoint, or else the file's own instruction.
void set_breakpoint(const struct thread *thread, const struct region *region, uint32_t offset, bool is_set);

// goroutines.c
// The goroutine that the thread runs, if it can be stalled alone at this point. Otherwise 0.
unsigned long parkable_goroutine(const struct thread *thread, const struct region *region);
bool has_used_sockets(unsigned long goroutine);
void park_goroutine(struct thread *thread, const struct region *region, int64_t ns);
// At the breakpoint in `in_preempt`. Returns false if the runtime got there by itself.
bool continue_parked(struct thread *thread, const struct region *region);
