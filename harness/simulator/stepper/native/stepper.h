// The stepper runs the programs of one node, one thread at a time, in virtual time. ../README.md has the design.
// This header has what all files share, in the order of their layers.
#pragma once
#include <errno.h>
#include <limits.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/user.h>
#include <unistd.h>

#include "arguments.h"
#include "clock-page.h"
#include "musl.h"
#include "protocol.h"

#define COUNT(array) (sizeof(array) / sizeof *(array))
#define MIN(a, b) ((a) < (b) ? (a) : (b))
#define MAX(a, b) ((a) > (b) ? (a) : (b))
#define NEVER INT64_MAX
#define NS_PER_MS 1000000L
#define NS_PER_US 1000L
#define NS_PER_TICK (10 * NS_PER_MS)
#define NOW (clock_page->monotonic_ns)
#define WALL_NOW (NOW + clock_page->wall_offset_ns)
// The monotonic clock of the programs. NOW itself goes on across a reboot.
#define UPTIME (NOW + clock_page->uptime_offset_ns)
#define NO_CALL (-1)
#define PAGE_BYTES 4096L
#define USER_ID 1000
#define SIGNAL_BIT(signal) (1UL << ((signal) - 1))
// NOLINTBEGIN(bugprone-macro-parentheses): the argument is the name of a new variable.
#define EACH_THREAD(it) for (struct thread *it = threads; it; it = it->next)
#define EACH_PROCESS(it) for (struct process *it = processes; it; it = it->next)
// NOLINTEND(bugprone-macro-parentheses)

// The handler of a call returns the call's result, or one of these.
#define PASS LONG_MIN           // The kernel makes the call unchanged. It must not block.
#define WAITS (LONG_MIN + 1)    // The thread is blocked. The handler is called again when that may have changed.
#define SETTLED (LONG_MIN + 2)  // The handler has set the registers itself.

// A queue of bytes.
struct bytes {
  char *data;
  size_t start, size, capacity;
};

struct process {
  struct process *next;
  pid_t id;
  int pidfd;
  int thread_count;
  bool is_dead, is_stopped;
  // Whether no wait has reported the last stop or its end, and whether SIGCHLD has SA_NOCLDSTOP.
  bool has_unreported_change, ignores_stops;
  int64_t start_uptime_ns;
  struct rlimit limits[RLIM_NLIMITS];
  // Set while the process borrows the memory of a thread that called vfork.
  struct thread *lender;
  long syscall_instruction;
  int64_t cpu_ns;
  // The descriptors that calls have used, by their number.
  struct descriptor **descriptors;
  int descriptor_count;
  // The `struct sigaction` of SIGSEGV and of SIGTRAP, in the kernel's layout.
  long trap_actions[2][4];
  // See sites.h.
  struct region *regions;
  int region_count, region_capacity;
  struct parked *parked;
};

enum thread_state {
  RESUMABLE,
  CALLING,  // The stepper has yet to decide the call, or must look at it again.
  BLOCKED,
  PARKED,  // Only another thread's exit or exec lets it go on.
  DEAD,
};

struct thread;

struct watch {
  struct descriptor *descriptor;
  short events;
};

// What the handler of a signal does to a blocked call.
enum interruption { UNINTERRUPTIBLE, RESTARTS, FAILS };

// What a thread keeps from the start of a call to its result.
struct attempt {
  bool is_retry, is_woken, has_mask, was_stalled;
  // The registers are those of a call that the kernel has finished.
  bool is_performed;
  // That call had the first argument of the thread's own.
  bool is_restartable;
  int64_t deadline;
  bool is_wall_deadline;
  enum interruption interruption;
  // Any object, for `wake_waiters`.
  const void *awaited;
  // The signal mask of a call such as ppoll.
  uint64_t mask;
  // What a read or a write has transferred so far. A batch counts its datagrams here.
  size_t done_bytes;
  // The end that a sleep has asked for. Its deadline can be later.
  int64_t sleep_end_ns;
  // When a batch of datagrams has taken long enough.
  int64_t batch_end_ns;
  // The reader's descriptor, while the open of a named pipe waits for a writer.
  bool has_pipe;
  int pipe;
  // The file of the first argument. As in Linux, a close by another thread does not affect the call.
  struct descriptor *held;
  struct {
    long address;
    uint32_t value, bits;
    uint64_t order;
    bool is_shared;
  } futex;
  // How many requests io_submit has accepted so far.
  long submitted;
  // Replaces the call's handler from now on.
  long (*next_step)(struct thread *thread);
  struct {
    // A held thread waits for the controller's answer.
    bool is_announced, is_held, holds_after, can_tear, is_torn;
    int error;
    long result;
    struct disk_event synced;
  } disk;
};

