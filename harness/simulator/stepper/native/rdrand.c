// Makes rdrand and rdseed repeat on an x86-64 processor that cannot trap cpuid, where programs find and use them. The
// stepper replaces their first byte in memory with one that traps.
#include "stepper.h"

bool replaces_rdrand;

#ifdef __x86_64__
#include <elf.h>
#include <sys/mman.h>

enum { ESCAPE = 0x0f, RANDOM = 0xc7, FIRST_OPERAND = 0xf0, HALT = 0xf4, WORD_PREFIX = 0x66 };
#define MAX_MOVES 4
// More than an instruction and the moves after it can have.
#define LOOKAHEAD_BYTES 80

static bool is_rex(unsigned char byte) { return byte >> 4 == 4; }

// The size of a ModRM byte with its index and its displacement.
static int operand_bytes(const unsigned char *code) {
  int mode = code[0] >> 6, has_index = mode != 3 && (code[0] & 7) == 4;
  bool is_far = mode == 2 || (mode == 0 && (code[has_index] & 7) == 5);
  return 1 + has_index + (is_far ? 4 : mode == 1);
}

// The same three bytes can be a part of other instructions. Only after a real one does the code test the carry flag,
// which says whether there was a number.
static bool tests_carry(const unsigned char *code) {
  for (int moves = 0; moves <= MAX_MOVES; moves++) {
    code += *code == WORD_PREFIX;
    code += is_rex(*code);
    int opcode = *code++;
    if (opcode == ESCAPE) opcode = ESCAPE << 8 | *code++;
    switch (opcode) {
      case 0x72 ... 0x73:      // jc and jnc
      case 0x0f82 ... 0x0f83:  // their long forms
      case 0x0f92 ... 0x0f93:  // setc and setnc
      case 0x0f42 ... 0x0f43:  // cmovc and cmovnc
        return true;
      case 0x11:  // adc
      case 0x19:  // sbb
        return *code >> 6 == 3;
      case 0x83:  // both, with a constant
        return *code >> 4 == 0xd;
      case 0x89:  // mov
      case 0x8b:
      case 0x8d:    // lea
      case 0x0fb7:  // movzx
        code += operand_bytes(code);
        break;
      case 0xb8 ... 0xbf:  // mov of a constant
        code += sizeof(uint32_t);
        break;
      default:
        return false;
    }
  }
  return false;
}

static void replace_in_section(const struct thread *thread, const struct mapping *mapping, const unsigned char *file,
                               size_t start, size_t end) {
  start = MAX(start, mapping->offset);
  end = MIN(end, mapping->offset + mapping->end - mapping->start);
  for (const unsigned char *it; start + 1 < end && (it = memchr(file + start + 1, RANDOM, end - start - 1));) {
    start = it - file;
    if (it[-1] != ESCAPE || it[1] < FIRST_OPERAND || !tests_carry(it + 2)) continue;
    unsigned long address = mapping->start + start - 1 - mapping->offset, aligned = address & -sizeof(long), word = 0;
    TRACE(PTRACE_PEEKTEXT, thread, aligned, &word);
    ((unsigned char *)&word)[address - aligned] = HALT;
    TRACE(PTRACE_POKETEXT, thread, aligned, word);
  }
}

// An executable mapping can have constants too, so only the sections with code count.
void replace_rdrand(const struct thread *thread, long address) {
  static struct mapping mapping;
  if (!replaces_rdrand || !find_mapping(thread->id, address, &mapping) || mapping.is_shared) return;
  int file = open(mapping.path, O_RDONLY | O_CLOEXEC);
  if (file < 0) return;
  size_t size = lseek(file, 0, SEEK_END);
  const Elf64_Ehdr *header = mmap(NULL, size, PROT_READ, MAP_PRIVATE, file, 0);
  bool is_elf = header != MAP_FAILED && size > LOOKAHEAD_BYTES && memcmp(header, ELFMAG, SELFMAG) == 0;
  for (size_t at = 0; is_elf && at < header->e_shnum; at++) {
    Elf64_Shdr it;
    if (pread(file, &it, sizeof it, (off_t)(header->e_shoff + at * sizeof it)) == sizeof it &&
        it.sh_flags & SHF_EXECINSTR)
      replace_in_section(thread, &mapping, (const void *)header, it.sh_offset,
                         MIN(it.sh_offset + it.sh_size, size - LOOKAHEAD_BYTES));
  }
  if (header != MAP_FAILED) munmap((void *)header, size);
  close(file);
}

bool emulate_rdrand(struct thread *thread) {
  enum { CARRY = 1, STATUS_FLAGS = 0x8d5, REX_WIDE = 8, REX_HIGH = 1 };
  struct user_regs_struct *it = &thread->registers;
  unsigned char bytes[5], *code = bytes;
  if (!replaces_rdrand || !peek(thread, (long)it->rip, bytes, sizeof bytes)) return false;
  code += *code == WORD_PREFIX;
  int rex = is_rex(*code) ? *code++ : 0;
  if (code[0] != HALT || code[1] != RANDOM || code[2] < FIRST_OPERAND) return false;
  void *targets[] = {&it->rax, &it->rcx, &it->rdx, &it->rbx, &it->rsp, &it->rbp, &it->rsi, &it->rdi,
                     &it->r8,  &it->r9,  &it->r10, &it->r11, &it->r12, &it->r13, &it->r14, &it->r15};
  uint64_t value = 0;
  fill_random(&value, rex & REX_WIDE ? sizeof value : sizeof(uint32_t));
  memcpy(targets[(rex & REX_HIGH) << 3 | (code[2] & 7)], &value,
         bytes[0] == WORD_PREFIX ? sizeof(uint16_t) : sizeof value);
  it->eflags = (it->eflags & ~STATUS_FLAGS) | CARRY;
  it->rip += code + 3 - bytes;
  restore_registers(thread);
  return true;
}
#else
void replace_rdrand(const struct thread *thread, long address) { (void)thread, (void)address; }
#endif
