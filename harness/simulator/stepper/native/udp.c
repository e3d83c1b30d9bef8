// Sends and receives datagrams. Those within the node arrive at once, as in Linux. The others go through the
// controller.
#include "sockets.h"

#define HEADER_BYTES 28
#define MAX_DATAGRAM_BYTES (LOOPBACK_MTU - HEADER_BYTES)
#define MAX_SEGMENTS 128
// About what Linux charges to the receive buffer for each datagram, in addition to its bytes.
#define OVERHEAD_BYTES 768

static void close_udp(void *object) {
  struct socket *socket = object;
  if (socket->local.port != 0) report(PORT_CLOSED, socket->local.port, NULL, 0);
  free_socket(socket);
}

// Reads go to `receive_udp`, which needs their header too.
const struct proxy_type udp_type = {NULL, close_udp};

// As in Linux, the socket also gives up an address and a port that the program did not ask for.
static void disconnect(struct socket *socket) {
  if (socket->local.port != socket->wanted.port) report(PORT_CLOSED, socket->local.port, NULL, 0);
  socket->local = socket->wanted;
  socket->state = FRESH;
}

long connect_udp(struct thread *thread, struct socket *socket) {
  sa_family_t family;
  struct endpoint remote;
  if (!peek(thread, thread->args.named.name.address, &family, sizeof family)) return -EFAULT;
  if (family == AF_UNSPEC) {
    disconnect(socket);
    return 0;
  }
  long result = peek_destination(thread, socket, thread->args.named.name, &remote);
  if (result < 0) return result;
  socket->local = source_for(socket, remote);
  socket->remote = remote;
  socket->state = ESTABLISHED;
  return 0;
}

// Returns 0, or why the datagram was dropped.
static int enqueue(struct queued_datagram datagram, const char *bytes) {
  collect_closed_proxies();
  struct socket *socket = find_receiver(false, datagram.from, datagram.to);
  if (!socket) return ECONNREFUSED;
  if (socket->received.size + (size_t)socket->queued_datagrams * OVERHEAD_BYTES > buffer_bytes(socket, SO_RCVBUF)) {
    socket->dropped_datagrams++;
    return ENOBUFS;
  }
  datagram.arrived_wall_ns = WALL_NOW;
  datagram.earlier_drops = socket->dropped_datagrams;
  char *entry = append_bytes(&socket->received, sizeof datagram + datagram.size);
  memcpy(entry, &datagram, sizeof datagram);
  memcpy(entry + sizeof datagram, bytes, datagram.size);
  socket->queued_datagrams++;
  raise_readable(socket->proxy);
  return 0;
}

// Only a connected socket learns that the port was closed. A proxy's POLLERR would be final, so it gets POLLIN.
static void note_refusal(const struct queued_datagram *datagram) {
  struct socket *socket = find_receiver(false, datagram->to, datagram->from);
  if (!socket || socket->state != ESTABLISHED) return;
  socket->error = ECONNREFUSED;
  raise_readable(socket->proxy);
}

void on_datagram_frame(const struct frame *frame) {
  const struct datagram *it = (const struct datagram *)frame->data;
  struct queued_datagram datagram = {.from = {it->from_address, it->from_port, false},
                                     .to = {it->to_address, it->to_port, false},
                                     .size = frame->size - sizeof *it,
                                     .traffic_class = (int)it->traffic_class,
                                     .hop_limit = (int)it->hop_limit};
  if (frame->type == DATAGRAM_REFUSED) note_refusal(&datagram);
  else report(DATAGRAM_QUEUED, enqueue(datagram, frame->data + sizeof *it), NULL, 0);
}

