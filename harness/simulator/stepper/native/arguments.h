// Names the arguments of system calls. Each field lies in its own register, and has the width that the kernel reads.
// A `long` is a size, an offset, or an address in the program.
#pragma once

_Static_assert(__BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__, "an int must be the lower half of its register");
typedef int int_word __attribute__((aligned(sizeof(long))));
typedef unsigned unsigned_word __attribute__((aligned(sizeof(long))));

// clang-format off
struct path_at { int_word folder; long path; };
// Where a call returns a name, `size` is the address of the size.
struct socket_name { long address, size; };
struct sleep_times { long wanted, left; };
struct timer_settings { long wanted, old; };

union arguments {
  long all[6];

  // The first arguments of many calls
  int_word descriptor;
  struct path_at file;
  long address, clone_flags;
  unsigned_word alarm_seconds, personality, prctl_option;

  // Waiting
  struct { long word; int_word operation; unsigned_word expected; long timeout, unused; unsigned_word bits; } futex;
  // Also for the operations with a second word. `operand` is the bits, the expected value or the encoded change.
  struct { long word; int_word operation, count, other_count; long other_word; unsigned_word operand; } futex_wake;
  struct { int_word set; long events; int_word capacity, timeout_ms; long mask; } epoll_wait;
  // The timeout is in milliseconds for poll, and an address for ppoll.
  struct { long entries; unsigned_word count; long timeout, mask; } poll;
  struct { int_word limit; long sets[3], timeout, mask; } select;
  struct { struct sleep_times times; } nanosleep;
  struct { int_word clock, flags; struct sleep_times times; } clock_nanosleep;

  // Reading and writing
  // read, write and their forms with an offset. In those with a vector, `size` counts its parts.
  struct { int_word descriptor; long data, size, offset, unused; int_word flags; } transfer;
  struct { int_word descriptor; long data, size; int_word flags; struct socket_name name; } sendto;  // Also recvfrom.
  struct { int_word descriptor; long message; int_word flags; } sendmsg;  // Also recvmsg.
  // Also recvmmsg.
  struct { int_word descriptor; long messages; unsigned_word count; int_word flags; long timeout; } sendmmsg;
  struct { int_word to, from; long offset, size; } sendfile;
  struct { int_word from; long from_offset; int_word to; long to_offset; } copy_file_range;
  struct { long data, size; } getrandom;

  // Descriptors
  struct { unsigned_word first, last, flags; } close_range;
  struct { unsigned_word from, to; } dup;
  struct { int_word descriptor, operation; long value; } control;  // fcntl, ioctl and flock

  // Files
  struct { struct path_at file; int_word flags; } open;
  struct { struct path_at file; long status; int_word flags; } stat;
  struct { struct path_at file; int_word flags; unsigned_word mask; long status; } statx;
  struct { struct path_at file; long target; int_word size; } readlink;
  struct { long file, name, value, size; int_word flags; } xattr;
  struct { int_word descriptor; long path; unsigned_word events; } add_watch;
  struct { long file, status; } fstat;  // Also statfs and fstatfs.
  struct { long file, size; } truncate;  // Also ftruncate.
  struct { int_word descriptor, mode; long offset, size; } fallocate;
  struct { struct path_at from, to; unsigned_word flags; } rename;  // Also linkat.
  struct { long target; struct path_at link; } symlink;
  struct { struct path_at file; long times; int_word flags; } utimensat;  // Also futimesat.
  struct { long path, times; } utimes;  // Also utime.

  // Kernel AIO
  struct { unsigned_word events; long id; } io_setup;
  struct { long context, count, requests; } io_submit;
  struct { long context, request; } io_cancel;
  struct { long context, least, most, events, timeout, mask; } io_getevents;  // Also io_pgetevents.

  // Memory
  // Also mprotect.
  struct { long start, size; int_word protection, flags, descriptor; } mmap;
  struct { long start, size; int_word flags; } msync;  // Also madvise.

  // Sockets
  struct { int_word family, type, protocol; } socket;
  // bind, connect, accept4, getsockname and getpeername
  struct { int_word descriptor; struct socket_name name; int_word flags; } named;
  struct { int_word descriptor, how; } shutdown;
  // setsockopt, and getsockopt, whose size is an address
  struct { int_word descriptor, level, name; long value, size; } option;

  // Clocks and timers
  // clock_gettime, clock_getres, getrusage, and the calls that read a timer
  struct { int_word id; long result; } get_time;
  struct { long time, zone; } gettimeofday;
  struct { int_word id; struct timer_settings settings; } setitimer;
  struct { int_word id, flags; struct timer_settings settings; } timer_settime;  // Also timerfd_settime.
  struct { int_word clock; long event, id; } timer_create;
  struct { int_word clock, flags; } timerfd_create;

  // Signals
  struct { int_word target, signal; } kill;  // Also the other calls that name only a process or only a thread.
  struct { int_word process, thread, signal; } tgkill;  // Also rt_tgsigqueueinfo.
  struct { int_word signal; long action; } sigaction;
  struct { long mask, info, timeout; } sigtimedwait;
  struct { int_word descriptor; long mask, size; int_word flags; } signalfd;

  // Processes and the machine
  struct { int_word process; long status; int_word options; long usage; } wait4;
  struct { int_word kind, id; long info; int_word options; long usage; } waitid;
  struct { int_word thread; unsigned_word size; long mask; } affinity;
  struct { long processor, node; } getcpu;
  struct { int_word process; unsigned_word resource; long wanted, old; } prlimit;
  struct { unsigned_word resource; long limit; } rlimit;
};
// clang-format on
_Static_assert(sizeof(union arguments) == 6 * sizeof(long), "a call has at most six arguments");

#define INDEX_OF(argument) (offsetof(union arguments, argument) / sizeof(long))
