// Everything that depends on the processor, for x86-64: registers, old forms of calls, and trapped instructions.
#include "stepper.h"

#ifdef __x86_64__
#include <asm/prctl.h>
#include <cpuid.h>
#include <fcntl.h>
#include <linux/audit.h>
#include <sched.h>

// A test turns this off.
#ifndef CAN_TRAP_CPUID
#define CAN_TRAP_CPUID 1
#endif

const uint32_t audit_architecture = AUDIT_ARCH_X86_64;
const long syscall_code = 0x050f;
const int exit_word_argument = 3;

void read_registers(const struct thread *thread, struct user_regs_struct *registers) {
  TRACE(PTRACE_GETREGS, thread, 0, registers);
}

void restore_registers(const struct thread *thread) { TRACE(PTRACE_SETREGS, thread, 0, &thread->registers); }

static void become(struct thread *thread, long call, const long args[6]) {
  thread->call = call;
  memcpy(thread->args.all, args, sizeof thread->args);
}

// The handlers then need to know only one form of each call.
static void modernize(struct thread *thread) {
  long a = thread->args.all[0], b = thread->args.all[1], c = thread->args.all[2], d = thread->args.all[3];
  const struct {
    long old, modern, args[6];
  } forms[] = {
      {SYS_epoll_wait, SYS_epoll_pwait, {a, b, c, d, 0, sizeof(uint64_t)}},
      {SYS_open, SYS_openat, {AT_FDCWD, a, b, c}},
      {SYS_creat, SYS_openat, {AT_FDCWD, a, O_CREAT | O_WRONLY | O_TRUNC, b}},
      {SYS_stat, SYS_newfstatat, {AT_FDCWD, a, b, 0}},
      {SYS_lstat, SYS_newfstatat, {AT_FDCWD, a, b, AT_SYMLINK_NOFOLLOW}},
      {SYS_access, SYS_faccessat, {AT_FDCWD, a, b}},
      {SYS_readlink, SYS_readlinkat, {AT_FDCWD, a, b, c}},
      {SYS_accept, SYS_accept4, {a, b, c, 0}},
      {SYS_rename, SYS_renameat2, {AT_FDCWD, a, AT_FDCWD, b, 0}},
      {SYS_renameat, SYS_renameat2, {a, b, c, d, 0}},
      {SYS_mkdir, SYS_mkdirat, {AT_FDCWD, a, b}},
      {SYS_rmdir, SYS_unlinkat, {AT_FDCWD, a, AT_REMOVEDIR}},
      {SYS_mknod, SYS_mknodat, {AT_FDCWD, a, b, c}},
      {SYS_unlink, SYS_unlinkat, {AT_FDCWD, a, 0}},
      {SYS_link, SYS_linkat, {AT_FDCWD, a, AT_FDCWD, b, 0}},
      {SYS_symlink, SYS_symlinkat, {a, AT_FDCWD, b}},
      {SYS_fork, SYS_clone, {SIGCHLD}},
      {SYS_vfork, SYS_clone, {CLONE_VM | CLONE_VFORK | SIGCHLD}},
      {SYS_signalfd, SYS_signalfd4, {a, b, c, 0}},
  };
  for (size_t at = 0; at < COUNT(forms); at++)
    if (forms[at].old == thread->call) become(thread, forms[at].modern, forms[at].args);
}

void read_call(struct thread *thread) {
  const struct user_regs_struct *it = &thread->registers;
  long args[] = {(long)it->rdi, (long)it->rsi, (long)it->rdx, (long)it->r10, (long)it->r8, (long)it->r9};
  become(thread, (long)it->orig_rax, args);
  if (thread->call != SYS_futex && thread->call > SYS_write) modernize(thread);
}

void set_call(const struct thread *thread, long call, const long args[6], bool is_at_start) {
  struct user_regs_struct it = thread->registers;
  it.rdi = args[0];
  it.rsi = args[1];
  it.rdx = args[2];
  it.r10 = args[3];
  it.r8 = args[4];
  it.r9 = args[5];
  it.orig_rax = is_at_start ? call : NO_CALL;
  if (!is_at_start) {
    it.rax = call;
    it.rip = thread->process->syscall_instruction;
  }
  TRACE(PTRACE_SETREGS, thread, 0, &it);
}

long read_result(const struct thread *thread) {
  long result = -ESRCH;
  TRACE(PTRACE_PEEKUSER, thread, offsetof(struct user_regs_struct, rax), &result);
  return result;
}

