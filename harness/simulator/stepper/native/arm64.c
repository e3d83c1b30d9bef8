// Everything that depends on the processor, for arm64: registers, the instructions that we trap, and hidden features.
#include "stepper.h"

#ifdef __aarch64__
#include <elf.h>
#include <linux/audit.h>
#include <sys/auxv.h>
#include <sys/prctl.h>

#define INSTRUCTION_BYTES 4
#define CALL_REGISTER 8
#define ZERO_REGISTER 31
// The bits of PSTATE that say which kind of branch has led to the instruction.
#define BRANCH_TYPE (3UL << 10)

#define SVC 0xd4000001
#define MOV_X8(value) (0xd2800008 | (value) << 5)
// The lowest five bits of these are the target register.
#define MRS_CNTFRQ 0xd53be000
#define MRS_CNTVCT 0xd53be040
#define MRS_CNTVCTSS 0xd53be0c0

// Older headers lack these.
#define SET_ENABLED_KEYS 60
#define ADDRESS_KEYS 0xf
#define HAS_RANDOM_NUMBERS (1L << 16)
#define HAS_TIMED_WAITS (1L << 31)

const uint32_t audit_architecture = AUDIT_ARCH_AARCH64;
const long syscall_code = SVC;
const int exit_word_argument = 4;

void read_registers(const struct thread *thread, struct user_regs_struct *registers) {
  TRACE(PTRACE_GETREGSET, thread, NT_PRSTATUS, (&(struct iovec){registers, sizeof *registers}));
}

// At the stops of PTRACE_SYSCALL, the kernel borrows x7 and then restores it. No call that we make needs to change it.
static void write_registers(const struct thread *thread, struct user_regs_struct registers) {
  TRACE(PTRACE_SETREGSET, thread, NT_PRSTATUS, (&(struct iovec){&registers, sizeof registers}));
}

// The kernel reads x8 only once. With NO_CALL, it skips the call, and never takes x0 for a request to restart.
static void set_number(const struct thread *thread, int call) {
  TRACE(PTRACE_SETREGSET, thread, NT_ARM_SYSTEM_CALL, (&(struct iovec){&call, sizeof call}));
}

void restore_registers(const struct thread *thread) {
  write_registers(thread, thread->registers);
  set_number(thread, NO_CALL);
}

void read_call(struct thread *thread) {
  thread->call = (int)thread->registers.regs[CALL_REGISTER];
  memcpy(thread->args.all, thread->registers.regs, sizeof thread->args);
  // The handlers know only the modern forms, which have flags.
  if (thread->call == SYS_accept) {
    thread->call = SYS_accept4;
    thread->args.named.flags = 0;
  } else if (thread->call == SYS_renameat) {
    thread->call = SYS_renameat2;
    thread->args.rename.flags = 0;
  }
}

void set_call(const struct thread *thread, long call, const long args[6], bool is_at_start) {
  struct user_regs_struct it = thread->registers;
  memcpy(it.regs, args, sizeof thread->args);
  it.regs[CALL_REGISTER] = call;
  if (!is_at_start) it.pc = thread->process->syscall_instruction;
  write_registers(thread, it);
  set_number(thread, is_at_start ? (int)call : NO_CALL);
}

long read_result(const struct thread *thread) {
  struct user_regs_struct it = {0};
  read_registers(thread, &it);
  return (long)it.regs[0];
}

void set_interrupted(struct thread *thread, long result) {
  struct user_regs_struct it = thread->registers;
  it.regs[0] = result;
  write_registers(thread, it);
}

void set_result(struct thread *thread, long result) {
  set_interrupted(thread, result);
  set_number(thread, NO_CALL);
}

unsigned long program_counter(const struct thread *thread) { return thread->registers.pc; }

unsigned long stack_pointer(const struct thread *thread) { return thread->registers.sp; }

// The trap comes before the instruction.
void rewind_to_breakpoint(struct user_regs_struct *registers) { (void)registers; }

// A step makes each exclusive store fail, so its retries would look like a spin.
bool can_single_step(const struct thread *thread) {
  uint32_t code;
  if (!peek(thread, (long)thread->registers.pc, &code, sizeof code)) return false;
  bool is_exception = code >> 24 == SVC >> 24, is_exclusive = (code & 0x3f800000) == 0x08000000;
  return !is_exception && !is_exclusive;
}

// A signal's handler returns to two instructions in the kernel's vDSO. They follow its clock functions, which are
// larger than ours.
bool is_vdso_needed(size_t start, size_t end) {
  const uint32_t *code = (const uint32_t *)getauxval(AT_SYSINFO_EHDR);
  for (size_t at = MAX(start / INSTRUCTION_BYTES, 1) - 1; code && at < end / INSTRUCTION_BYTES; at++)
    if (code[at] == MOV_X8(SYS_rt_sigreturn)) return true;
  return false;
}

// None of these can be trapped. The ID registers would reveal the others, and can differ between cores.
long hidden_features(long type) {
  if (type == AT_HWCAP) return HWCAP_CPUID | HWCAP_PACA | HWCAP_PACG;
  return type == AT_HWCAP2 ? HAS_RANDOM_NUMBERS | HAS_TIMED_WAITS : 0;
}

// An exec undoes both. They fail before Linux 6.12 and 5.13.
void configure_processor(struct thread *thread) {
  perform_as(thread, SYS_prctl, (long[6]){PR_SET_TSC, PR_TSC_SIGSEGV});
  // The keys of pointer authentication are random, and would put random bits in the return addresses on stacks.
  perform_as(thread, SYS_prctl, (long[6]){SET_ENABLED_KEYS, ADDRESS_KEYS, 0});
}

void configure_own_processor(void) {}

enum instruction emulate_instruction(struct thread *thread) {
  struct user_regs_struct *it = &thread->registers;
  uint32_t code;
  if (!peek(thread, (long)it->pc, &code, sizeof code)) return NOT_TRAPPED;
  uint32_t target = code & ZERO_REGISTER, operation = code - target;
  bool is_counter = operation == MRS_CNTVCT || operation == MRS_CNTVCTSS;
  if (!is_counter && operation != MRS_CNTFRQ) return NOT_TRAPPED;
  if (target != ZERO_REGISTER) it->regs[target] = is_counter ? UPTIME : NS_PER_S;
  it->pc += INSTRUCTION_BYTES;
  it->pstate &= ~BRANCH_TYPE;
  write_registers(thread, *it);
  return is_counter ? READS_COUNTER : DESCRIBES_PROCESSOR;
}
#endif