static void transmit(const struct socket *socket, const struct queued_datagram *it, const char *bytes) {
  struct datagram header = {it->from.address, it->from.port,     it->to.address,
                            it->to.port,      it->traffic_class, it->hop_limit};
  hash_bytes(&header, sizeof header);
  hash_bytes(bytes, it->size);
  if (is_local(it->to.address)) {
    if (enqueue(*it, bytes) == ECONNREFUSED) note_refusal(it);
    return;
  }
  char *frame = begin_report(DATAGRAM_SENT, socket->state == ESTABLISHED, sizeof header + it->size);
  memcpy(frame, &header, sizeof header);
  memcpy(frame + sizeof header, bytes, it->size);
}

// Sets everything that does not come from control messages. Returns 0 or an error.
static long address_datagram(struct thread *thread, struct socket *socket, const struct msghdr *header,
                             struct queued_datagram *it) {
  it->to = socket->remote;
  if (header->msg_name && header->msg_namelen > 0) {
    long result = peek_destination(thread, socket, name_in(header), &it->to);
    if (result < 0 || it->to.port == 0) return result ?: -EINVAL;
  } else if (socket->state != ESTABLISHED) {
    return -EDESTADDRREQ;
  }
  if (is_group(it->to.address)) return refuse(thread, UNSUPPORTED, ENETUNREACH, "multicast or broadcast");
  it->from = source_for(socket, it->to);
  int level = it->to.is_ipv6 ? IPPROTO_IPV6 : IPPROTO_IP;
  it->traffic_class = int_option(socket, level, it->to.is_ipv6 ? IPV6_TCLASS : IP_TOS);
  it->hop_limit = int_option(socket, level, it->to.is_ipv6 ? IPV6_UNICAST_HOPS : IP_TTL);
  return 0;
}

// A datagram that does not fit into one packet is fragmented, unless it is a segment or the program forbids that.
static long check_size(const struct socket *socket, struct endpoint to, size_t size, size_t segment_bytes) {
  int discovery = int_option(socket, IPPROTO_IP, IP_MTU_DISCOVER);
  bool is_one_packet = segment_bytes || discovery == IP_PMTUDISC_DO || discovery == IP_PMTUDISC_PROBE;
  size_t limit = is_one_packet && !is_local(to.address) ? ETHERNET_MTU - HEADER_BYTES : MAX_DATAGRAM_BYTES;
  if (size > MAX_DATAGRAM_BYTES || MIN(size, segment_bytes ?: size) > limit) return -EMSGSIZE;
  return segment_bytes && size > segment_bytes * MAX_SEGMENTS ? -EINVAL : 0;
}

long send_udp(struct thread *thread, const struct buffers *buffers, const struct msghdr *header, int flags) {
  static char bytes[MAX_DATAGRAM_BYTES];
  struct socket *socket = socket_of(thread);
  struct queued_datagram datagram = {0};
  size_t segment_bytes = int_option(socket, IPPROTO_UDP, UDP_SEGMENT), done = 0;
  if (flags & MSG_OOB) return -EOPNOTSUPP;
  if (flags & MSG_MORE || int_option(socket, IPPROTO_UDP, UDP_CORK))
    return refuse(thread, UNSUPPORTED, EOPNOTSUPP, "UDP_CORK or MSG_MORE for a datagram");
  long result = address_datagram(thread, socket, header, &datagram);
  if (result == 0) result = take_controls(thread, header, &datagram, &segment_bytes);
  if (result == 0) result = check_size(socket, datagram.to, buffers->size, segment_bytes);
  if (result == 0) result = take_error(held_descriptor(thread));
  if (result < 0) return result;
  if (socket->has_sent_end) return -EPIPE;
  if (!gather(thread, buffers, 0, bytes, buffers->size)) return -EFAULT;
  do {
    datagram.size = MIN(buffers->size - done, segment_bytes ?: buffers->size);
    transmit(socket, &datagram, bytes + done);
    done += datagram.size;
  } while (done < buffers->size);
  return (long)done;
}

static struct queued_datagram first_datagram(const struct socket *socket) {
  struct queued_datagram it = {0};
  if (socket->queued_datagrams > 0) memcpy(&it, socket->received.data + socket->received.start, sizeof it);
  return it;
}

