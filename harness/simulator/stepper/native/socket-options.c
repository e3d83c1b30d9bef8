// The options of TCP sockets. All are kept, and those of timeouts, keep-alives, addresses and lingering have an effect.
#include <netinet/tcp.h>

#include "tcp.h"

static const struct {
  int level, name, value;
} defaults[] = {
    {SOL_SOCKET, SO_TYPE, SOCK_STREAM}, {SOL_SOCKET, SO_PROTOCOL, IPPROTO_TCP}, {SOL_SOCKET, SO_RCVBUF, 131072},
    {SOL_SOCKET, SO_SNDBUF, 131072},    {SOL_SOCKET, SO_RCVLOWAT, 1},           {IPPROTO_IP, IP_TTL, 64},
    {IPPROTO_TCP, TCP_MAXSEG, 1448},    {IPPROTO_TCP, TCP_KEEPIDLE, 7200},      {IPPROTO_TCP, TCP_KEEPINTVL, 75},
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

void report_keep_alive(const struct socket *socket) {
  uint32_t values[] = {int_option(socket, SOL_SOCKET, SO_KEEPALIVE) ? int_option(socket, IPPROTO_TCP, TCP_KEEPIDLE) : 0,
                       int_option(socket, IPPROTO_TCP, TCP_KEEPINTVL), int_option(socket, IPPROTO_TCP, TCP_KEEPCNT),
                       int_option(socket, IPPROTO_TCP, TCP_USER_TIMEOUT)};
  if (socket->state == CONNECTING || socket->state == ESTABLISHED)
    report(KEEP_ALIVE, socket->id, values, sizeof values);
}

static bool is_about_keep_alive(int level, int name) {
  if (level == SOL_SOCKET) return name == SO_KEEPALIVE;
  return level == IPPROTO_TCP &&
         (name == TCP_KEEPIDLE || name == TCP_KEEPINTVL || name == TCP_KEEPCNT || name == TCP_USER_TIMEOUT);
}

long on_set_option(struct thread *thread) {
  const __auto_type call = thread->args.option;
  struct socket *socket = object_of(held_descriptor(thread), &tcp_type);
  if (!socket) return PASS;
  struct socket_option it = {call.level, call.name, call.size, ""};
  it.size = MIN(it.size, sizeof it.value);
  if (!peek(thread, call.value, it.value, it.size)) return -EFAULT;
  bool is_general = it.level == SOL_SOCKET;
  // These need features of the kernel that not every machine has.
  if ((is_general && it.name == SO_ZEROCOPY) || (it.level == IPPROTO_TCP && it.name == TCP_ULP) ||
      (it.level == IPPROTO_IPV6 && socket->family != AF_INET6))
    return -ENOPROTOOPT;
  // Linux doubles the size of a buffer, for its own records.
  int *number = (int *)it.value;
  if (is_general && (it.name == SO_RCVBUF || it.name == SO_SNDBUF)) *number = 2 * MIN(MAX(*number, 2304), 212992);
  store(socket, &it);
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
  const struct socket *socket = object_of(held_descriptor(thread), &tcp_type);
  if (!socket) return PASS;
  int level = thread->args.option.level, name = thread->args.option.name, value = int_option(socket, level, name);
  const struct socket_option *entry = entry_of(socket, level, name);
  static const char zeros[16];
  if (entry) return give_option(thread, entry->value, entry->size);
  if (level == IPPROTO_TCP && name == TCP_INFO) return give_info(thread, socket);
  if (level == IPPROTO_IP && name == IP_OPTIONS) return give_option(thread, zeros, 0);
  if (level != SOL_SOCKET) return give_option(thread, &value, sizeof value);
  if (name == SO_RCVTIMEO || name == SO_SNDTIMEO) return give_option(thread, zeros, sizeof(struct timeval));
  if (name == SO_LINGER) return give_option(thread, zeros, sizeof(struct linger));
  if (name == SO_ERROR) value = (int)-take_error(held_descriptor(thread));
  if (name == SO_DOMAIN) value = socket->family;
  if (name == SO_ACCEPTCONN) value = socket->state == LISTENING;
  return give_option(thread, &value, sizeof value);
}
