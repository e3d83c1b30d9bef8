// The frames between the controller and the stepper. ../protocol.ts has the same numbers and layouts.
// A frame is three 32-bit words (type, id and size) and then `size` bytes. Strings end with a zero byte.
#pragma once
#include <stddef.h>
#include <stdint.h>

enum command {
  // Before the first start, in this order. Paths are those that the programs see.
  CONFIGURE = 1,  // id: the size of the policy; struct configuration, and " name=value" for each entry
  LOAD_VDSO,      // the image
  MAKE_FOLDER,    // path
  MAKE_FILE,      // path, and then the content
  MAKE_LINK,      // path, target
  BIND,           // path, a path of the host
  MOUNT_MEMORY,   // id: megabytes; path
  FOLLOW_LOG,     // path. What programs write to this file is also their output.
  ENTER_ROOT,     // the path of the data folder
  // At any later time.
  START,   // id: the number of arguments; folder, arguments, variables
  RUN,     // struct turn. The answer ends with IDLE.
  KILL,    // The answer ends with IDLE.
  SIGNAL,  // id: the signal; 32 bits: the process. None: the first one.
  INPUT,   // bytes for stdin. None: its end.
  // The id is that of a socket.
  INCOMING,      // struct route
  CONNECTED,     //
  RECEIVED,      // bytes. None: the end of the stream.
  BROKEN,        // a 32-bit errno
  ACKNOWLEDGED,  // 32 bits: how many more bytes have left the send buffer
  // For the data folder.
  HOLD_DISK,    // id: enum holding, for the calls that wait for an answer
  ANSWER_DISK,  // id: the thread; struct disk_answer
  FILL_DISK,    // id: whether it is full. The answer is IDLE.
  // For looking inside.
  LIST_THREADS = 40,  // The answer ends with IDLE.
  BREAK_AT,           // id: the number of a report, from 1. STOPPED replaces that report.
  // For the machine.
  BOOT = 45,  // struct boot. Before the first START, and before the first one after a power loss.
  PAUSE,      // The answer ends with IDLE.
  // For UDP.
  DATAGRAM_ARRIVED = 50,  // struct datagram, and then its bytes. The answer is DATAGRAM_QUEUED.
  DATAGRAM_REFUSED,       // struct datagram, as it was sent
  // For code sites.
  USE_SITES = 60,  // Before the first start.
  ARM_SITES,       // id: the table; 32 bits for each site
  ANSWER,          // To a QUESTION.
};

enum report {
  IDLE = 1,  // struct idle
  OUTPUT,    // id: enum stream; bytes
  EXITED,    // id: the wait status of the first process. All others have been killed.
  PROBLEM,   // id: enum problem; what, thread, program, file and address of the place
  CALLS,     // struct call_record, repeated
  // The id is that of a socket.
  LISTEN,      // struct route, with only the local address
  CONNECT,     // struct route
  ACCEPTED,    //
  SENT,        // bytes. None: the end of the stream.
  CONSUMED,    // 32 bits: how many bytes the program has read
  KEEP_ALIVE,  // 32 bits each: idle seconds (0: off), interval seconds, probes, user timeout in ms
  CLOSED,      // 32 bits: whether with a reset
  DISK,        // id: the thread, or 0; struct disk_event
  // For PAUSE.
  INTERRUPTED,  // id: the number of bytes that the call has written; its name
  // For looking inside.
  THREAD,   // id: the thread; struct thread_record, and then its registers
  STOPPED,  // IDLE follows. From then on, any command but LIST_THREADS ends the stepper.
  // The id is that of a TCP socket.
  RECEIVE_BUFFER,  // 32 bits: its size
  FULL,            // 32 bits: the number of unacknowledged bytes at which the socket is writable again
  SHORT_SEND,      // 32 bits each: the bytes that a send has taken, and those that it was given
  IN_TIME_WAIT,    // 32 bits: the port for which a bind has failed
  // For UDP.
  PORT_OPENED,      // id: the port. Once for each socket.
  PORT_CLOSED,      //
  DATAGRAM_SENT,    // id: whether the socket wants to hear of a refusal; struct datagram, and then its bytes
  DATAGRAM_QUEUED,  // id: 0, or ECONNREFUSED or ENOBUFS if it was dropped
  // For code sites.
  SITE_RAN,  // id: the table; 32 bits: the site
  QUESTION,  // id: enum question. The turn waits for the ANSWER.
};

