// Starts the node's first process, and prepares each program before its first instruction.
#include <elf.h>
#include <fcntl.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/personality.h>
#include <sys/prctl.h>

#include "stepper.h"

#define CLOCK_FILE "/run/faultline/clock"
// The kernel's vDSO has at least one page. Its last word becomes the instruction with which we make calls.
#define VDSO_BYTES (PAGE_BYTES - sizeof(long))

pid_t first_process;
uint16_t boot_id[8];
static pid_t last_launched;
static long vdso[VDSO_BYTES / sizeof(long)];
static size_t vdso_words;

void load_vdso(const char *image, size_t size) {
  Elf64_Ehdr header;
  Elf64_Phdr segment;
  memcpy(&header, image, sizeof header);
  memcpy(&segment, image + header.e_phoff, sizeof segment);
  if (segment.p_filesz > MIN(size, sizeof vdso)) die("the vDSO has more than %zu bytes", sizeof vdso);
  // The sections' headers are not copied.
  header.e_shoff = header.e_shnum = header.e_shstrndx = 0;
  memcpy(vdso, image, segment.p_filesz);
  memcpy(vdso, &header, sizeof header);
  vdso_words = (segment.p_filesz + sizeof(long) - 1) / sizeof(long);
  if (is_vdso_needed(0, vdso_words * sizeof(long)) || is_vdso_needed(VDSO_BYTES, PAGE_BYTES))
    die("found no room for its clock in the vDSO of this kernel");
}

void share_clock(void) {
  // Only arm64 has such kernels. The simulated disk would lose a part of what an msync covers.
  if (getpagesize() != PAGE_BYTES) die("needs a kernel with pages of 4 KB, not %d KB", getpagesize() / 1024);
  // The kernel puts the main stack near the highest address.
  if (getauxval(AT_RANDOM) < CLOCK_PAGE_ADDRESS / 2) die("needs a kernel with addresses of at least 48 bits");
  int file = (int)must(open(CLOCK_FILE, O_RDWR | O_CREAT | O_CLOEXEC, 0600), "create " CLOCK_FILE);
  must(ftruncate(file, CLOCK_PAGE_BYTES), "size the clock's file");
  void *page = mmap(NULL, CLOCK_PAGE_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  must(page == MAP_FAILED ? -1 : 0, "map the clock's file");
  clock_page = page;
  clock_page->read_ns = policy.clock_read_ns;
  clock_page->loop.free_step_ns = policy.free_loop_step_ns;
  close(file);
}

void boot(const struct boot *settings) {
  forget_time_waits();
  clock_page->uptime_offset_ns = settings->uptime_ns - settings->monotonic_ns;
  for (size_t at = 0; at < COUNT(boot_id); at++) boot_id[at] = random_below(FOR_BOOTS, UINT16_MAX + 1);
  if (settings->repeats_process_ids && last_launched) set_next_process_id(last_launched);
}

static _Noreturn void run_child(const char *folder, char **arguments, char **variables, const int streams[3], int go) {
  char byte;
  for (int at = 0; at < 3; at++) dup2(streams[at], at);
  if (read(go, &byte, 1) != 1) _exit(126);
  syscall(SYS_close_range, 3, UINT_MAX, 0);
  for (int number = 1; number < NSIG; number++) signal(number, SIG_DFL);
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, NULL);
  setsid();
  umask(022);
  personality(ADDR_NO_RANDOMIZE);
  prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  environ = variables;
  int result = chdir(folder);
  // Only x86-64 keeps this across an exec.
  prctl(PR_SET_TSC, PR_TSC_SIGSEGV);
  install_filter();
  // The user is not root in the namespace, so the exec drops all capabilities.
  if (result == 0) execvp(arguments[0], arguments);
  char message[PATH_MAX];
  snprintf(message, sizeof message, "Cannot run %s: %s\n", arguments[0], strerror(errno));
  _exit(write(STDERR_FILENO, message, strlen(message)) < 0 ? 126 : 127);
}

