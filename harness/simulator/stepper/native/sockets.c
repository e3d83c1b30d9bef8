// Decides the calls that create, connect and shut down TCP and UDP sockets.
#include "sockets.h"

#include <arpa/inet.h>

#define SOCKET_FLAGS (SOCK_CLOEXEC | SOCK_NONBLOCK)

struct socket *sockets;
static uint32_t last_id = 1;

struct socket *add_socket(int family, int protocol, uint32_t id) {
  struct socket **last = &sockets;
  while (*last) last = &(*last)->next;
  *last = allocate(sizeof **last);
  **last = (struct socket){.id = id, .family = family, .protocol = protocol};
  (*last)->local.is_ipv6 = (*last)->wanted.is_ipv6 = family == AF_INET6;
  (*last)->tuned_send_bytes = configuration.first_send_bytes;
  return *last;
}

void free_socket(struct socket *socket) {
  struct socket **link = &sockets;
  while (*link != socket) link = &(*link)->next;
  *link = socket->next;
  free(socket->received.data);
  free(socket->options);
  free(socket);
}

struct socket *socket_of(struct thread *thread) {
  const struct descriptor *descriptor = held_descriptor(thread);
  return object_of(descriptor, &tcp_type) ?: object_of(descriptor, &udp_type);
}

bool is_tcp(const struct socket *socket) { return socket->protocol == IPPROTO_TCP; }

long on_socket(struct thread *thread) {
  const __auto_type call = thread->args.socket;
  int family = call.family, type = call.type & ~SOCKET_FLAGS;
  if (family == AF_UNIX || family == AF_NETLINK) return PASS;
  if (family != AF_INET && family != AF_INET6) return refuse(thread, ABSENT, EAFNOSUPPORT, "an unusual kind of socket");
  if (type != SOCK_STREAM && type != SOCK_DGRAM) return type == SOCK_RAW ? -EPERM : -ESOCKTNOSUPPORT;
  int usual = type == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP, protocol = call.protocol ?: usual;
  // UDP-Lite differs only for damaged packets.
  if (protocol != usual && (type != SOCK_DGRAM || protocol != IPPROTO_UDPLITE)) return -EPROTONOSUPPORT;
  struct socket *socket = add_socket(family, protocol, last_id += 2);
  const struct proxy_type *proxy_type = is_tcp(socket) ? &tcp_type : &udp_type;
  long number = open_proxy(thread, call.type & SOCKET_FLAGS, proxy_type, socket, &socket->proxy);
  if (number < 0) free_socket(socket);
  return number;
}

long on_listen(struct thread *thread) {
  struct socket *socket = socket_of(thread);
  if (!socket) return PASS;
  if (!is_tcp(socket)) return -EOPNOTSUPP;
  if (socket->state != FRESH) return socket->state == LISTENING ? 0 : -EINVAL;
  choose_port(socket);
  if (is_address_in_use(socket)) return -EADDRINUSE;
  socket->state = LISTENING;
  clear_writable(held_descriptor(thread));
  bool is_ipv6_only = int_option(socket, IPPROTO_IPV6, IPV6_V6ONLY);
  struct route route = {is_ipv6_only ? htonl(INADDR_LOOPBACK) : socket->local.address, socket->local.port, 0, 0, 0};
  report(LISTEN, socket->id, &route, sizeof route);
  return 0;
}

static long begin_connect(struct thread *thread, struct socket *socket) {
  struct endpoint *local = &socket->local, *remote = &socket->remote;
  long result = peek_destination(thread, socket, thread->args.named.name, remote);
  if (result < 0) return result;
  *local = source_for(socket, *remote);
  socket->state = CONNECTING;
  socket->is_outcome_unreported = true;
  clear_writable(held_descriptor(thread));
  struct route route = {local->address, local->port, remote->address, remote->port, 0};
  report(CONNECT, socket->id, &route, sizeof route);
  report_keep_alive(socket);
  size_buffers(socket);
  return 0;
}

// Once connect has reported a failure, Linux lets the socket connect again.
static long fail_to_connect(struct thread *thread, const struct socket *failed) {
  long result = failed->error ? take_error(held_descriptor(thread)) : -ECONNABORTED;
  struct socket *socket = add_socket(failed->family, IPPROTO_TCP, last_id += 2);
  socket->local = socket->wanted = failed->wanted;
  inherit_options(socket, failed);
  if (replace_proxy(thread, socket, &socket->proxy) < 0) free_socket(socket);
  return result;
}

long on_connect(struct thread *thread) {
  struct socket *socket = socket_of(thread);
  if (!socket) return connect_real(thread);
  if (!is_tcp(socket)) return connect_udp(thread, socket);
  bool is_first = socket->state == FRESH || thread->attempt.is_retry;
  long result = socket->state == FRESH ? begin_connect(thread, socket) : 0;
  if (result < 0) return result;
  const struct descriptor *descriptor = held_descriptor(thread);
  if (socket->state == CONNECTING && !socket->is_broken)
    return await_socket(thread, descriptor, 0, SO_SNDTIMEO, is_first ? EINPROGRESS : EALREADY);
  if (socket->state == CONNECTING) return fail_to_connect(thread, socket);
  result = socket->is_outcome_unreported ? 0 : -EISCONN;
  socket->is_outcome_unreported = false;
  return result;
}

long on_accept(struct thread *thread) {
  struct descriptor *descriptor = held_descriptor(thread);
  const struct socket *listener = socket_of(thread);
  if (!listener) return accept_real(thread);
  if (!is_tcp(listener)) return -EOPNOTSUPP;
  if (listener->state != LISTENING) return -EINVAL;
  struct socket *socket = first_unaccepted(listener);
  if (!socket) return await_socket(thread, descriptor, 0, SO_RCVTIMEO, EAGAIN);
  long number = open_proxy(thread, thread->args.named.flags, &tcp_type, socket, &socket->proxy);
  if (number < 0) return number;
  socket->listener = NULL;
  if (!first_unaccepted(listener)) clear_readable(descriptor);
  if (thread->args.named.name.address) give_endpoint(thread, thread->args.named.name, socket->family, socket->remote);
  report(ACCEPTED, socket->id, NULL, 0);
  report_keep_alive(socket);
  show_state(socket);
  return number;
}

// This ends the accepts that other threads are blocked in.
static void stop_listening(struct socket *socket) {
  for (struct socket *it; (it = first_unaccepted(socket));) close_tcp(it);
  report(CLOSED, socket->id, &(uint32_t){0}, sizeof(uint32_t));
  socket->state = FRESH;
  socket->is_broken = true;
  raise_error(socket->proxy);
}

long on_shutdown(struct thread *thread) {
  struct socket *socket = socket_of(thread);
  int how = thread->args.shutdown.how;
  note_file_change();
  if (!socket) return PASS;
  if (how != SHUT_RD && how != SHUT_WR && how != SHUT_RDWR) return -EINVAL;
  if (socket->state == LISTENING) {
    if (how != SHUT_WR) stop_listening(socket);
    return 0;
  }
  bool is_connected = socket->state == ESTABLISHED && !socket->is_broken;
  // A UDP socket without a peer is shut down despite the error, which programs use to wake its readers.
  if (!is_connected && is_tcp(socket)) return -ENOTCONN;
  if (how != SHUT_RD && !socket->has_sent_end) {
    socket->has_sent_end = true;
    if (is_tcp(socket)) report(SENT, socket->id, NULL, 0);
    raise_writable(socket->proxy);
  }
  socket->has_received_end |= how != SHUT_WR;
  show_state(socket);
  return is_connected ? 0 : -ENOTCONN;
}