struct thread {
  struct thread *next;
  pid_t id;
  struct process *process;
  // Only `set_state` changes this.
  enum thread_state state;
  // Between a request that resumes the thread and its next stop.
  bool is_running;
  struct user_regs_struct registers;
  // The call in its modern form, such as openat for open.
  long call;
  union arguments args;
  struct attempt attempt;
  struct watch *watches;
  int watch_count, watch_capacity;
  bool may_have_signal, goes_first;
  int yields, short_sleeps, spins, busy_calls;
  int64_t blocked_at_ns, stalled_until_ns, next_write_stall_ns;
  int64_t cpu_ns;
  bool has_used_sockets;
  struct bytes agent_answer;
  // The word that the kernel clears when the thread exits.
  long exit_word;
  // What the watchdog has seen since the thread last did more than read a clock or yield.
  struct clock_loop {
    bool is_watched;
    int64_t first_ns, first_cpu_ms;
  } clock_loop;
};

// main.c
extern struct configuration configuration;
extern volatile struct clock_page *clock_page;

// support.c
_Noreturn void die(const char *format, ...) __attribute__((format(printf, 1, 2)));
// Dies with `what` and errno if the result is negative.
long must(long result, const char *what);
// For a bug of the stepper. The run ends with an error, and without a verdict.
_Noreturn void fail_check(const char *format, ...) __attribute__((format(printf, 1, 2)));
#define CHECK(condition) ((condition) ? (void)0 : fail_check("%s, in %s", #condition, __func__))
bool starts_with(const char *text, const char *start);
// Returns zeroed memory.
void *allocate(size_t size);
// Makes room for `count` items. New ones are zeroed.
void *grow(void *items, int *capacity, int count, size_t item_size);
// Returns the start of a file as a string, which is empty if the file cannot be read. Valid until the next call.
const char *read_text(const char *format, ...) __attribute__((format(printf, 1, 2)));

char *append_bytes(struct bytes *queue, size_t size);
void consume_bytes(struct bytes *queue, size_t size);

// policy.c
struct policy {
#define POLICY(name) int64_t name;
#include "policy.def"
#undef POLICY
};
extern struct policy policy;
void set_policy(const char *text, size_t count);
// Each purpose has its own random stream, so that one more draw for it leaves the others as they were. Add new ones
// last.
enum purpose {
  FOR_PROGRAMS,
  FOR_SCHEDULING,
  FOR_PREEMPTIONS,
  FOR_STALLS,
  FOR_CLOCK_READS,
  FOR_SLEEPS,
  FOR_YIELDS,
  FOR_SYNCS,
  FOR_PORTS,
  FOR_BOOTS,
  FOR_AIO,
  FOR_TEARS,
  PURPOSE_COUNT,
};
void seed_streams(uint64_t seed);
int64_t random_below(enum purpose purpose, int64_t bound);
bool one_in(enum purpose purpose, int64_t odds);
// The bytes that a program asks for.
void fill_random(void *bytes, size_t size);

// memory.c: the memory of a thread. The functions return false for a bad address.
bool peek(const struct thread *thread, long address, void *to, size_t size);
bool poke(const struct thread *thread, long address, const void *from, size_t size);
bool peek_string(const struct thread *thread, long address, char *to, size_t size);
// Returns 0 or -EFAULT.
long give(const struct thread *thread, long address, const void *from, size_t size);
// Copies bytes to the shared page, and returns the address at which threads see them.
long in_scratch(const void *from, size_t size);