enum question {
  // The path. The answer is empty, or struct code_header, the offset of each site, and a byte for each that says
  // whether to report that it has run.
  ABOUT_PROGRAM,
  ABOUT_LIBRARY,
  // struct arrival. The answer is 32 bits: the microseconds of a stall, 0, or STAYS_ARMED.
  ABOUT_ARRIVAL,
  // 32 bits each: the process, and whether the thread has never used a socket. Then the agent's request.
  FROM_AGENT,
};
#define STAYS_ARMED (-1)

struct code_header {
  // Tables count from 1.
  uint32_t table, count;
  // As `GoParking` in harness/simulator/code/table.ts, or 0.
  uint32_t enter, exit, in_preempt, frame_bytes, locks_offset;
};

struct arrival {
  uint32_t table, site, is_goroutine, is_background;
};

enum stream { STANDARD_OUTPUT, STANDARD_ERROR, ASSERTIONS, STREAM_COUNT };

enum problem {
  ABSENT,       // The call failed as it does on some real machines.
  UNSUPPORTED,  // The call failed, and would work on a real machine.
  SPINS,        // From here on, the programs have been killed.
  WATCHES_CLOCK,
  BLOCKS,
  OVER_LIMIT,
  FAILED,  // From here on, the stepper itself exits.
  FAILED_CHECK,
};

struct configuration {
  uint64_t seed;
  uint32_t address;
  uint32_t processors;
  uint32_t max_threads;
  uint32_t memory_megabytes;
  uint32_t watchdog_ms;
  uint32_t records_calls;
  uint32_t has_input;
  uint32_t first_send_bytes;  // The send buffer of a new connection to another host.
  char host_name[64];
};

struct turn {
  int64_t monotonic_ns;
  int64_t wall_offset_ns;
  int32_t stalls_at_new_files, stalls_anywhere;
};

struct boot {
  int64_t monotonic_ns, uptime_ns, repeats_process_ids;
};

struct idle {
  int64_t next_ns;  // When the node needs its next turn, or -1.
  uint32_t hash;
  uint32_t stops;
};

// IPv4 addresses are in network order, and everything else in the machine's.
struct route {
  uint32_t local_address, local_port, remote_address, remote_port, listener;
};

struct datagram {
  uint32_t from_address, from_port, to_address, to_port, traffic_class, hop_limit;
};

enum disk_call { SYNCS, RENAMES, WRITES, TRUNCATES, CREATES, UNLINKS, READS };
enum holding { HOLDS_NOTHING, HOLDS_CHANGES, HOLDS_READS_TOO };

// WROTE is followed by its bytes, and any other event by the name of the call and two paths in the data folder.
enum disk_event_kind {
  CALLED,        // detail: enum disk_call; size: whether a kill can tear it; the path, and the old one of a rename
  HELD_BEFORE,   // The same, for a thread that waits for an answer.
  HELD_AFTER,    // The call has succeeded, and waits for another answer.
  WROTE,         // detail: whether direct; offset; age_ns: how long ago the bytes may have been stored in a mapping
  RESIZED,       // size
  ZEROED,        // offset, size
  CREATED,       // detail: the mode; the path, which is empty for O_TMPFILE. A hard link has a known inode.
  REMOVED,       // detail: the mode; size: how many names remain; the path, and the target of a symbolic link
  REPLACED,      // The same, as a part of the next RENAMED.
  RENAMED,       // the new path, and the old one
  EXCHANGED,     // The same; offset: the other inode
  SYNC_STARTED,  // offset, size; detail: whether only the data is synced. The inode is 0 for all files.
  SYNC_ENDED,    // for all syncs that the thread has started
  SYNC_FAILED,   // offset, size
  MAPPED,        // The file has a writable mapping.
  TORN,          // offset: how many bytes a killed thread has written; size: of how many; the path
};

struct disk_event {
  uint32_t kind, detail;
  uint64_t inode;
  int64_t offset, size, age_ns;
};

struct disk_answer {
  uint32_t error, holds_after, tears;
};

struct call_record {
  uint32_t thread, hash;
  char name[24];
};

struct thread_record {
  uint32_t process, is_calling;
};

struct frame {
  uint32_t type, id, size;
  char *data;  // Followed by a zero byte, and valid until the next frame.
};

// Exits at the end of the controller's stream.
struct frame receive_frame(void);
// Returns space for the frame's bytes, which is valid until the next report.
void *begin_report(enum report type, uint32_t id, size_t size);
void report(enum report type, uint32_t id, const void *data, size_t size);
void flush_reports(void);
// The answer replaces the frame that is being obeyed.
struct frame ask(enum question question, const void *data, size_t size);
