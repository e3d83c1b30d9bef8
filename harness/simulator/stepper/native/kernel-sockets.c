// Decides the calls on the sockets that the kernel runs: Unix sockets and netlink.
#include <fcntl.h>
#include <poll.h>
#include <sys/time.h>
#include <sys/un.h>

#include "stepper.h"

// A read-only mount does not protect a Unix socket of the host.
long check_destination(struct thread *thread, struct socket_name name) {
  struct {
    struct sockaddr_un address;
    char end;
  } it = {0};
  if (!name.address) return 0;
  if (!peek(thread, name.address, &it, MIN((socklen_t)name.size, sizeof it.address))) return -EFAULT;
  if (it.address.sun_family != AF_UNIX || !it.address.sun_path[0]) return 0;
  char path[PATH_MAX];
  struct stat status;
  long copy = in_scratch(&it, sizeof it) + (long)offsetof(struct sockaddr_un, sun_path);
  if (!resolve_path(thread, (struct path_at){AT_FDCWD, copy}, path) || stat(path, &status) < 0) return -errno;
  return is_own_device(status.st_dev) ? 0 : -ECONNREFUSED;
}

void use_socket_timeout(struct thread *thread, const struct descriptor *descriptor, int option) {
  struct timeval timeout = {0};
  if (!S_ISSOCK(descriptor->mode) || thread->attempt.is_retry) return;
  getsockopt(descriptor->file, SOL_SOCKET, option, &timeout, &(socklen_t){sizeof timeout});
  if (timerisset(&timeout)) set_timeout(thread, ns_of(timeout.tv_sec, timeout.tv_usec * NS_PER_US));
}

// A connect to a Unix socket blocks while the listener's queue is full.
long connect_real(struct thread *thread) {
  const struct descriptor *descriptor = held_descriptor(thread);
  long result = descriptor ? check_destination(thread, thread->args.named.name) : -EBADF;
  if (result < 0) return result;
  int flags = fcntl(descriptor->file, F_GETFL);
  fcntl(descriptor->file, F_SETFL, flags | O_NONBLOCK);
  result = perform(thread);
  fcntl(descriptor->file, F_SETFL, flags);
  note_file_change();
  if (result != -EAGAIN || flags & O_NONBLOCK) return result;
  thread->attempt.deadline = NOW + policy.retry_ns;
  return block(thread, RESTARTS);
}

long accept_real(struct thread *thread) {
  struct descriptor *descriptor = held_descriptor(thread);
  int is_listening = 0;
  if (descriptor) getsockopt(descriptor->file, SOL_SOCKET, SO_ACCEPTCONN, &is_listening, &(socklen_t){sizeof(int)});
  if (!is_listening || is_nonblocking(descriptor) || is_ready(descriptor, POLLIN)) return PASS;
  use_socket_timeout(thread, descriptor, SO_RCVTIMEO);
  if (has_expired(thread)) return -EAGAIN;
  watch(thread, descriptor, POLLIN);
  return block(thread, thread->attempt.deadline == NEVER ? RESTARTS : FAILS);
}
