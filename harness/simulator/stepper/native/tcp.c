// Moves the bytes of TCP connections between programs and the controller.
#include "tcp.h"

#include <sys/time.h>

// More unread bytes than this go through the controller, which has the flow control.
#define MAX_DIRECT_BYTES 65536

struct socket *sockets;

struct socket *add_socket(int family, uint32_t id) {
  struct socket **last = &sockets;
  while (*last) last = &(*last)->next;
  *last = allocate(sizeof **last);
  **last = (struct socket){.id = id, .family = family, .room = configuration.sends_at_once};
  (*last)->local.is_ipv6 = family == AF_INET6;
  return *last;
}

static struct socket *find_socket(uint32_t id) {
  struct socket *it = sockets;
  while (it && it->id != id) it = it->next;
  return it;
}

struct socket *first_unaccepted(const struct socket *listener) {
  struct socket *it = sockets;
  while (it && it->listener != listener) it = it->next;
  return it;
}

// As in Linux, a close with unread bytes, or with a linger time of zero, resets the connection.
static void free_socket(struct socket *socket) {
  const struct linger *linger = find_option(socket, SOL_SOCKET, SO_LINGER);
  uint32_t resets = socket->received.size > 0 || socket->listener || (linger && linger->l_onoff && !linger->l_linger);
  if (socket->state != FRESH) report(CLOSED, socket->id, &resets, sizeof resets);
  if (socket->peer) socket->peer->peer = NULL;
  struct socket **link = &sockets;
  while (*link != socket) link = &(*link)->next;
  *link = socket->next;
  free(socket->received.data);
  free(socket->options);
  free(socket);
}

void remove_socket(void *object) {
  struct socket *socket = object;
  for (struct socket *it; socket->state == LISTENING && (it = first_unaccepted(socket));) free_socket(it);
  free_socket(socket);
}

void show_state(struct socket *socket) {
  if (socket->received.size > 0) raise_readable(socket->proxy);
  if (socket->has_received_end) raise_end_of_stream(socket->proxy);
  if (socket->is_broken) raise_error(socket->proxy);
}

static bool is_same_endpoint(struct endpoint one, struct endpoint other) {
  return one.address == other.address && one.port == other.port;
}

static void find_peer(struct socket *socket) {
  for (struct socket *it = sockets; it && !socket->peer; it = it->next) {
    if (it->state != CONNECTING || it->is_broken || it->peer) continue;
    if (!is_same_endpoint(it->local, socket->remote) || !is_same_endpoint(it->remote, socket->local)) continue;
    socket->peer = it;
    it->peer = socket;
  }
}

static void on_incoming(uint32_t id, const struct route *route) {
  struct socket *listener = find_socket(route->listener);
  if (!listener) {
    report(CLOSED, id, &(uint32_t){1}, sizeof(uint32_t));
    return;
  }
  struct socket *socket = add_socket(listener->family, id);
  bool is_ipv6 = listener->local.is_ipv6 &&
                 (listener->local.address != INADDR_ANY || int_option(listener, IPPROTO_IPV6, IPV6_V6ONLY));
  socket->state = ESTABLISHED;
  socket->listener = listener;
  socket->local = (struct endpoint){route->local_address, route->local_port, is_ipv6};
  socket->remote = (struct endpoint){route->remote_address, route->remote_port, is_ipv6};
  inherit_options(socket, listener);
  find_peer(socket);
  raise_readable(listener->proxy);
}

void on_network_frame(const struct frame *frame) {
  uint32_t number = 0;
  if (frame->type == INCOMING) on_incoming(frame->id, (const struct route *)frame->data);
  struct socket *socket = find_socket(frame->id);
  if (frame->type == INCOMING || !socket) return;
  if (frame->size >= sizeof number) memcpy(&number, frame->data, sizeof number);
  struct proxy *proxy = socket->proxy;
  if (frame->type == CONNECTED || frame->type == ROOM) {
    socket->state = ESTABLISHED;
    socket->room += number;
    if (proxy && !proxy->is_writable) raise_writable(proxy);
  } else if (frame->type == BROKEN) {
    socket->is_broken = true;
    socket->error = (int)number;
    if (proxy) raise_error(proxy);
  } else if (frame->size == 0) {
    socket->has_received_end = true;
    if (proxy) raise_end_of_stream(proxy);
  } else {
    memcpy(append_bytes(&socket->received, frame->size), frame->data, frame->size);
    if (proxy) raise_readable(proxy);
  }
}

long take_error(const struct descriptor *descriptor) {
  struct socket *socket = descriptor->proxy->object;
  int error = socket->error, unused;
  socket->error = 0;
  // This clears POLLERR.
  if (error) getsockopt(descriptor->file, SOL_SOCKET, SO_ERROR, &unused, &(socklen_t){sizeof unused});
  return -error;
}