// The buffers of a call that reads or writes.
struct buffers {
  struct iovec parts[IOV_MAX];
  int count;
  size_t size;
};
bool gather(const struct thread *thread, const struct buffers *buffers, size_t offset, void *to, size_t size);
bool scatter(const struct thread *thread, const struct buffers *buffers, size_t offset, const void *from, size_t size);

// One line of /proc/PID/maps.
struct mapping {
  unsigned long start, end, offset, inode;
  dev_t device;
  bool is_shared;
  char path[PATH_MAX];
  // Where the mappings of the same file start.
  unsigned long base;
};
bool find_mapping(pid_t thread, unsigned long address, struct mapping *found);

// x86-64.c or arm64.c
extern const uint32_t audit_architecture;
extern const long syscall_code;
// Which argument of clone is the new thread's `exit_word`.
extern const int exit_word_argument;
void read_registers(const struct thread *thread, struct user_regs_struct *registers);
// Undoes a call that the stepper has made in a thread that was not in a call.
void restore_registers(const struct thread *thread);
// Sets `call` and `args` from the registers.
void read_call(struct thread *thread);
// Makes the thread start another call, from the start of its own or else from the process's `syscall_instruction`.
void set_call(const struct thread *thread, long call, const long args[6], bool is_at_start);
long read_result(const struct thread *thread);
// Restores the thread's registers. If the call has not been made, the kernel skips it.
void set_result(struct thread *thread, long result);
// The same for a result with which the kernel restarts the call or lets it fail, after a signal's handler.
void set_interrupted(struct thread *thread, long result);
unsigned long program_counter(const struct thread *thread);
unsigned long stack_pointer(const struct thread *thread);
#ifdef __aarch64__
#define BREAKPOINT "\x00\x00\x20\xd4"
#define BREAKPOINT_SIGNAL_CODE TRAP_BRKPT
#else
#define BREAKPOINT "\xcc"
#define BREAKPOINT_SIGNAL_CODE SI_KERNEL
#endif
#define BREAKPOINT_BYTES ((long)sizeof BREAKPOINT - 1)
void rewind_to_breakpoint(struct user_regs_struct *registers);
// Whether the next instruction behaves the same in a single step.
bool can_single_step(const struct thread *thread);
// Whether the kernel itself relies on any of these bytes of its vDSO.
bool is_vdso_needed(size_t start, size_t end);
// The bits to clear in an entry of the auxiliary vector.
long hidden_features(long type);
// Call this after each exec.
void configure_processor(struct thread *thread);
void configure_own_processor(void);
// After a SIGSEGV: emulates the instruction, if it is one that we trap.
enum instruction { NOT_TRAPPED, READS_COUNTER, READS_RANDOM, DESCRIBES_PROCESSOR };
enum instruction emulate_instruction(struct thread *thread);

// rdrand.c
extern bool replaces_rdrand;
// Call this for each new mapping of code.
void replace_rdrand(const struct thread *thread, long address);
bool emulate_rdrand(struct thread *thread);

// threads.c
extern struct thread *threads;
extern struct process *processes;
struct process *add_process(pid_t id);
struct thread *add_thread(struct process *process, pid_t id);
struct thread *find_thread(pid_t id);
int count_threads(void);
// Checks that the change is possible.
void set_state(struct thread *thread, enum thread_state state);
void on_thread_reaped(struct thread *thread, int status);
// Waits for the end of the processes that have got SIGKILL, which the kernel acts on at once.
void reap_killed(void);
void kill_everything(void);
// Frees the dead. Call it only between two threads' runs.
void forget_dead(void);

