// The options and ioctls of TCP and UDP sockets. All options are kept. Those of timeouts, keep-alives, addresses,
// buffers, lingering and control messages have an effect.
#include <linux/sockios.h>
#include <netinet/tcp.h>
#include <sys/ioctl.h>

#include "sockets.h"

#define UDP_BUFFER_BYTES 212992
// The limits on what a program can ask for.
#define MAX_BUFFER_BYTES 4194304U
#define MIN_SEND_BYTES 2304U
#define MIN_RECEIVE_BYTES 1152U

static const struct {
  int level, name, value;
} defaults[] = {
    {SOL_SOCKET, SO_RCVLOWAT, 1},
    {IPPROTO_IP, IP_TTL, 64},
    {IPPROTO_IP, IP_MTU_DISCOVER, IP_PMTUDISC_WANT},
    {IPPROTO_IP, IP_MULTICAST_TTL, 1},
    {IPPROTO_IP, IP_MULTICAST_LOOP, 1},
    {IPPROTO_IPV6, IPV6_UNICAST_HOPS, 64},
    {IPPROTO_TCP, TCP_MAXSEG, 1448},
    {IPPROTO_TCP, TCP_KEEPIDLE, 7200},
    {IPPROTO_TCP, TCP_KEEPINTVL, 75},
    {IPPROTO_TCP, TCP_KEEPCNT, 9},
};

static struct socket_option *entry_of(const struct socket *socket, int level, int name) {
  for (int at = 0; at < socket->option_count; at++)
    if (socket->options[at].level == level && socket->options[at].name == name) return &socket->options[at];
  return NULL;
}

const void *find_option(const struct socket *socket, int level, int name) {
  const struct socket_option *entry = entry_of(socket, level, name);
  return entry ? entry->value : NULL;
}

int int_option(const struct socket *socket, int level, int name) {
  const int *value = find_option(socket, level, name);
  if (value) return *value;
  for (size_t at = 0; at < COUNT(defaults); at++)
    if (defaults[at].level == level && defaults[at].name == name) return defaults[at].value;
  return 0;
}

static void store(struct socket *socket, const struct socket_option *option) {
  struct socket_option *entry = entry_of(socket, option->level, option->name);
  if (!entry) {
    socket->options = grow(socket->options, &socket->option_capacity, socket->option_count + 1, sizeof *entry);
    entry = &socket->options[socket->option_count++];
  }
  *entry = *option;
}

void inherit_options(struct socket *socket, const struct socket *listener) {
  for (int at = 0; at < listener->option_count; at++) store(socket, &listener->options[at]);
}

static bool has_connection(const struct socket *socket) {
  return is_tcp(socket) && (socket->state == CONNECTING || socket->state == ESTABLISHED);
}

size_t buffer_bytes(const struct socket *socket, int option) {
  size_t of_tcp = option == SO_SNDBUF ? socket->tuned_send_bytes : (size_t)policy.receive_bytes;
  return (size_t)int_option(socket, SOL_SOCKET, option) ?: is_tcp(socket) ? of_tcp : UDP_BUFFER_BYTES;
}

void report_receive_buffer(const struct socket *socket) {
  uint32_t size = buffer_bytes(socket, SO_RCVBUF);
  report(RECEIVE_BUFFER, socket->id, &size, sizeof size);
}

void report_keep_alive(const struct socket *socket) {
  uint32_t values[] = {int_option(socket, SOL_SOCKET, SO_KEEPALIVE) ? int_option(socket, IPPROTO_TCP, TCP_KEEPIDLE) : 0,
                       int_option(socket, IPPROTO_TCP, TCP_KEEPINTVL), int_option(socket, IPPROTO_TCP, TCP_KEEPCNT),
                       int_option(socket, IPPROTO_TCP, TCP_USER_TIMEOUT)};
  if (has_connection(socket)) report(KEEP_ALIVE, socket->id, values, sizeof values);
}

static bool is_about_keep_alive(int level, int name) {
  if (level == SOL_SOCKET) return name == SO_KEEPALIVE;
  return level == IPPROTO_TCP &&
         (name == TCP_KEEPIDLE || name == TCP_KEEPINTVL || name == TCP_KEEPCNT || name == TCP_USER_TIMEOUT);
}

static bool has_level(const struct socket *socket, int level) {
  if (level == IPPROTO_IPV6) return socket->family == AF_INET6;
  return level == SOL_SOCKET || level == IPPROTO_IP || level == socket->protocol;
}

