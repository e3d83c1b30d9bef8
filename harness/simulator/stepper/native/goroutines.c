// Stalls one goroutine. A stalled thread would keep its processor from the other goroutines, and from the collector.
//
// The goroutine seems to make a blocking system call from runtime.asyncPreempt: it calls entersyscallblock, its thread
// stalls, and it calls exitsyscall. The collector scans that frame and its caller without a map of their pointers, and
// does not move the stack. The frame's address therefore identifies the goroutine, on whichever thread it returns.
#include "sites.h"

#ifdef __x86_64__
#include <elf.h>

// Go lets a chain of functions without a stack check use this much.
#define UNCHECKED_STACK_BYTES 800
#define MAX_FRAME_WORDS 128
#define SOCKET_USERS 4093

// The start of the runtime's `g`.
struct goroutine {
  unsigned long stack_low, stack_high, unused[4], machine;
};

struct parked {
  struct parked *next;
  unsigned long frame;
  // 0 once the stall has started.
  int64_t ns;
  struct user_regs_struct registers;
  struct iovec vectors;
  char vector_bytes[16384];
};

// A hash set that forgets on a collision. For a thread of another language, the entry is harmless.
static unsigned long socket_users[SOCKET_USERS];

void note_goroutine_socket(const struct thread *thread) {
  socket_users[thread->registers.r14 % SOCKET_USERS] = thread->registers.r14;
}

bool has_used_sockets(unsigned long goroutine) { return socket_users[goroutine % SOCKET_USERS] == goroutine; }

static unsigned long frame_below(const struct thread *thread, const struct region *region) {
  return thread->registers.rsp - sizeof(long) - region->code->header.frame_bytes;
}

// The runtime must not switch goroutines on a thread that holds one of its locks, or that is pinned to a processor.
unsigned long parkable_goroutine(const struct thread *thread, const struct region *region) {
  const struct code_header *go = &region->code->header;
  struct goroutine it;
  unsigned long address = thread->registers.r14, frame = frame_below(thread, region), scheduler;
  int locks;
  if (!go->in_preempt || go->frame_bytes / sizeof(long) >= MAX_FRAME_WORDS) return 0;
  if (!peek(thread, (long)address, &it, sizeof it)) return 0;
  if (frame < it.stack_low + UNCHECKED_STACK_BYTES || frame >= it.stack_high) return 0;
  if (!peek(thread, (long)it.machine, &scheduler, sizeof scheduler) || scheduler == address) return 0;
  return peek(thread, (long)(it.machine + go->locks_offset), &locks, sizeof locks) && locks == 0 ? address : 0;
}

static void call_runtime(struct thread *thread, const struct region *region, unsigned long frame, uint32_t function) {
  const struct code_header *go = &region->code->header;
  thread->registers.rsp = frame - sizeof(long);
  thread->registers.rbp = frame + go->frame_bytes - sizeof(long);
  thread->registers.rip = region->base + function;
  poke(thread, (long)thread->registers.rsp, &(unsigned long){region->base + go->in_preempt}, sizeof(long));
  restore_registers(thread);
}

void park_goroutine(struct thread *thread, const struct region *region, int64_t ns) {
  const struct code_header *go = &region->code->header;
  const struct user_regs_struct *now = &thread->registers;
  struct parked *it = allocate(sizeof *it);
  *it = (struct parked){
      thread->process->parked, frame_below(thread, region), ns, *now, {it->vector_bytes, sizeof it->vector_bytes}, ""};
  thread->process->parked = it;
  TRACE(PTRACE_GETREGSET, thread, NT_X86_XSTATE, &it->vectors);
  // The collector must find the pointers that are only in registers.
  unsigned long words[MAX_FRAME_WORDS] = {now->rax, now->rcx, now->rdx, now->rbx, now->rsi, now->rdi, now->r8,
                                          now->r9,  now->r10, now->r11, now->r12, now->r13, now->r14, now->r15};
  words[go->frame_bytes / sizeof(long) - 1] = now->rbp;
  words[go->frame_bytes / sizeof(long)] = now->rip;
  poke(thread, (long)it->frame, words, go->frame_bytes + sizeof(long));
  set_breakpoint(thread, region, go->in_preempt, true);
  call_runtime(thread, region, it->frame, go->enter);
}

bool continue_parked(struct thread *thread, const struct region *region) {
  struct parked **link = &thread->process->parked;
  while (*link && (*link)->frame != thread->registers.rsp) link = &(*link)->next;
  struct parked *it = *link;
  if (!it) return false;
  if (it->ns > 0) {
    thread->stalled_until_ns = NOW + it->ns;
    it->ns = 0;
    call_runtime(thread, region, it->frame, region->code->header.exit);
    return true;
  }
  // This may be another thread, which keeps its own local storage.
  it->registers.fs_base = thread->registers.fs_base;
  thread->registers = it->registers;
  restore_registers(thread);
  TRACE(PTRACE_SETREGSET, thread, NT_X86_XSTATE, &it->vectors);
  *link = it->next;
  free(it);
  return true;
}

void forget_goroutines(struct process *process) {
  for (struct parked *it; (it = process->parked); free(it)) process->parked = it->next;
}
#else
// On other processors, the thread stalls.
#pragma GCC diagnostic ignored "-Wunused-parameter"
// NOLINTBEGIN(misc-unused-parameters)
void note_goroutine_socket(const struct thread *thread) {}
bool has_used_sockets(unsigned long goroutine) { return false; }
unsigned long parkable_goroutine(const struct thread *thread, const struct region *region) { return 0; }
void park_goroutine(struct thread *thread, const struct region *region, int64_t ns) {}
bool continue_parked(struct thread *thread, const struct region *region) { return false; }
void forget_goroutines(struct process *process) {}
// NOLINTEND(misc-unused-parameters)
#endif
