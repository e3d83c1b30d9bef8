// The addresses and ports of TCP and UDP sockets: which are free, and which socket gets a packet.
#include <arpa/inet.h>

#include "sockets.h"

#define FIRST_EPHEMERAL_PORT 32768
#define EPHEMERAL_PORTS 28232
#define TIME_WAIT_NS (60 * NS_PER_S)

static bool is_loopback(uint32_t address) { return ntohl(address) >> IN_CLASSA_NSHIFT == IN_LOOPBACKNET; }

bool is_local(uint32_t address) {
  return address == INADDR_ANY || is_loopback(address) || address == configuration.address;
}

bool is_group(uint32_t address) {
  return IN_MULTICAST(ntohl(address)) || address == INADDR_BROADCAST ||
         address == (configuration.address | htonl(IN_CLASSC_HOST));
}

bool is_same_endpoint(struct endpoint one, struct endpoint other) {
  return one.address == other.address && one.port == other.port;
}

// `unknown` is the error for an IPv6 address that no host has.
static long peek_endpoint(const struct thread *thread, const struct socket *socket, struct socket_name name,
                          int unknown, struct endpoint *to) {
  union any_address it = {0};
  if (!peek(thread, name.address, &it, MIN((socklen_t)name.size, sizeof it))) return -EFAULT;
  const struct in6_addr *ipv6 = &it.ipv6.sin6_addr;
  *to = (struct endpoint){it.ipv4.sin_addr.s_addr, ntohs(it.ipv4.sin_port), false};
  if (it.any.sa_family == AF_INET) return (socklen_t)name.size < sizeof it.ipv4 ? -EINVAL : 0;
  if (it.any.sa_family != AF_INET6 || socket->family != AF_INET6) return -EAFNOSUPPORT;
  to->is_ipv6 = !IN6_IS_ADDR_V4MAPPED(ipv6);
  to->address = IN6_IS_ADDR_LOOPBACK(ipv6) ? htonl(INADDR_LOOPBACK) : ipv6->s6_addr32[3];
  return to->is_ipv6 && !IN6_IS_ADDR_LOOPBACK(ipv6) && !IN6_IS_ADDR_UNSPECIFIED(ipv6) ? -unknown : 0;
}

// Whether the socket takes the packets of one version of IP.
static bool covers(const struct socket *socket, bool is_ipv6) {
  bool is_dual = socket->local.address == INADDR_ANY && !int_option(socket, IPPROTO_IPV6, IPV6_V6ONLY);
  return socket->local.is_ipv6 == is_ipv6 || (socket->local.is_ipv6 && is_dual);
}

long peek_destination(const struct thread *thread, const struct socket *socket, struct socket_name name,
                      struct endpoint *to) {
  long result = peek_endpoint(thread, socket, name, ENETUNREACH, to);
  if (result < 0) return result;
  if (!to->is_ipv6 && int_option(socket, IPPROTO_IPV6, IPV6_V6ONLY)) return -ENETUNREACH;
  if (to->address == INADDR_ANY) to->address = socket->wanted.address ?: htonl(INADDR_LOOPBACK);
  return is_loopback(socket->wanted.address) && !is_local(to->address) && !is_group(to->address) ? -EINVAL : 0;
}

socklen_t address_of(int family, struct endpoint endpoint, union any_address *to) {
  memset(to, 0, sizeof *to);
  to->ipv4.sin_family = family;
  to->ipv4.sin_port = htons(endpoint.port);
  if (family == AF_INET) {
    to->ipv4.sin_addr.s_addr = endpoint.address;
    return sizeof to->ipv4;
  }
  if (endpoint.is_ipv6) {
    to->ipv6.sin6_addr = endpoint.address == INADDR_ANY ? in6addr_any : in6addr_loopback;
  } else {
    to->ipv6.sin6_addr.s6_addr32[2] = htonl(0xffff);
    to->ipv6.sin6_addr.s6_addr32[3] = endpoint.address;
  }
  return sizeof to->ipv6;
}

long give_endpoint(struct thread *thread, struct socket_name name, int family, struct endpoint endpoint) {
  union any_address it;
  socklen_t capacity, size = address_of(family, endpoint, &it);
  bool is_given = peek(thread, name.size, &capacity, sizeof capacity) &&
                  poke(thread, name.address, &it, MIN(capacity, size)) && poke(thread, name.size, &size, sizeof size);
  return is_given ? 0 : -EFAULT;
}

static bool both_have(const struct socket *one, const struct socket *other, int option) {
  return int_option(one, SOL_SOCKET, option) && int_option(other, SOL_SOCKET, option);
}

static void end_time_waits(int64_t until_ns) {
  for (struct socket *it = sockets, *next; it; it = next) {
    next = it->next;
    if (it->state == TIME_WAIT && it->time_wait_end_ns <= until_ns) free_socket(it);
  }
}

void forget_time_waits(void) { end_time_waits(NEVER); }