// tracing.c
extern uint32_t stop_count;
// Makes a request of ptrace about a stopped thread. Returns false if the thread has been killed. Any other error is a
// bug.
#define TRACE(request, thread, address, data) trace(#request, request, thread, (long)(address), (long)(data))
bool trace(const char *name, int request, const struct thread *thread, long address, long data);
// `request` is PTRACE_CONT, PTRACE_SYSCALL or PTRACE_SINGLESTEP.
void let_run(struct thread *thread, int request, int signal);
void request_stop(const struct thread *thread);
// These take the status of a stop. The event is a PTRACE_EVENT, or 0.
int event_of(int status);
bool is_signal_stop(int status, int signal);
void load_registers(struct thread *thread);
// Runs the thread up to its next call that the stepper decides.
void resume(struct thread *thread);
// The same for a thread that is already running.
void await_call(struct thread *thread);
// Lets the kernel make a call in the thread, and returns its result. The call must not block.
long perform_as(struct thread *thread, long call, const long args[6]);
long perform(struct thread *thread);
// Like `perform`, with one argument changed.
#define PERFORM_WITH(thread, argument, value) perform_with(thread, INDEX_OF(argument), value)
long perform_with(struct thread *thread, size_t index, long value);
uint64_t signal_mask(const struct thread *thread);
void set_signal_mask(const struct thread *thread, uint64_t mask);
// Call this after a SIGSEGV or a SIGTRAP that the stepper has caused.
void undo_forced_signal(struct thread *thread, int signal);
enum { DIED = -1, MAY_SPIN = -2, PREEMPTED = -3, GOES_ON = -4 };
// Returns the status of the thread's next stop, or DIED. After MAY_SPIN, the thread is still running.
int await_stop(struct thread *thread, bool notices_spins);

// launch.c
extern pid_t first_process;
void load_vdso(const char *image, size_t size);
void share_clock(void);
extern uint16_t boot_id[8];
void boot(const struct boot *settings);
void launch(const struct frame *frame);
void prepare_image(struct thread *thread);

// limits.c
void set_first_limits(struct process *process);
void print_limits(FILE *file, const struct thread *thread);

// sandbox.c
// Returns in a new process, which is the first of new namespaces.
void enter_namespaces(void);
void configure_host(void);
void set_next_process_id(pid_t id);
void build_root(const struct frame *frame);
// Whether the device is one of the node's writable file systems.
bool is_own_device(dev_t device);

// scheduler.c
// Runs until all threads wait for a time after the turn. Returns when the node needs its next one.
int64_t run_turn(const struct turn *turn);
// Sets the deadline at the first attempt of a call.
void set_deadline(struct thread *thread, int64_t monotonic_ns);
void set_timeout(struct thread *thread, int64_t ns);
bool has_expired(const struct thread *thread);
// Blocks the thread until its deadline, a watched file, `awaited` or a signal wakes it. Return this from the handler.
long block(struct thread *thread, enum interruption interruption);
void watch(struct thread *thread, struct descriptor *descriptor, short events);
bool is_ready(const struct descriptor *descriptor, short events);
void wake(struct thread *thread);
void run_first(struct thread *thread);
void wake_waiters(const void *awaited);
void end_attempt(struct thread *thread);
// Call this when a real file may have become ready.
void note_file_change(void);
// Awaited by calls that can only be tried again, such as for a lock, whenever something has been released.
extern const char any_release;

// stalls.c
void set_stalling(const struct turn *turn);
// Sets how often the next thread can read the clock before it stops.
void allow_clock_reads(void);
// Returns whether the thread, which could go on, has been stalled.
bool try_stall(struct thread *thread);
void note_wait(struct thread *thread, int64_t ns);

// site-planting.c
// Call this with an address in the code that an exec or an mmap has mapped.
void note_code(struct thread *thread, unsigned long address, bool is_library);
void inherit_code(struct process *child, const struct process *parent);
void arm_sites(const struct frame *frame);

// site-traps.c
extern bool has_code_sites;
// After a SIGTRAP: whether it comes from a breakpoint, and not from a single step.
bool is_at_breakpoint(const struct thread *thread);
// Returns GOES_ON, PREEMPTED, DIED, or the status of a stop that has yet to be handled.
int on_trap(struct thread *thread, int status);

// goroutines.c
void note_goroutine_socket(const struct thread *thread);
void forget_goroutines(struct process *process);

// agent.c
void create_agent_file(void);
bool is_agent_file(const struct stat *status);
long ask_for_agent(struct thread *thread, const struct buffers *buffers);
long read_agent_answer(struct thread *thread, const struct buffers *buffers);

