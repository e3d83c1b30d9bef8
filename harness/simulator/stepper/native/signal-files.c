// signalfd. A real one shows the signals of whichever process polls it, so the stepper could not wait for it.
#include <sys/signalfd.h>
#include <sys/socket.h>

#include "stepper.h"

struct signal_file {
  struct signal_file *next;
  uint64_t mask;
  // The thread that created or last read the file.
  pid_t reader;
  struct proxy *proxy;
};

static struct signal_file *files;

void update_signal_files(void) {
  for (struct signal_file *it = files; it; it = it->next)
    if (it->proxy && pending_signals(it->reader) & it->mask) raise_readable(it->proxy);
}

static void remove_file(void *file) {
  struct signal_file **link = &files;
  while (*link != file) link = &(*link)->next;
  *link = (*link)->next;
  free(file);
}

// Lets the thread take one pending signal.
static struct signalfd_siginfo take_signal(struct thread *thread, uint64_t mask) {
  struct arguments {
    uint64_t mask;
    struct timespec no_wait;
    siginfo_t info;
  } it = {.mask = mask};
  long at = in_scratch(&it, sizeof it);
  long args[6] = {at, at + (long)offsetof(struct arguments, info), at + (long)offsetof(struct arguments, no_wait), 8};
  perform_as(thread, SYS_rt_sigtimedwait, args);
  peek(thread, at, &it, sizeof it);
  bool is_child = it.info.si_signo == SIGCHLD;
  return (struct signalfd_siginfo){.ssi_signo = it.info.si_signo,
                                   .ssi_code = it.info.si_code,
                                   .ssi_pid = it.info.si_pid,
                                   .ssi_uid = it.info.si_uid,
                                   .ssi_status = is_child ? it.info.si_status : 0,
                                   .ssi_int = is_child ? 0 : it.info.si_int,
                                   .ssi_ptr = is_child ? 0 : (uintptr_t)it.info.si_ptr};
}

static long read_signals(struct thread *thread, struct descriptor *descriptor, const struct buffers *buffers,
                         int flags) {
  struct signal_file *file = descriptor->proxy->object;
  size_t size = 0;
  if (buffers->size < sizeof(struct signalfd_siginfo)) return -EINVAL;
  file->reader = thread->id;
  while (pending_signals(thread->id) & file->mask) {
    if (size + sizeof(struct signalfd_siginfo) > buffers->size) return (long)size;
    struct signalfd_siginfo info = take_signal(thread, file->mask);
    if (!scatter(thread, buffers, size, &info, sizeof info)) return -EFAULT;
    size += sizeof info;
  }
  clear_readable(descriptor);
  if (size > 0) return (long)size;
  thread->attempt.awaited = file;
  return flags & MSG_DONTWAIT || is_nonblocking(descriptor) ? -EAGAIN : block(thread, RESTARTS);
}

static const struct proxy_type signal_type = {read_signals, remove_file};

long on_signalfd(struct thread *thread) {
  const __auto_type call = thread->args.signalfd;
  long number = call.descriptor;
  uint64_t mask;
  if (!peek(thread, call.mask, &mask, sizeof mask)) return -EFAULT;
  struct signal_file *file = object_of(held_descriptor(thread), &signal_type);
  if (!file && number != -1) return PASS;
  if (!file) {
    file = allocate(sizeof *file);
    file->next = files;
    files = file;
    number = open_proxy(thread, call.flags, &signal_type, file, &file->proxy);
    if (number < 0) {
      remove_file(file);
      return number;
    }
    clear_writable(descriptor_of(thread->process, number));
  }
  file->mask = mask;
  file->reader = thread->id;
  update_signal_files();
  return number;
}