void set_result(struct thread *thread, long result) {
  struct user_regs_struct it = thread->registers;
  it.orig_rax = NO_CALL;
  it.rax = result;
  TRACE(PTRACE_SETREGS, thread, 0, &it);
}

void set_interrupted(struct thread *thread, long result) {
  struct user_regs_struct it = thread->registers;
  it.rax = result;
  TRACE(PTRACE_SETREGS, thread, 0, &it);
}

unsigned long program_counter(const struct thread *thread) { return thread->registers.rip; }

unsigned long stack_pointer(const struct thread *thread) { return thread->registers.rsp; }

void rewind_to_breakpoint(struct user_regs_struct *registers) { registers->rip -= BREAKPOINT_BYTES; }

// All but the trap would show the program the flag that causes the steps.
bool can_single_step(const struct thread *thread) {
  enum { PUSHF = 0x9c, POPF = 0x9d, INT3 = 0xcc };
  unsigned char code[2];
  if (!peek(thread, (long)thread->registers.rip, code, sizeof code)) return false;
  return code[0] != PUSHF && code[0] != POPF && code[0] != INT3 && memcmp(code, &syscall_code, sizeof code) != 0;
}

bool is_vdso_needed(size_t start, size_t end) {
  (void)start, (void)end;
  return false;
}

// Programs use cpuid instead.
long hidden_features(long type) {
  (void)type;
  return 0;
}

// Not every processor can trap cpuid. An exec turns it off.
void configure_processor(struct thread *thread) {
  perform_as(thread, SYS_arch_prctl, (long[6]){ARCH_SET_CPUID, replaces_rdrand});
}

static bool trap_own_processor_id(bool is_trapped) { return syscall(SYS_arch_prctl, ARCH_SET_CPUID, !is_trapped) == 0; }

// In a virtual machine, it is slow to switch between a thread that traps cpuid and one that does not.
void configure_own_processor(void) { replaces_rdrand = !CAN_TRAP_CPUID || !trap_own_processor_id(true); }

// Hides the number of the core, and the instructions whose results we cannot decide.
static void emulate_cpuid(struct user_regs_struct *it) {
  enum { RTM = 1 << 11, HLE = 1 << 4, RDPID = 1 << 22, EXTENDED_TOPOLOGY = 0xb, TOPOLOGY_2 = 0x1f };
  const uint32_t amd_topology = 0x8000001e;
  uint32_t leaf = it->rax, subleaf = it->rcx, a, b, c, d;
  trap_own_processor_id(false);
  // Older compilers may move __cpuid_count across the calls.
  __asm__ volatile("cpuid" : "=a"(a), "=b"(b), "=c"(c), "=d"(d) : "a"(leaf), "c"(subleaf) : "memory");
  trap_own_processor_id(true);
  if (leaf == 1) {
    b &= 0xffffff;
    c &= ~bit_RDRND;
  } else if (leaf == 7 && subleaf == 0) {
    b &= ~(bit_RDSEED | RTM | HLE);
    c &= ~RDPID;
  } else if (leaf == EXTENDED_TOPOLOGY || leaf == TOPOLOGY_2) {
    d = 0;
  } else if (leaf == amd_topology) {
    a = b = c = 0;
  }
  it->rax = a;
  it->rbx = b;
  it->rcx = c;
  it->rdx = d;
}

enum instruction emulate_instruction(struct thread *thread) {
  struct user_regs_struct *it = &thread->registers;
  unsigned char code[3] = {0};
  if (emulate_rdrand(thread)) return READS_RANDOM;
  if (!peek(thread, (long)it->rip, code, 2) || code[0] != 0x0f) return NOT_TRAPPED;
  bool is_cpuid = code[1] == 0xa2;
  bool is_rdtscp = code[1] == 0x01 && peek(thread, (long)it->rip, code, 3) && code[2] == 0xf9;
  if (is_cpuid) {
    emulate_cpuid(it);
  } else if (code[1] == 0x31 || is_rdtscp) {
    it->rax = (uint32_t)UPTIME;
    it->rdx = (uint64_t)UPTIME >> 32;
    if (is_rdtscp) it->rcx = 0;
  } else {
    return NOT_TRAPPED;
  }
  it->rip += is_rdtscp ? 3 : 2;
  TRACE(PTRACE_SETREGS, thread, 0, it);
  return is_cpuid ? DESCRIBES_PROCESSOR : READS_COUNTER;
}
#endif