long on_set_option(struct thread *thread) {
  const __auto_type call = thread->args.option;
  struct socket *socket = socket_of(thread);
  if (!socket) return PASS;
  struct socket_option it = {call.level, call.name, call.size, ""};
  it.size = MIN(it.size, sizeof it.value);
  if (!peek(thread, call.value, it.value, it.size)) return -EFAULT;
  bool is_general = it.level == SOL_SOCKET;
  // These need features of the kernel that not every machine has.
  if ((is_general && it.name == SO_ZEROCOPY) || (it.level == IPPROTO_TCP && it.name == TCP_ULP) ||
      !has_level(socket, it.level))
    return -ENOPROTOOPT;
  if (is_general && (it.name == SO_RCVBUFFORCE || it.name == SO_SNDBUFFORCE)) return -EPERM;
  // Linux doubles the size of a buffer, for its own records.
  unsigned *number = (unsigned *)it.value, least = it.name == SO_SNDBUF ? MIN_SEND_BYTES : MIN_RECEIVE_BYTES;
  bool is_buffer = is_general && (it.name == SO_RCVBUF || it.name == SO_SNDBUF);
  if (is_buffer) *number = 2 * MIN(MAX(*number, least), MAX_BUFFER_BYTES);
  store(socket, &it);
  if (is_buffer && has_connection(socket)) {
    report_receive_buffer(socket);
    update_writable(socket, held_descriptor(thread));
  }
  if (is_about_keep_alive(it.level, it.name)) report_keep_alive(socket);
  return 0;
}

static long give_option(struct thread *thread, const void *value, socklen_t size) {
  const __auto_type call = thread->args.option;
  socklen_t capacity;
  if (!peek(thread, call.size, &capacity, sizeof capacity)) return -EFAULT;
  size = MIN(size, capacity);
  return poke(thread, call.value, value, size) ? give(thread, call.size, &size, sizeof size) : -EFAULT;
}

static long give_info(struct thread *thread, const struct socket *socket) {
  static const uint8_t states[] = {
      [FRESH] = TCP_CLOSE, [LISTENING] = TCP_LISTEN, [CONNECTING] = TCP_SYN_SENT, [ESTABLISHED] = TCP_ESTABLISHED};
  static struct tcp_info info = {.tcpi_snd_mss = 1448, .tcpi_rcv_mss = 1448, .tcpi_rtt = 1000, .tcpi_snd_cwnd = 10};
  info.tcpi_state = socket->is_broken ? TCP_CLOSE : socket->has_received_end ? TCP_CLOSE_WAIT : states[socket->state];
  return give_option(thread, &info, sizeof info);
}

long on_get_option(struct thread *thread) {
  const struct socket *socket = socket_of(thread);
  if (!socket) return PASS;
  int level = thread->args.option.level, name = thread->args.option.name, value = int_option(socket, level, name);
  const struct socket_option *entry = entry_of(socket, level, name);
  static const char zeros[16];
  if (!has_level(socket, level)) return socket->family == AF_INET ? -EOPNOTSUPP : -ENOPROTOOPT;
  if (entry) return give_option(thread, entry->value, entry->size);
  if (level == IPPROTO_TCP && name == TCP_INFO) return give_info(thread, socket);
  if (level == IPPROTO_IP && name == IP_OPTIONS) return give_option(thread, zeros, 0);
  if ((level == IPPROTO_IP && name == IP_MTU) || (level == IPPROTO_IPV6 && name == IPV6_MTU)) {
    if (socket->state != ESTABLISHED) return -ENOTCONN;
    value = is_local(socket->remote.address) ? LOOPBACK_MTU : ETHERNET_MTU;
  }
  if (level != SOL_SOCKET) return give_option(thread, &value, sizeof value);
  if (name == SO_RCVTIMEO || name == SO_SNDTIMEO) return give_option(thread, zeros, sizeof(struct timeval));
  if (name == SO_LINGER) return give_option(thread, zeros, sizeof(struct linger));
  if (name == SO_ERROR) value = (int)-take_error(held_descriptor(thread));
  if (name == SO_SNDBUF || name == SO_RCVBUF) value = (int)buffer_bytes(socket, name);
  if (name == SO_TYPE) value = is_tcp(socket) ? SOCK_STREAM : SOCK_DGRAM;
  if (name == SO_PROTOCOL) value = socket->protocol;
  if (name == SO_DOMAIN) value = socket->family;
  if (name == SO_ACCEPTCONN) value = socket->state == LISTENING;
  return give_option(thread, &value, sizeof value);
}

long on_ioctl(struct thread *thread) {
  int request = thread->args.control.operation, count = 0;
  if (request == FIONBIO) forget_flags();
  if (request != FIONREAD && request != SIOCOUTQ && request != SIOCOUTQNSD && request != SIOCATMARK)
    return control_interface(thread);
  const struct socket *socket = socket_of(thread);
  if (!socket) return PASS;
  if (request == FIONREAD) count = is_tcp(socket) ? (int)socket->received.size : next_datagram_bytes(socket);
  else if (request != SIOCATMARK && !socket->is_broken) count = (int)socket->unacknowledged_bytes;
  return give(thread, thread->args.control.value, &count, sizeof count);
}
