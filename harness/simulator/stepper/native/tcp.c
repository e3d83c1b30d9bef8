// Moves the bytes of TCP connections between programs and the controller.
#include <sys/time.h>

#include "sockets.h"

// More unread bytes than this go through the controller, which has the flow control.
#define MAX_DIRECT_BYTES 65536

static struct socket *find_socket(uint32_t id) {
  struct socket *it = sockets;
  while (it && (it->id != id || it->state == TIME_WAIT)) it = it->next;
  return it;
}

struct socket *first_unaccepted(const struct socket *listener) {
  struct socket *it = sockets;
  while (it && it->listener != listener) it = it->next;
  return it;
}

// As in Linux, a close with unread bytes, or with a linger time of zero, resets the connection.
static void close_socket(struct socket *socket) {
  const struct linger *linger = find_option(socket, SOL_SOCKET, SO_LINGER);
  uint32_t resets = socket->received.size > 0 || socket->listener || (linger && linger->l_onoff && !linger->l_linger);
  if (socket->state != FRESH) report(CLOSED, socket->id, &resets, sizeof resets);
  if (socket->peer) {
    socket->peer->peer = NULL;
    socket->peer->has_peer_closed_first |= !socket->peer->has_sent_end;
  }
  bool has_closed_first =
      socket->state == ESTABLISHED && !resets && !socket->is_broken && !socket->has_peer_closed_first;
  // No program relies on getting a port that the kernel chose for a client.
  if (has_closed_first && socket->wanted.port != 0) enter_time_wait(socket);
  else free_socket(socket);
}

void close_tcp(void *object) {
  struct socket *socket = object;
  for (struct socket *it; socket->state == LISTENING && (it = first_unaccepted(socket));) close_socket(it);
  close_socket(socket);
}

void show_state(struct socket *socket) {
  if (!socket->proxy) return;
  if (socket->received.size > 0) raise_readable(socket->proxy);
  if (socket->has_received_end) raise_end_of_stream(socket->proxy);
  if (socket->is_broken) raise_error(socket->proxy);
  else if (socket->has_received_end && socket->has_sent_end) raise_hangup(socket->proxy);
}

// Linux sizes the send buffer for a number of packets, and those of the loopback interface are large.
void size_buffers(struct socket *socket) {
  if (is_local(socket->remote.address)) socket->tuned_send_bytes = policy.max_send_bytes;
  report_receive_buffer(socket);
}

// As in Linux, a full socket is writable again when a third of its buffer is free.
void update_writable(struct socket *socket, const struct descriptor *descriptor) {
  uint32_t size = buffer_bytes(socket, SO_SNDBUF), low_bytes = size / 3 * 2;
  if (!socket->proxy || socket->state != ESTABLISHED || socket->has_sent_end) return;
  if (descriptor && socket->unacknowledged_bytes >= size) clear_writable(descriptor);
  if (socket->proxy->is_writable) return;
  if (socket->unacknowledged_bytes <= low_bytes) raise_writable(socket->proxy);
  else report(FULL, socket->id, &low_bytes, sizeof low_bytes);
}

static void break_connection(struct socket *socket, int error) {
  socket->is_broken = true;
  socket->error = error;
  show_state(socket);
}

// Null unless the connection comes from this node.
static struct socket *find_opener(struct endpoint from, struct endpoint to) {
  for (struct socket *it = sockets; it; it = it->next)
    if (it->state == CONNECTING && !it->is_broken && is_same_endpoint(it->local, from) &&
        is_same_endpoint(it->remote, to))
      return it;
  return NULL;
}

static void on_incoming(uint32_t id, const struct route *route) {
  struct endpoint from = {route->remote_address, route->remote_port, false};
  struct endpoint to = {route->local_address, route->local_port, false};
  struct socket *opener = find_opener(from, to);
  from.is_ipv6 = to.is_ipv6 = opener && opener->remote.is_ipv6;
  struct socket *listener = find_receiver(true, from, to);
  if (!listener && !opener) {
    // The controller lets the clients reach a loopback address.
    listener = find_socket(route->listener);
    from.is_ipv6 = to.is_ipv6 = listener && listener->local.is_ipv6;
  }
  if (!listener) {
    if (opener) break_connection(opener, ECONNREFUSED);
    report(CLOSED, id, &(uint32_t){1}, sizeof(uint32_t));
    return;
  }
  struct socket *socket = add_socket(listener->family, IPPROTO_TCP, id);
  socket->state = ESTABLISHED;
  socket->listener = listener;
  socket->local = socket->wanted = to;
  socket->remote = from;
  inherit_options(socket, listener);
  size_buffers(socket);
  raise_readable(listener->proxy);
  if (!opener) return;
  // The client is connected before the server can accept.
  socket->peer = opener;
  opener->peer = socket;
  opener->state = ESTABLISHED;
  update_writable(opener, NULL);
}

