// Applies the table of calls: as a seccomp filter, and at each stop.
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/mman.h>

#include "stepper.h"

// Calls with these numbers are newer than Linux 5.10, so programs must expect that they are missing.
#define FIRST_RECENT_CALL 441
#define LAST_RECENT_CALL 511

struct rule {
  const char *name;
  long call;
  long (*handler)(struct thread *thread);
  long result;
  enum { IS_PASSED, IS_DECIDED, IS_ANSWERED, IS_REFUSED } class;
  enum problem problem;
};

#define PASSED(name) {#name, SYS_##name, .class = IS_PASSED},
#define DECIDED(name, function) {#name, SYS_##name, .class = IS_DECIDED, .handler = (function)},
#define ANSWERED(name, value) {#name, SYS_##name, .class = IS_ANSWERED, .result = (value)},
#define REFUSED(name, kind, error) {#name, SYS_##name, .class = IS_REFUSED, .result = (error), .problem = (kind)},
static const struct rule rules[] = {
#include "calls.def"
};

static uint64_t hash;
static struct bytes records;

static const struct rule *rule_of(long call) {
  static const struct rule *by_call[FIRST_RECENT_CALL];
  if (!by_call[SYS_read])
    for (size_t at = 0; at < COUNT(rules); at++) by_call[rules[at].call] = &rules[at];
  return call >= 0 && call < FIRST_RECENT_CALL ? by_call[call] : NULL;
}

const char *name_of_call(long call) {
  static char name[24];
  if (rule_of(call)) return rule_of(call)->name;
  snprintf(name, sizeof name, "number %d", (int)call);
  return name;
}

#define LOAD(field) ((struct sock_filter)BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field)))
#define UNLESS(value, skipped) ((struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ, value, 0, skipped))
#define RETURN(action) ((struct sock_filter)BPF_STMT(BPF_RET, action))

// The calls of these handlers stop only if some bits of an argument have a value.
static const struct {
  long (*handler)(struct thread *thread);
  uint32_t argument, bits, value;
} conditions[] = {
    {on_mmap, INDEX_OF(mmap.flags), MAP_SHARED | MAP_ANONYMOUS, MAP_SHARED},
    {on_mprotect, INDEX_OF(mmap.protection), PROT_WRITE, PROT_WRITE},
    {on_madvise, INDEX_OF(msync.flags), UINT32_MAX, MADV_REMOVE},
};

// Returns the end of the instructions, of which there are none for a call without a condition.
static struct sock_filter *add_condition(struct sock_filter *next, const struct rule *rule) {
  for (size_t at = 0; at < COUNT(conditions); at++) {
    if (conditions[at].handler != rule->handler) continue;
    *next++ = UNLESS(rule->call, 5);
    *next++ = LOAD(args[conditions[at].argument]);
    *next++ = (struct sock_filter)BPF_STMT(BPF_ALU | BPF_AND, conditions[at].bits);
    *next++ = UNLESS(conditions[at].value, 1);
    *next++ = RETURN(SECCOMP_RET_TRACE);
    *next++ = RETURN(SECCOMP_RET_ALLOW);
  }
  return next;
}

// Stops where a private mapping of a file is executable. Any other call goes on with its number loaded.
static struct sock_filter *add_code_condition(struct sock_filter *next) {
  *next++ = UNLESS(SYS_mmap, 6);
  *next++ = LOAD(args[INDEX_OF(mmap.flags)]);
  *next++ = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JSET, MAP_SHARED | MAP_ANONYMOUS, 3, 0);
  *next++ = LOAD(args[INDEX_OF(mmap.protection)]);
  *next++ = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JSET, PROT_EXEC, 0, 1);
  *next++ = RETURN(SECCOMP_RET_TRACE);
  *next++ = LOAD(nr);
  return next;
}

