// Decides the calls that create, name and connect sockets.
#include <arpa/inet.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/time.h>
#include <sys/un.h>

#include "tcp.h"

#define FIRST_EPHEMERAL_PORT 32768
#define EPHEMERAL_PORTS 28232
#define SOCKET_FLAGS (SOCK_CLOEXEC | SOCK_NONBLOCK)

union any_address {
  struct sockaddr any;
  struct sockaddr_in ipv4;
  struct sockaddr_in6 ipv6;
  struct sockaddr_un local;
};

static struct socket *tcp_socket(struct thread *thread) { return object_of(held_descriptor(thread), &tcp_type); }

static bool is_loopback(uint32_t address) { return ntohl(address) >> IN_CLASSA_NSHIFT == IN_LOOPBACKNET; }

static bool is_local(uint32_t address) {
  return address == INADDR_ANY || is_loopback(address) || address == configuration.address;
}

// Returns 0 or an error. `unknown` is the error for an IPv6 address that no host has.
static long peek_endpoint(const struct thread *thread, struct socket_name name, int unknown, struct endpoint *to) {
  union any_address it = {0};
  if (!peek(thread, name.address, &it, MIN((socklen_t)name.size, sizeof it))) return -EFAULT;
  const struct in6_addr *ipv6 = &it.ipv6.sin6_addr;
  *to = (struct endpoint){it.ipv4.sin_addr.s_addr, ntohs(it.ipv4.sin_port), false};
  if (it.any.sa_family == AF_INET) return (socklen_t)name.size < sizeof it.ipv4 ? -EINVAL : 0;
  if (it.any.sa_family != AF_INET6) return -EAFNOSUPPORT;
  to->is_ipv6 = !IN6_IS_ADDR_V4MAPPED(ipv6);
  to->address = IN6_IS_ADDR_LOOPBACK(ipv6) ? htonl(INADDR_LOOPBACK) : ipv6->s6_addr32[3];
  return to->is_ipv6 && !IN6_IS_ADDR_LOOPBACK(ipv6) && !IN6_IS_ADDR_UNSPECIFIED(ipv6) ? -unknown : 0;
}

static long give_endpoint(struct thread *thread, struct socket_name name, int family, struct endpoint endpoint) {
  union any_address it = {0};
  socklen_t capacity, size = family == AF_INET ? sizeof it.ipv4 : sizeof it.ipv6;
  it.ipv4.sin_family = family;
  it.ipv4.sin_port = htons(endpoint.port);
  if (family == AF_INET) {
    it.ipv4.sin_addr.s_addr = endpoint.address;
  } else if (endpoint.is_ipv6) {
    it.ipv6.sin6_addr = endpoint.address == INADDR_ANY ? in6addr_any : in6addr_loopback;
  } else {
    it.ipv6.sin6_addr.s6_addr32[2] = htonl(0xffff);
    it.ipv6.sin6_addr.s6_addr32[3] = endpoint.address;
  }
  bool is_given = peek(thread, name.size, &capacity, sizeof capacity) &&
                  poke(thread, name.address, &it, MIN(capacity, size)) && poke(thread, name.size, &size, sizeof size);
  return is_given ? 0 : -EFAULT;
}

static long check_destination(struct thread *thread, struct socket_name name) {
  struct {
    union any_address address;
    char end;
  } it = {0};
  struct endpoint endpoint;
  if (!peek(thread, name.address, &it, MIN((socklen_t)name.size, sizeof it.address))) return -EFAULT;
  if (it.address.any.sa_family == AF_UNIX && it.address.local.sun_path[0]) {
    // A read-only mount does not protect a Unix socket of the host.
    char path[PATH_MAX];
    struct stat status;
    long copy = in_scratch(&it, sizeof it) + (long)offsetof(struct sockaddr_un, sun_path);
    if (!resolve_path(thread, (struct path_at){AT_FDCWD, copy}, path) || stat(path, &status) < 0) return -errno;
    return is_own_device(status.st_dev) ? 0 : -ECONNREFUSED;
  }
  // Programs connect a UDP socket just to learn their own address, so only a send is refused.
  if (thread->call == SYS_connect || peek_endpoint(thread, name, 0, &endpoint) < 0) return 0;
  return is_local(endpoint.address) ? 0 : refuse(thread, UNSUPPORTED, ENETUNREACH, "UDP between nodes");
}