// The latest connection of an address stands for the earlier ones.
void enter_time_wait(struct socket *socket) {
  for (struct socket *it = sockets; it; it = it->next)
    if (it->state == TIME_WAIT && is_same_endpoint(it->local, socket->local)) it->time_wait_end_ns = NOW;
  end_time_waits(NOW);
  socket->state = TIME_WAIT;
  socket->time_wait_end_ns = NOW + TIME_WAIT_NS;
  socket->proxy = NULL;
}

bool is_address_in_use(const struct socket *socket) {
  collect_closed_proxies();
  end_time_waits(NOW);
  for (const struct socket *it = sockets; it; it = it->next) {
    if (it == socket || it->local.port != socket->local.port || it->is_broken || is_tcp(it) != is_tcp(socket)) continue;
    bool overlaps = !it->local.address || !socket->local.address || it->local.address == socket->local.address;
    if (!overlaps || !(covers(it, socket->local.is_ipv6) || covers(socket, it->local.is_ipv6))) continue;
    if (both_have(it, socket, SO_REUSEPORT) || (it->state != LISTENING && both_have(it, socket, SO_REUSEADDR)))
      continue;
    if (it->state == TIME_WAIT) report(IN_TIME_WAIT, socket->id, &(uint32_t){it->local.port}, sizeof(uint32_t));
    return true;
  }
  return false;
}

void choose_port(struct socket *socket) {
  if (socket->local.port != 0) return;
  while (socket->local.port == 0) {
    uint16_t port = FIRST_EPHEMERAL_PORT + random_below(FOR_PORTS, EPHEMERAL_PORTS);
    const struct socket *it = sockets;
    while (it && it->local.port != port) it = it->next;
    if (!it) socket->local.port = port;
  }
  if (!is_tcp(socket)) report(PORT_OPENED, socket->local.port, NULL, 0);
}

struct endpoint source_for(struct socket *socket, struct endpoint destination) {
  choose_port(socket);
  uint32_t address = socket->wanted.address;
  if (address == INADDR_ANY || is_group(address))
    address = is_loopback(destination.address) ? htonl(INADDR_LOOPBACK) : configuration.address;
  return (struct endpoint){address, socket->local.port, destination.is_ipv6};
}

// The socket that says most about a packet gets it. 0: the packet is not for this socket.
static int rank_of(const struct socket *socket, bool of_tcp, struct endpoint from, struct endpoint to) {
  if (socket->local.port != to.port || (of_tcp ? socket->state != LISTENING : is_tcp(socket))) return 0;
  if (!covers(socket, to.is_ipv6) || (socket->local.address && socket->local.address != to.address)) return 0;
  if (socket->state == ESTABLISHED) return is_same_endpoint(socket->remote, from) ? 5 : 0;
  return 1 + (socket->family == AF_INET) + 2 * (socket->local.address != INADDR_ANY);
}

// With SO_REUSEPORT, a hash of the sender picks among equal sockets. Otherwise the newest gets everything.
struct socket *find_receiver(bool of_tcp, struct endpoint from, struct endpoint to) {
  struct socket *best = NULL;
  int best_rank = 1, equals = 0;
  uint64_t hash = configuration.seed ^ ((uint64_t)from.address << 16 | from.port);
  for (struct socket *it = sockets; it; it = it->next) {
    int rank = rank_of(it, of_tcp, from, to);
    if (rank < best_rank) continue;
    equals = rank == best_rank && int_option(it, SOL_SOCKET, SO_REUSEPORT) ? equals + 1 : 1;
    best_rank = rank;
    hash = (hash ^ hash >> 32) * 0x9e3779b97f4a7c15;
    if ((hash >> 32) % equals == 0) best = it;
  }
  return best;
}

long on_bind(struct thread *thread) {
  struct socket *socket = socket_of(thread);
  if (!socket) return bind_netlink(thread);
  struct endpoint before = socket->local, wanted;
  long result = peek_endpoint(thread, socket, thread->args.named.name, EADDRNOTAVAIL, &wanted);
  if (result < 0) return result;
  if (before.port != 0) return -EINVAL;
  if (!is_local(wanted.address) && !is_group(wanted.address)) return -EADDRNOTAVAIL;
  socket->local = wanted;
  if (wanted.port != 0 && is_address_in_use(socket)) {
    socket->local = before;
    return -EADDRINUSE;
  }
  socket->wanted = wanted;
  if (wanted.port != 0 && !is_tcp(socket)) report(PORT_OPENED, wanted.port, NULL, 0);
  choose_port(socket);
  return 0;
}

// getsockname and getpeername
long on_socket_name(struct thread *thread) {
  const struct socket *socket = socket_of(thread);
  if (!socket) return PASS;
  if (thread->call == SYS_getsockname)
    return give_endpoint(thread, thread->args.named.name, socket->family, socket->local);
  if (socket->state != ESTABLISHED || socket->is_broken) return -ENOTCONN;
  return give_endpoint(thread, thread->args.named.name, socket->family, socket->remote);
}