int next_datagram_bytes(const struct socket *socket) { return (int)first_datagram(socket).size; }

long receive_udp(struct thread *thread, const struct buffers *buffers, struct msghdr *header, int flags) {
  struct socket *socket = socket_of(thread);
  const struct descriptor *descriptor = held_descriptor(thread);
  if (flags & MSG_ERRQUEUE) return -EAGAIN;
  if (socket->error) return take_error(descriptor);
  if (socket->queued_datagrams == 0) {
    header->msg_namelen = header->msg_controllen = header->msg_flags = 0;
    if (socket->has_received_end && !(flags & MSG_DONTWAIT) && !is_nonblocking(descriptor)) return 0;
    return await_socket(thread, descriptor, flags, SO_RCVTIMEO, EAGAIN);
  }
  struct queued_datagram it = first_datagram(socket);
  union any_address sender;
  socklen_t name_size = header->msg_name ? address_of(socket->family, it.from, &sender) : 0;
  size_t size = MIN(it.size, buffers->size);
  if (!scatter(thread, buffers, 0, socket->received.data + socket->received.start + sizeof it, size) ||
      !poke(thread, (long)header->msg_name, &sender, MIN(name_size, header->msg_namelen)))
    return -EFAULT;
  header->msg_namelen = name_size;
  header->msg_flags = size < it.size ? MSG_TRUNC : 0;
  give_controls(thread, socket, &it, header);
  if (!(flags & MSG_PEEK)) {
    consume_bytes(&socket->received, sizeof it + it.size);
    if (--socket->queued_datagrams == 0) clear_readable(descriptor);
  }
  return flags & MSG_TRUNC ? it.size : (long)size;
}

// Returns 0 or an error.
static long transfer_entry(struct thread *thread, long address, int flags) {
  static struct buffers buffers;
  struct mmsghdr it;
  if (!peek(thread, address, &it, sizeof it)) return -EFAULT;
  long result = describe_vector(thread, (long)it.msg_hdr.msg_iov, it.msg_hdr.msg_iovlen, &buffers);
  if (result < 0) return result;
  if (thread->call == SYS_sendmmsg) result = send_udp(thread, &buffers, &it.msg_hdr, flags);
  else result = receive_udp(thread, &buffers, &it.msg_hdr, flags);
  it.msg_len = result;
  return result < 0 ? result : give(thread, address, &it, sizeof it);
}

// As in Linux, the timeout of recvmmsg is checked only after each datagram.
long transfer_udp_batch(struct thread *thread) {
  const __auto_type call = thread->args.sendmmsg;
  const struct socket *socket = socket_of(thread);
  bool is_receive = thread->call == SYS_recvmmsg, has_timeout = is_receive && call.timeout;
  size_t *done = &thread->attempt.done_bytes;
  int64_t timeout_ns = 0, *end_ns = &thread->attempt.batch_end_ns;
  long result = has_timeout ? peek_timespec(thread, call.timeout, &timeout_ns) : 0;
  if (!thread->attempt.is_retry) *end_ns = has_timeout ? NOW + timeout_ns : NEVER;
  while (result == 0 && *done < MIN(call.count, IOV_MAX)) {
    int flags = call.flags | (*done > 0 && call.flags & MSG_WAITFORONE ? MSG_DONTWAIT : 0);
    // The next call reports the error.
    if (is_receive && *done > 0 && (socket->error || NOW >= *end_ns)) break;
    if (is_receive && *done > 0 && socket->queued_datagrams == 0) {
      if (socket->has_received_end) break;
      return await_socket(thread, held_descriptor(thread), flags, SO_RCVTIMEO, EAGAIN);
    }
    result = transfer_entry(thread, call.messages + (long)(*done * sizeof(struct mmsghdr)), flags);
    *done += result == 0;
  }
  return *done > 0 ? (long)*done : result;
}