void install_filter(void) {
  struct sock_filter filter[2 * COUNT(rules) + 64], *next = filter;
  *next++ = LOAD(arch);
  *next++ = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ, audit_architecture, 1, 0);
  *next++ = RETURN(SECCOMP_RET_KILL_PROCESS);
  *next++ = LOAD(nr);
  for (const struct rule *rule = rules; rule < rules + COUNT(rules); rule++) {
    if (rule->handler == on_epoll_wait) {
      // Runtimes look at their epoll set all the time, and without a timeout that cannot block.
      *next++ = UNLESS(rule->call, 4);
      *next++ = LOAD(args[INDEX_OF(epoll_wait.timeout_ms)]);
      *next++ = UNLESS(0, 1);
      *next++ = RETURN(SECCOMP_RET_ALLOW);
      *next++ = RETURN(SECCOMP_RET_TRACE);
      continue;
    }
    if (rule->handler == on_mmap && (has_code_sites || replaces_rdrand)) next = add_code_condition(next);
    next = add_condition(next, rule);
    *next++ = UNLESS(rule->call, 1);
    *next++ = RETURN(rule->class == IS_PASSED ? SECCOMP_RET_ALLOW : SECCOMP_RET_TRACE);
  }
  *next++ = RETURN(SECCOMP_RET_TRACE);
  struct sock_fprog program = {next - filter, filter};
  // Without this flag, older kernels turn on slow mitigations of speculation.
  if (syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, &program) == 0) return;
  perror("Cannot install a seccomp filter");
  _exit(126);
}

static void hash_word(uint64_t word) {
  hash = (hash ^ word) * 0x9e3779b97f4a7c15;
  hash ^= hash >> 32;
}

void hash_bytes(const void *bytes, size_t size) {
  for (size_t at = 0; at < size; at += sizeof(uint64_t)) {
    uint64_t word = 0;
    if (size - at >= sizeof word) memcpy(&word, (const char *)bytes + at, sizeof word);
    else memcpy(&word, (const char *)bytes + at, size - at);
    hash_word(word);
  }
}

// Addresses are left out, because they depend on where libraries are installed.
static void record(const struct thread *thread, long result) {
  hash_word(NOW);
  hash_word((uint64_t)thread->id << 32 | (uint32_t)thread->call);
  hash_word(result);
  if (!configuration.records_calls) return;
  struct call_record it = {thread->id, (uint32_t)hash, ""};
  snprintf(it.name, sizeof it.name, "%s", name_of_call(thread->call));
  memcpy(append_bytes(&records, sizeof it), &it, sizeof it);
}

uint32_t finish_calls(void) {
  if (records.size > 0) report(CALLS, 0, records.data + records.start, records.size);
  consume_bytes(&records, records.size);
  return (uint32_t)hash;
}

static long result_of(struct thread *thread) {
  if (thread->attempt.disk.is_held) return block(thread, UNINTERRUPTIBLE);
  if (thread->attempt.next_step) return thread->attempt.next_step(thread);
  const struct rule *rule = rule_of(thread->call);
  if (rule && rule->class == IS_DECIDED) return rule->handler(thread);
  if (rule && rule->class == IS_ANSWERED) return rule->result;
  char what[64];
  snprintf(what, sizeof what, "the system call %s", name_of_call(thread->call));
  if (rule) return refuse(thread, rule->problem, (int)rule->result, what);
  bool is_recent = thread->call >= FIRST_RECENT_CALL && thread->call <= LAST_RECENT_CALL;
  return is_recent ? -ENOSYS : refuse(thread, UNSUPPORTED, ENOSYS, what);
}

bool decide(struct thread *thread) {
  CHECK(thread->state == CALLING && !thread->is_running);
  calling_thread = thread->id;
  long result = result_of(thread);
  calling_thread = 0;
  note_decided(thread, result == WAITS);
  if (result == PASS && thread->attempt.is_performed) result = perform(thread);
  if (thread->state == DEAD) return false;
  CHECK((result == WAITS) == (thread->state == BLOCKED));
  if (result == WAITS) {
    thread->attempt.is_retry = true;
    return false;
  }
  record(thread, result);
  if (result != PASS && result != SETTLED) set_result(thread, result);
  end_attempt(thread);
  if (thread->state != PARKED) set_state(thread, RESUMABLE);
  return result == PASS;
}