long check_send(struct thread *thread, const struct descriptor *descriptor, struct socket_name name) {
  union any_address peer = {0};
  socklen_t size = sizeof peer;
  if (name.address && (socklen_t)name.size > 0) return check_destination(thread, name);
  if (!S_ISSOCK(descriptor->mode) || getpeername(descriptor->file, &peer.any, &size) < 0) return 0;
  if (peer.any.sa_family == AF_UNIX) return 0;
  return check_destination(thread, (struct socket_name){in_scratch(&peer, sizeof peer), size});
}

void use_socket_timeout(struct thread *thread, const struct descriptor *descriptor, int option) {
  struct timeval timeout = {0};
  if (!S_ISSOCK(descriptor->mode) || thread->attempt.is_retry) return;
  getsockopt(descriptor->file, SOL_SOCKET, option, &timeout, &(socklen_t){sizeof timeout});
  if (timerisset(&timeout)) set_timeout(thread, ns_of(timeout.tv_sec, timeout.tv_usec * NS_PER_US));
}

long on_socket(struct thread *thread) {
  const __auto_type call = thread->args.socket;
  static uint32_t last_id = 1;
  int family = call.family, type = call.type, protocol = call.protocol;
  if (family == AF_UNIX || family == AF_NETLINK) return PASS;
  if (family != AF_INET && family != AF_INET6) return refuse(thread, ABSENT, EAFNOSUPPORT, "an unusual kind of socket");
  if ((type & ~SOCKET_FLAGS) != SOCK_STREAM) return PASS;
  if (protocol != 0 && protocol != IPPROTO_TCP) return -EPROTONOSUPPORT;
  struct socket *socket = add_socket(family, last_id += 2);
  long number = open_proxy(thread, type & SOCKET_FLAGS, &tcp_type, socket, &socket->proxy);
  if (number < 0) remove_socket(socket);
  return number;
}

// Whether the socket takes the connections of one version of IP.
static bool covers(const struct socket *socket, bool is_ipv6) {
  bool is_dual = socket->local.address == INADDR_ANY && !int_option(socket, IPPROTO_IPV6, IPV6_V6ONLY);
  return socket->local.is_ipv6 == is_ipv6 || (socket->local.is_ipv6 && is_dual);
}

static bool both_have(const struct socket *one, const struct socket *other, int option) {
  return int_option(one, SOL_SOCKET, option) && int_option(other, SOL_SOCKET, option);
}

static bool is_address_in_use(const struct socket *socket) {
  collect_closed_proxies();
  for (const struct socket *it = sockets; it; it = it->next) {
    if (it == socket || it->local.port != socket->local.port || it->is_broken) continue;
    bool overlaps = !it->local.address || !socket->local.address || it->local.address == socket->local.address;
    if (!overlaps || !(covers(it, socket->local.is_ipv6) || covers(socket, it->local.is_ipv6))) continue;
    if (!both_have(it, socket, SO_REUSEPORT) && (it->state == LISTENING || !both_have(it, socket, SO_REUSEADDR)))
      return true;
  }
  return false;
}

static void choose_port(struct socket *socket) {
  while (socket->local.port == 0) {
    uint16_t port = FIRST_EPHEMERAL_PORT + random_below(FOR_PORTS, EPHEMERAL_PORTS);
    const struct socket *it = sockets;
    while (it && it->local.port != port) it = it->next;
    if (!it) socket->local.port = port;
  }
}

long on_bind(struct thread *thread) {
  struct socket *socket = tcp_socket(thread);
  if (!socket) return PASS;
  struct endpoint before = socket->local, wanted;
  long result = peek_endpoint(thread, thread->args.named.name, EADDRNOTAVAIL, &wanted);
  if (result < 0) return result;
  if (before.port != 0) return -EINVAL;
  if (!is_local(wanted.address)) return -EADDRNOTAVAIL;
  socket->local = wanted;
  choose_port(socket);
  if (!is_address_in_use(socket)) return 0;
  socket->local = before;
  return -EADDRINUSE;
}

long on_listen(struct thread *thread) {
  struct socket *socket = tcp_socket(thread);
  if (!socket) return PASS;
  if (socket->state != FRESH) return socket->state == LISTENING ? 0 : -EINVAL;
  choose_port(socket);
  if (is_address_in_use(socket)) return -EADDRINUSE;
  socket->state = LISTENING;
  clear_writable(held_descriptor(thread));
  struct route route = {covers(socket, false) ? socket->local.address : htonl(INADDR_LOOPBACK), socket->local.port, 0,
                        0, 0};
  report(LISTEN, socket->id, &route, sizeof route);
  return 0;
}