void launch(const struct frame *frame) {
  // Each string has at least one byte, and both lists end with a null pointer.
  char **words = allocate((frame->size + 2) * sizeof *words);
  size_t count = 0;
  for (char *at = frame->data + strlen(frame->data) + 1; at < frame->data + frame->size; at += strlen(at) + 1) {
    words[count++] = at;
    if (count == frame->id) count++;
  }
  int streams[3], go[2];
  open_streams(streams);
  create_agent_file();
  must(pipe2(go, O_CLOEXEC), "create a pipe");
  pid_t id = (pid_t)must(fork(), "start a process");
  if (id == 0) run_child(frame->data, words, words + frame->id + 1, streams, go[0]);
  long options = PTRACE_O_TRACESECCOMP | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK |
                 PTRACE_O_TRACEEXEC | PTRACE_O_TRACESYSGOOD | PTRACE_O_EXITKILL;
  must(ptrace(PTRACE_SEIZE, id, 0, options), "trace a process with ptrace");
  struct thread *thread = add_thread(add_process(id), id);
  set_first_limits(thread->process);
  must(write(go[1], "", 1), "release a process");
  for (int at = 0; at < 3; at++) close(streams[at]);
  close(go[0]);
  close(go[1]);
  free(words);
  first_process = last_launched = id;
  thread->is_running = true;
  await_call(thread);
}

// Seeds the bytes of AT_RANDOM, hides features of the processor, and returns the address of the vDSO.
static long visit_auxiliary_vector(struct thread *thread) {
  long vdso_address = 0, at = (long)(stack_pointer(thread) + sizeof(long)), entry[2];
  for (int ended_lists = 0; ended_lists < 2 && peek(thread, at, entry, sizeof(long)); at += sizeof(long))
    ended_lists += entry[0] == 0;
  for (; peek(thread, at, entry, sizeof entry) && entry[0] != AT_NULL; at += sizeof entry) {
    if (entry[0] == AT_SYSINFO_EHDR) vdso_address = entry[1];
    if (entry[0] == AT_ENTRY) {
      replace_rdrand(thread, entry[1]);
      note_code(thread, entry[1], false);
    }
    long shown = entry[1] & ~hidden_features(entry[0]);
    if (shown != entry[1]) poke(thread, at + (long)sizeof(long), &shown, sizeof shown);
    if (entry[0] != AT_RANDOM) continue;
    char bytes[16];
    fill_random(bytes, sizeof bytes);
    poke(thread, entry[1], bytes, sizeof bytes);
  }
  return vdso_address;
}

// Overwriting the kernel's vDSO also covers the runtimes that find it through /proc/self/auxv.
static bool replace_vdso(struct thread *thread, long address) {
  thread->process->syscall_instruction = address + (long)VDSO_BYTES;
  if (address == 0 || ptrace(PTRACE_POKETEXT, thread->id, thread->process->syscall_instruction, syscall_code) < 0)
    return false;
  for (size_t at = 0; at < vdso_words; at++) TRACE(PTRACE_POKETEXT, thread, address + at * sizeof(long), vdso[at]);
  return true;
}

// A new stack has room for the path.
static bool map_clock(struct thread *thread) {
  long path = (long)stack_pointer(thread) - 256;
  poke(thread, path, CLOCK_FILE, sizeof CLOCK_FILE);
  long file = perform_as(thread, SYS_openat, (long[6]){AT_FDCWD, path, O_RDWR});
  long mapping[] = {CLOCK_PAGE_ADDRESS, CLOCK_PAGE_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_FIXED, file, 0};
  long address = perform_as(thread, SYS_mmap, mapping);
  perform_as(thread, SYS_close, (long[6]){file});
  return address == CLOCK_PAGE_ADDRESS;
}

void prepare_image(struct thread *thread) {
  load_registers(thread);
  thread->attempt.is_performed = true;
  if (!replace_vdso(thread, visit_auxiliary_vector(thread)) || !map_clock(thread)) {
    if (thread->state != DEAD) give_up(thread, BLOCKS, "cannot get the virtual clock, which needs a 64-bit program");
    return;
  }
  configure_processor(thread);
  set_result(thread, 0);
  thread->attempt.is_performed = false;
}