void on_network_frame(const struct frame *frame) {
  uint32_t number = 0;
  if (frame->type == INCOMING) on_incoming(frame->id, (const struct route *)frame->data);
  struct socket *socket = find_socket(frame->id);
  if (frame->type == INCOMING || !socket || socket->is_broken) return;
  if (frame->size >= sizeof number) memcpy(&number, frame->data, sizeof number);
  if (frame->type == CONNECTED || frame->type == ACKNOWLEDGED) {
    CHECK(number <= socket->unacknowledged_bytes);
    socket->state = ESTABLISHED;
    socket->unacknowledged_bytes -= number;
    // Linux grows a buffer that limits the sender, along with the congestion window.
    if (socket->proxy && !socket->proxy->is_writable)
      socket->tuned_send_bytes = MIN(socket->tuned_send_bytes + number, (size_t)policy.max_send_bytes);
    update_writable(socket, NULL);
  } else if (frame->type == BROKEN) {
    break_connection(socket, (int)number);
  } else if (frame->size == 0) {
    socket->has_received_end = true;
    socket->has_peer_closed_first = !socket->has_sent_end;
    show_state(socket);
  } else {
    memcpy(append_bytes(&socket->received, frame->size), frame->data, frame->size);
    if (socket->proxy) raise_readable(socket->proxy);
  }
}

long take_error(const struct descriptor *descriptor) {
  struct socket *socket = descriptor->proxy->object;
  int error = socket->error, unused;
  socket->error = 0;
  // This clears POLLERR.
  if (error) getsockopt(descriptor->file, SOL_SOCKET, SO_ERROR, &unused, &(socklen_t){sizeof unused});
  if (error && !is_tcp(socket) && socket->received.size == 0) clear_readable(descriptor);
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
  bool is_over = socket->has_received_end || socket->is_broken;
  if (size > 0 && flags & MSG_PEEK) {
    if (size == buffers->size || is_over || !(flags & MSG_WAITALL) || is_signaled(thread)) return size;
    long result = await_socket(thread, descriptor, flags, SO_RCVTIMEO, EAGAIN);
    return result == -EAGAIN ? size : result;
  }
  if (size > 0) {
    consume_bytes(received, size);
    uint32_t reported = size - MIN(size, socket->direct_bytes);
    socket->direct_bytes -= size - reported;
    if (reported > 0) report(CONSUMED, socket->id, &reported, sizeof reported);
    if (received->size == 0) clear_readable(descriptor);
    *done += size;
  }
  if (*done == buffers->size || (*done > 0 && (is_over || !(flags & MSG_WAITALL)))) return (long)*done;
  if (is_over) return socket->has_received_end ? 0 : take_error(descriptor);
  return await_socket(thread, descriptor, flags, SO_RCVTIMEO, EAGAIN);
}

const struct proxy_type tcp_type = {receive_tcp, close_tcp};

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
  size_t limit = MIN(MAX_DIRECT_BYTES, buffer_bytes(peer, SO_RCVBUF));
  if (!source->buffers || source->size == 0 || peer->received.size + source->size > limit) return false;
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
    size_t capacity = buffer_bytes(socket, SO_SNDBUF);
    size_t size = MIN(capacity - MIN(capacity, socket->unacknowledged_bytes), source->size - *done);
    socket->has_reported_bytes |= size > 0;
    if (!report_bytes(thread, SENT, socket->id, source, *done, size)) return -EFAULT;
    *done += size;
    socket->unacknowledged_bytes += size;
    update_writable(socket, descriptor);
    if (*done == source->size) return (long)*done;
  }
  long result = await_socket(thread, descriptor, flags, SO_SNDTIMEO, EAGAIN);
  uint32_t sizes[] = {result, source->size};
  if (result > 0) report(SHORT_SEND, socket->id, sizes, sizeof sizes);
  return result;
}