// spins.c
bool may_preempt(const struct thread *thread);
// Stops the running thread. Returns PREEMPTED, DIED, or the status of a stop that has yet to be handled.
int preempt_if_spinning(struct thread *thread);

// calls.c
void install_filter(void);
// Returns whether the kernel will make the call when the thread resumes.
bool decide(struct thread *thread);
const char *name_of_call(long call);
// Adds what a program has sent or written to the hash of the run.
void hash_bytes(const void *bytes, size_t size);
// Reports the calls of this turn if they are recorded, and returns the hash of all calls.
uint32_t finish_calls(void);

// watchdog.c
void start_watchdog(void);
// Waits until a thread may have stopped, or until the next tick. Returns whether it is time to look for a spin.
bool watch_over(struct thread *thread);

// problems.c
// Reports a call once, and returns `-error`.
long refuse(struct thread *thread, enum problem problem, int error, const char *what);
// Reports the problem, and kills all programs.
void give_up(struct thread *thread, enum problem problem, const char *what);
void give_up_at(struct thread *thread, enum problem problem, const char *what, unsigned long address);

// break-points.c
// The thread whose call is being decided, or 0.
extern pid_t calling_thread;
void set_break_point(uint32_t report_number);
void report_threads(void);
// Call this before each report. At the break point, it does not return.
void count_report(void);

// descriptors.c
enum file_kind {
  NEVER_BLOCKS,
  DISK_FILE,  // A regular file that the node can change.
  CAN_BLOCK,  // A pipe, a Unix socket, an eventfd or the like.
  RANDOM_DEVICE,
  OUTPUT_STREAM,
  AGENT_CHANNEL,
  PROXY,
};
struct descriptor {
  // The stepper's own descriptor of the same open file.
  int file;
  int references;
  enum file_kind kind;
  mode_t mode;
  dev_t device;
  ino_t inode;
  enum stream stream;
  bool is_log, was_written, has_sync_error;
  struct proxy *proxy;
  bool is_netlink;
  // Each is valid while its version is the current one.
  int flags;
  char *path;
  uint64_t flags_version, path_version;
};
// Null if the number is not open.
struct descriptor *descriptor_of(struct process *process, long number);
// The descriptor in the call's first argument.
struct descriptor *held_descriptor(struct thread *thread);
void release_descriptor(struct descriptor *descriptor);
// Call this before the kernel closes descriptors, because the stepper's copies would keep their files open.
void forget_descriptors(struct process *process, unsigned long first, unsigned long last);
// The result of F_GETFL.
int flags_of(const struct descriptor *descriptor);
// Call this before the flags of any file change.
void forget_flags(void);
bool is_nonblocking(const struct descriptor *descriptor);

// proxies.c
// A file that the stepper emulates. The program holds a Unix socket, whose readiness the stepper sets from the other
// end, so that poll and epoll work unchanged.
struct proxy {
  struct proxy *next;
  const struct proxy_type *type;
  void *object;
  ino_t inode;
  int own_end;  // -1 once either side has closed.
  int references;
  bool is_readable, is_writable, has_ended;
};
struct proxy_type {
  long (*read)(struct thread *thread, struct descriptor *descriptor, const struct buffers *buffers, int flags);
  // The object must be freed.
  void (*on_closed)(void *object);
};
// Gives the thread a new descriptor, and returns its number or an error. Flags are SOCK_CLOEXEC and SOCK_NONBLOCK.
long open_proxy(struct thread *thread, long flags, const struct proxy_type *type, void *object, struct proxy **opened);
struct proxy *find_proxy(ino_t inode);
// Null if the descriptor is something else.
void *object_of(const struct descriptor *descriptor, const struct proxy_type *type);
// Each call is a new edge for epoll.
void raise_readable(struct proxy *proxy);
void clear_readable(const struct descriptor *descriptor);
void raise_writable(struct proxy *proxy);
void clear_writable(const struct descriptor *descriptor);
void raise_end_of_stream(struct proxy *proxy);
// These two are final.
void raise_hangup(struct proxy *proxy);
void raise_error(struct proxy *proxy);
// Puts a new proxy with another object at the descriptor of the call's first argument. Returns 0 or an error.
long replace_proxy(struct thread *thread, void *object, struct proxy **opened);
void release_proxy(struct proxy *proxy);
void note_close(void);
// Tells the objects whose last descriptor has been closed.
void collect_closed_proxies(void);