// A connect to a Unix socket blocks while the listener's queue is full.
static long connect_real(struct thread *thread) {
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

static long begin_connect(struct thread *thread, struct socket *socket) {
  struct endpoint *local = &socket->local, *remote = &socket->remote;
  long result = peek_endpoint(thread, thread->args.named.name, ENETUNREACH, remote);
  if (result < 0) return result;
  if (remote->address == INADDR_ANY) remote->address = htonl(INADDR_LOOPBACK);
  if (local->address == INADDR_ANY)
    local->address = is_loopback(remote->address) ? htonl(INADDR_LOOPBACK) : configuration.address;
  local->is_ipv6 = remote->is_ipv6;
  choose_port(socket);
  socket->state = CONNECTING;
  socket->is_outcome_unreported = true;
  clear_writable(held_descriptor(thread));
  struct route route = {local->address, local->port, remote->address, remote->port, 0};
  report(CONNECT, socket->id, &route, sizeof route);
  report_keep_alive(socket);
  return 0;
}

long on_connect(struct thread *thread) {
  struct socket *socket = tcp_socket(thread);
  if (!socket) return connect_real(thread);
  bool is_first = socket->state == FRESH || thread->attempt.is_retry;
  long result = socket->state == FRESH ? begin_connect(thread, socket) : 0;
  if (result < 0) return result;
  const struct descriptor *descriptor = held_descriptor(thread);
  if (socket->state == CONNECTING && !socket->is_broken)
    return await_socket(thread, descriptor, 0, SO_SNDTIMEO, is_first ? EINPROGRESS : EALREADY);
  if (socket->state == CONNECTING) return socket->error ? take_error(descriptor) : -ECONNABORTED;
  result = socket->is_outcome_unreported ? 0 : -EISCONN;
  socket->is_outcome_unreported = false;
  return result;
}

static long accept_real(struct thread *thread, struct descriptor *descriptor) {
  int is_listening = 0;
  if (descriptor) getsockopt(descriptor->file, SOL_SOCKET, SO_ACCEPTCONN, &is_listening, &(socklen_t){sizeof(int)});
  if (!is_listening || is_nonblocking(descriptor) || is_ready(descriptor, POLLIN)) return PASS;
  use_socket_timeout(thread, descriptor, SO_RCVTIMEO);
  if (has_expired(thread)) return -EAGAIN;
  watch(thread, descriptor, POLLIN);
  return block(thread, RESTARTS);
}

long on_accept(struct thread *thread) {
  struct descriptor *descriptor = held_descriptor(thread);
  const struct socket *listener = tcp_socket(thread);
  if (!listener) return accept_real(thread, descriptor);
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
  for (struct socket *it; (it = first_unaccepted(socket));) remove_socket(it);
  report(CLOSED, socket->id, &(uint32_t){0}, sizeof(uint32_t));
  socket->state = FRESH;
  socket->is_broken = true;
  raise_error(socket->proxy);
}

long on_shutdown(struct thread *thread) {
  struct socket *socket = tcp_socket(thread);
  int how = thread->args.shutdown.how;
  note_file_change();
  if (!socket) return PASS;
  if (how != SHUT_RD && how != SHUT_WR && how != SHUT_RDWR) return -EINVAL;
  if (socket->state == LISTENING) {
    if (how != SHUT_WR) stop_listening(socket);
    return 0;
  }
  if (socket->state != ESTABLISHED || socket->is_broken) return -ENOTCONN;
  if (how != SHUT_RD && !socket->has_sent_end) {
    socket->has_sent_end = true;
    report(SENT, socket->id, NULL, 0);
    raise_writable(socket->proxy);
  }
  if (how != SHUT_WR) {
    socket->has_received_end = true;
    raise_end_of_stream(socket->proxy);
  }
  return 0;
}

// getsockname and getpeername
long on_socket_name(struct thread *thread) {
  const struct socket *socket = tcp_socket(thread);
  if (!socket) return PASS;
  if (thread->call == SYS_getsockname)
    return give_endpoint(thread, thread->args.named.name, socket->family, socket->local);
  if (socket->state != ESTABLISHED || socket->is_broken) return -ENOTCONN;
  return give_endpoint(thread, thread->args.named.name, socket->family, socket->remote);
}