long await_socket(struct thread *thread, const struct descriptor *descriptor, int flags, int timeout_option,
                  int error) {
  const struct socket *socket = descriptor->proxy->object;
  const struct timeval *timeout = find_option(socket, SOL_SOCKET, timeout_option);
  bool has_timeout = timeout && timerisset(timeout);
  if (has_timeout) set_timeout(thread, ns_of(timeout->tv_sec, timeout->tv_usec * NS_PER_US));
  size_t done = thread->attempt.done_bytes;
  if (flags & MSG_DONTWAIT || has_expired(thread) || is_nonblocking(descriptor)) return done ? (long)done : -error;
  if (done && is_signaled(thread)) return (long)done;
  thread->attempt.awaited = socket;
  return block(thread, has_timeout ? FAILS : RESTARTS);
}

static long receive_tcp(struct thread *thread, struct descriptor *descriptor, const struct buffers *buffers,
                        int flags) {
  struct socket *socket = descriptor->proxy->object;
  struct bytes *received = &socket->received;
  size_t *done = &thread->attempt.done_bytes;
  if (socket->state == FRESH || socket->state == LISTENING) return -ENOTCONN;
  if (flags & MSG_ERRQUEUE) return -EAGAIN;
  if (flags & MSG_OOB) return -EINVAL;
  uint32_t size = MIN(received->size, buffers->size - *done);
  if (size > 0 && !(flags & MSG_TRUNC) && !scatter(thread, buffers, *done, received->data + received->start, size))
    return -EFAULT;
  if (size > 0 && flags & MSG_PEEK) return size;
  if (size > 0) {
    consume_bytes(received, size);
    uint32_t reported = size - MIN(size, socket->direct_bytes);
    socket->direct_bytes -= size - reported;
    if (reported > 0) report(CONSUMED, socket->id, &reported, sizeof reported);
    if (received->size == 0) clear_readable(descriptor);
    *done += size;
  }
  bool is_over = socket->has_received_end || socket->is_broken;
  if (*done == buffers->size || (*done > 0 && (is_over || !(flags & MSG_WAITALL)))) return (long)*done;
  if (is_over) return socket->has_received_end ? 0 : take_error(descriptor);
  return await_socket(thread, descriptor, flags, SO_RCVTIMEO, EAGAIN);
}

const struct proxy_type tcp_type = {receive_tcp, remove_socket};

static long fail_to_send(struct thread *thread, const struct descriptor *descriptor, int flags) {
  if (thread->attempt.done_bytes > 0) return (long)thread->attempt.done_bytes;
  long result = take_error(descriptor);
  if (result != 0 && result != -EPIPE) return result;
  if (!(flags & MSG_NOSIGNAL)) {
    syscall(SYS_tgkill, thread->process->id, thread->id, SIGPIPE);
    note_thread_signal(thread->id);
  }
  return -EPIPE;
}

// No fault affects a connection within a node, so its bytes need no turn of their own.
static bool send_directly(struct thread *thread, const struct socket *socket, const struct source *source) {
  struct socket *peer = socket->peer;
  if (!peer || peer->state != ESTABLISHED || peer->is_broken || socket->has_reported_bytes) return false;
  if (!source->buffers || source->size == 0 || peer->received.size + source->size > MAX_DIRECT_BYTES) return false;
  char *bytes = append_bytes(&peer->received, source->size);
  if (!gather(thread, source->buffers, 0, bytes, source->size)) {
    peer->received.size -= source->size;
    return false;
  }
  hash_bytes(bytes, source->size);
  peer->direct_bytes += source->size;
  if (peer->proxy) raise_readable(peer->proxy);
  return true;
}

long send_tcp(struct thread *thread, struct descriptor *descriptor, const struct source *source, int flags) {
  struct socket *socket = descriptor->proxy->object;
  size_t *done = &thread->attempt.done_bytes;
  if (flags & (MSG_OOB | MSG_FASTOPEN)) return refuse(thread, UNSUPPORTED, EOPNOTSUPP, "urgent data or TCP Fast Open");
  if (socket->is_broken || socket->has_sent_end || socket->state == FRESH || socket->state == LISTENING)
    return fail_to_send(thread, descriptor, flags);
  if (socket->state == ESTABLISHED) {
    if (send_directly(thread, socket, source)) return (long)source->size;
    size_t size = MIN(socket->room, source->size - *done);
    socket->has_reported_bytes |= size > 0;
    if (!report_bytes(thread, SENT, socket->id, source, *done, size)) return -EFAULT;
    *done += size;
    socket->room -= size;
    if (socket->room == 0) clear_writable(descriptor);
    if (*done == source->size) return (long)*done;
  }
  return await_socket(thread, descriptor, flags, SO_SNDTIMEO, EAGAIN);
}