// streams.c
// Creates the node's stdin, stdout and stderr for a new start.
void open_streams(int files[3]);
bool is_output(const struct stat *status, enum stream *stream);
void follow_log(const char *path);
bool is_log(int file);
void add_input(const char *bytes, size_t size);
void flush_input(void);

// transfers.c
// Where the bytes of a write come from: a thread's buffers, or else a file.
struct source {
  const struct buffers *buffers;
  int file;
  off_t offset;
  size_t size;
};
struct socket_name name_in(const struct msghdr *header);
// Reads the buffers of a vector. Returns 0 or an error.
long describe_vector(const struct thread *thread, long address, unsigned long count, struct buffers *buffers);
// Reports some bytes of the source, and adds them to the hash. Returns false for a bad address.
bool report_bytes(struct thread *thread, enum report type, uint32_t id, const struct source *source, size_t offset,
                  size_t size);

// netlink.c
bool is_route_socket(int file);
// Returns PASS for any other kind of socket.
long bind_netlink(struct thread *thread);
long write_netlink(struct thread *thread, int file, const struct buffers *buffers);
long read_netlink(struct thread *thread, int file, const struct buffers *buffers, int flags);
// These add to the answer to the current request.
void add_message(int type, const void *body, size_t size);
void add_attribute(int type, const void *value, size_t size);

// interfaces.c
struct nlmsghdr;
// Answers a request of netlink. Returns 0 or an error.
int describe_network(const struct nlmsghdr *request);
// Returns PASS for an ioctl that is not about an interface.
long control_interface(struct thread *thread);

// inodes.c
struct inode {
  dev_t device;
  ino_t real, virtual;
  bool has_times, was_mapped;
  // As with the mount option noatime, a read changes none of these.
  struct timespec created, accessed, modified, changed;
  struct attribute *attributes;
};
// Null if no program has met the file.
struct inode *find_inode(dev_t device, ino_t real);
struct inode *inode_of(dev_t device, ino_t real);
dev_t virtual_device(dev_t device);
void note_modified(dev_t device, ino_t inode);
ino_t virtual_inode(dev_t device, ino_t inode);
// Replaces everything that differs between two runs or two copies of a project.
const struct inode *normalize_status(struct stat *status, bool is_installed);

// files.c
// Writes a path at which the stepper finds what the thread means. Returns false for a bad address.
bool resolve_path(const struct thread *thread, struct path_at file, char path[PATH_MAX]);
// Lets the thread call fstatat. Returns 0 or an error.
long real_status(struct thread *thread, struct path_at file, long flags, struct stat *status);

// folders.c
// Whether Faultline writes its runs to this folder.
bool is_results_folder(const char *path);

// proc.c
// If the path leads to a file in /proc that differs between runs, writes the path of its substitute.
bool substitute_proc_path(const struct thread *thread, int folder, const char *given, char substitute[PATH_MAX]);

// proc-files.c
// Adds the part of a file that changes, if it has one. The files of `subject` have names such as `self/stat`.
void print_proc_file(FILE *file, const char *name, const struct thread *subject);

// holes.c
long count_empty_pages(const char *folder);
// Returns whether the thread has only read a hole, and can go on without its SIGBUS.
bool excuse_bus_error(struct thread *thread);

// disk.c
// `buffers` is null for a copy between files. `offset` is -1 for the position of the file.
long write_to_disk(struct thread *thread, struct descriptor *descriptor, const struct buffers *buffers, off_t offset);
long open_to_change(struct thread *thread, const char *path, const struct stat *existing);
// Returns 0 if a read may go on, and otherwise what the handler must return.
long check_read(struct thread *thread, const struct descriptor *from, const struct buffers *buffers, off_t offset);

