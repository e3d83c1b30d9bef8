// Knows what each descriptor of a process is, and decides the calls that close, lock or control one.
#include <fcntl.h>
#include <sys/file.h>
#include <sys/sysmacros.h>

#include "stepper.h"

#define CLOSE_RANGE_ONLY_MARKS 4

static uint64_t flags_version = 1;

static enum file_kind kind_of(struct descriptor *descriptor, const struct stat *status) {
  if (S_ISSOCK(status->st_mode)) descriptor->proxy = find_proxy(status->st_ino);
  if (descriptor->proxy) return PROXY;
  if (is_output(status, &descriptor->stream)) return OUTPUT_STREAM;
  if (is_agent_file(status)) return AGENT_CHANNEL;
  // Files without an inode of their own, such as an eventfd, have no type.
  if (S_ISSOCK(status->st_mode) || S_ISFIFO(status->st_mode) || (status->st_mode & S_IFMT) == 0) return CAN_BLOCK;
  if (S_ISREG(status->st_mode) && is_own_device(status->st_dev)) return DISK_FILE;
  bool is_random = S_ISCHR(status->st_mode) && (status->st_rdev == makedev(1, 8) || status->st_rdev == makedev(1, 9));
  return is_random ? RANDOM_DEVICE : NEVER_BLOCKS;
}

struct descriptor *descriptor_of(struct process *process, long number) {
  int index = (int)number;
  if (index < 0 || process->is_dead) return NULL;
  if (index < process->descriptor_count && process->descriptors[index]) return process->descriptors[index];
  struct stat status;
  int file = (int)syscall(SYS_pidfd_getfd, process->pidfd, index, 0);
  if (file < 0 && (errno == EBADF || errno == ESRCH)) return NULL;
  must(fstat((int)must(file, "borrow a descriptor with pidfd_getfd"), &status), "inspect a descriptor");
  struct descriptor *it = allocate(sizeof *it);
  *it = (struct descriptor){file, 1, .mode = status.st_mode, .device = status.st_dev, .inode = status.st_ino};
  it->kind = kind_of(it, &status);
  it->is_log = it->kind == DISK_FILE && is_log(file);
  it->is_netlink = it->kind == CAN_BLOCK && S_ISSOCK(it->mode) && is_route_socket(file);
  if (it->proxy) it->proxy->references++;
  process->descriptors = grow(process->descriptors, &process->descriptor_count, index + 1, sizeof(struct descriptor *));
  return process->descriptors[index] = it;
}

struct descriptor *held_descriptor(struct thread *thread) {
  if (thread->attempt.held) return thread->attempt.held;
  struct descriptor *it = descriptor_of(thread->process, thread->args.descriptor);
  if (it) it->references++;
  if (object_of(it, &tcp_type) || object_of(it, &udp_type)) {
    thread->has_used_sockets = true;
    note_goroutine_socket(thread);
  }
  return thread->attempt.held = it;
}

void release_descriptor(struct descriptor *descriptor) {
  CHECK(descriptor->references > 0);
  if (--descriptor->references > 0) return;
  close(descriptor->file);
  if (descriptor->proxy) release_proxy(descriptor->proxy);
  free(descriptor->path);
  free(descriptor);
  note_close();
}

void forget_descriptors(struct process *process, unsigned long first, unsigned long last) {
  for (unsigned long at = first; at <= last && at < (unsigned long)process->descriptor_count; at++) {
    if (process->descriptors[at]) release_descriptor(process->descriptors[at]);
    process->descriptors[at] = NULL;
  }
  note_close();
  wake_waiters(&any_release);
}

int flags_of(const struct descriptor *descriptor) {
  struct descriptor *cache = (struct descriptor *)descriptor;
  if (cache->flags_version != flags_version) cache->flags = fcntl(cache->file, F_GETFL);
  cache->flags_version = flags_version;
  return cache->flags;
}

void forget_flags(void) { flags_version++; }

bool is_nonblocking(const struct descriptor *descriptor) { return flags_of(descriptor) & O_NONBLOCK; }

long on_close(struct thread *thread) {
  forget_descriptors(thread->process, (unsigned)thread->args.descriptor, (unsigned)thread->args.descriptor);
  return PASS;
}

long on_close_range(struct thread *thread) {
  const __auto_type call = thread->args.close_range;
  if (!(call.flags & CLOSE_RANGE_ONLY_MARKS)) forget_descriptors(thread->process, call.first, call.last);
  return PASS;
}

// dup2 and dup3
long on_replace(struct thread *thread) {
  forget_descriptors(thread->process, thread->args.dup.to, thread->args.dup.to);
  return PASS;
}

// Tries to take a lock without waiting, and again whenever a lock may have been released.
static long lock_with(struct thread *thread, long nonblocking_operation) {
  long result = PERFORM_WITH(thread, control.operation, nonblocking_operation);
  if (result != -EAGAIN && result != -EACCES) {
    wake_waiters(&any_release);
    return result;
  }
  thread->attempt.awaited = &any_release;
  return block(thread, RESTARTS);
}

long on_flock(struct thread *thread) {
  if (!(thread->args.control.operation & LOCK_NB)) return lock_with(thread, thread->args.control.operation | LOCK_NB);
  wake_waiters(&any_release);
  return PASS;
}

long on_fcntl(struct thread *thread) {
  switch (thread->args.control.operation) {
    case F_SETLKW:
      return lock_with(thread, F_SETLK);
    case F_OFD_SETLKW:
      return lock_with(thread, F_OFD_SETLK);
    case F_SETLK:
    case F_OFD_SETLK:
      wake_waiters(&any_release);
      return PASS;
    case F_GETFL:
      return control_flags(thread);
    case F_SETFL:
      forget_flags();
      return thread->args.control.value & O_ASYNC ? refuse(thread, UNSUPPORTED, EINVAL, "signal-driven I/O (O_ASYNC)")
                                                  : control_flags(thread);
    case F_SETLEASE:
    case F_NOTIFY:
      return refuse(thread, UNSUPPORTED, EINVAL, "a lease or a notification of fcntl");
    default:
      return PASS;
  }
}