// direct.c
// F_GETFL and F_SETFL
long control_flags(struct thread *thread);

// aio.c and aio-requests.c
// Returns when the next step of a request is due.
int64_t advance_aio(void);
// Call this after an exit or an exec.
void drop_aio(const struct process *process);

// disk-reports.c
void follow_disk(const char *path);
// Updates the size of the data folder. Returns whether it has room.
bool fit_disk(bool is_urgent);
void lend_page(void);
void on_disk_frame(const struct frame *frame);

// mappings.c
// Call this when the node has ended.
void release_mapped(void);

// clocks.c
// The functions return 0 or an error.
long peek_timespec(const struct thread *thread, long address, int64_t *ns);
long give_timespec(const struct thread *thread, long address, int64_t ns);
int64_t ns_of(int64_t seconds, int64_t ns);
bool is_wall_clock(long clock);
bool is_cpu_clock(long clock);
// Call this after each attempt of a call. It affects how long later sleeps and yields take.
void note_decided(struct thread *thread, bool blocks);
// For a read of a clock that stops the thread.
void charge_clock_read(struct thread *thread);
// Call this before a thread runs. A node is starting until its first input.
void earn_loop_time(void);
void set_starting(bool is_now_starting);
// Sets the deadline of a call to a time on one of the clocks.
void set_clock_deadline(struct thread *thread, bool is_wall, int64_t ns);

// timers.c
// Returns when the next timer is due.
int64_t fire_timers(void);
void shift_wall_timers(int64_t ns);
void drop_timers(const struct process *process, bool is_exec);

// futexes.c
// Wakes the threads whose word the kernel has changed at the exit of a thread.
void wake_changed_futexes(void);

// signals.c
// Call this after a signal may have been sent to any process.
void note_signals(void);
void note_thread_signal(pid_t id);
void send_signal(pid_t process, int signal);
// Whether a signal would end a wait of the thread.
bool is_signaled(struct thread *thread);
// Ends the call because of that signal.
long interrupt(struct thread *thread, enum interruption interruption);
// Takes the signal mask for the time of the call. Returns false for a bad address.
bool use_mask(struct thread *thread, long address);
uint64_t pending_signals(pid_t thread);

// stops.c
void set_stopped(struct process *process, bool is_stopped);
bool fails_after_stop(const struct thread *thread);
// Ends and reports the calls that a SIGSTOP for all processes would end.
void pause_node(void);
// Returns the wait status of a child that has stopped or continued, or 0.
int take_stop(const struct thread *thread, int options, siginfo_t *info);

// signal-files.c
void update_signal_files(void);

// children.c
void on_cloned(struct thread *parent, pid_t id);

// tcp.c
void on_network_frame(const struct frame *frame);
extern const struct proxy_type tcp_type;
long send_tcp(struct thread *thread, struct descriptor *descriptor, const struct source *source, int flags);

// udp.c
void on_datagram_frame(const struct frame *frame);
extern const struct proxy_type udp_type;
// The addresses in the header are the program's. A receive sets its sizes and flags.
long send_udp(struct thread *thread, const struct buffers *buffers, const struct msghdr *header, int flags);
long receive_udp(struct thread *thread, const struct buffers *buffers, struct msghdr *header, int flags);
long transfer_udp_batch(struct thread *thread);

// addresses.c
// Call this when the machine starts again.
void forget_time_waits(void);

// kernel-sockets.c
// Returns 0 if the thread may send to this name, and otherwise an error.
long check_destination(struct thread *thread, struct socket_name name);
long connect_real(struct thread *thread);
long accept_real(struct thread *thread);
// Sets the call's timeout from SO_RCVTIMEO or SO_SNDTIMEO of a real socket.
void use_socket_timeout(struct thread *thread, const struct descriptor *descriptor, int option);

// The handlers of calls. calls.def says which call has which.
#define PASSED(name)
#define REFUSED(name, problem, error)
#define ANSWERED(name, result)
#define DECIDED(name, handler) long handler(struct thread *thread);
#include "calls.def"
#undef PASSED
#undef REFUSED
#undef ANSWERED
#undef DECIDED
