// The control messages of datagrams. QUIC libraries use them for ECN, for their own address, and to send many segments
// at once.
#include <net/if.h>

#include "sockets.h"

#define MAX_CONTROL_BYTES 4096

// Returns 0 or an error. -1 stands for the socket's own value.
static long take_byte(const struct cmsghdr *message, int least, int *to) {
  size_t size = message->cmsg_len - CMSG_LEN(0);
  bool may_be_short = message->cmsg_level == IPPROTO_IP && message->cmsg_type == IP_TOS;
  int value = 0;
  if (size != sizeof value && (size != 1 || !may_be_short)) return -EINVAL;
  memcpy(&value, CMSG_DATA(message), size);
  if (value < least || value > UINT8_MAX) return -EINVAL;
  if (value >= 0) *to = value;
  return 0;
}

static long take_source(uint32_t address, struct queued_datagram *datagram) {
  if (address != INADDR_ANY) datagram->from.address = address;
  return is_local(address) ? 0 : -ENETUNREACH;
}

// Linux ignores the messages of the other version of IP. We also ignore those for pacing and routing.
static long take_control(const struct cmsghdr *message, struct queued_datagram *datagram, size_t *segment_bytes) {
  int level = message->cmsg_level, type = message->cmsg_type;
  size_t size = message->cmsg_len - CMSG_LEN(0);
  const void *data = CMSG_DATA(message);
  if (level == IPPROTO_UDP) {
    if (type != UDP_SEGMENT || size != sizeof(uint16_t)) return -EINVAL;
    *segment_bytes = *(const uint16_t *)data;
  } else if (level == IPPROTO_IPV6 && datagram->to.is_ipv6) {
    if (type == IPV6_TCLASS) return take_byte(message, -1, &datagram->traffic_class);
    if (type == IPV6_HOPLIMIT) return take_byte(message, -1, &datagram->hop_limit);
  } else if (level == IPPROTO_IPV6 && type == IPV6_PKTINFO) {
    const struct in6_pktinfo *info = data;
    return size < sizeof *info ? -EINVAL : take_source(info->ipi6_addr.s6_addr32[3], datagram);
  } else if (level == IPPROTO_IP && !datagram->to.is_ipv6) {
    const struct in_pktinfo *info = data;
    if (type == IP_TOS) return take_byte(message, 0, &datagram->traffic_class);
    if (type == IP_TTL) return take_byte(message, 1, &datagram->hop_limit);
    if (type == IP_PKTINFO) return size != sizeof *info ? -EINVAL : take_source(info->ipi_spec_dst.s_addr, datagram);
  }
  return 0;
}

long take_controls(const struct thread *thread, const struct msghdr *header, struct queued_datagram *datagram,
                   size_t *segment_bytes) {
  static _Alignas(long) char bytes[MAX_CONTROL_BYTES];
  size_t size = header->msg_controllen;
  if (size > sizeof bytes) return -ENOBUFS;
  if (!peek(thread, (long)header->msg_control, bytes, size)) return -EFAULT;
  long result = 0;
  for (size_t at = 0; result == 0 && at + sizeof(struct cmsghdr) <= size;) {
    const struct cmsghdr *message = (const struct cmsghdr *)(bytes + at);
    if (message->cmsg_len < sizeof *message || message->cmsg_len > size - at) return -EINVAL;
    result = take_control(message, datagram, segment_bytes);
    at += CMSG_ALIGN(message->cmsg_len);
  }
  return result;
}

struct answer {
  const struct socket *socket;
  struct msghdr *header;
  size_t size;
  _Alignas(long) char bytes[512];
};

// Adds a message if the option is on. As in Linux, the last one that fits in part is cut short.
static void add(struct answer *answer, int level, int option, int type, const void *data, size_t size) {
  if (!int_option(answer->socket, level, option)) return;
  size_t room = answer->header->msg_control ? answer->header->msg_controllen - answer->size : 0;
  if (room < CMSG_LEN(size)) answer->header->msg_flags |= MSG_CTRUNC;
  if (room < CMSG_LEN(0)) return;
  CHECK(answer->size + CMSG_SPACE(size) <= sizeof answer->bytes);
  struct cmsghdr message = {.cmsg_len = MIN(CMSG_LEN(size), room), .cmsg_level = level, .cmsg_type = type};
  memcpy(answer->bytes + answer->size, &message, sizeof message);
  memcpy(answer->bytes + answer->size + sizeof message, data, size);
  answer->size += MIN(CMSG_SPACE(size), room);
}

static unsigned interface_of(struct endpoint destination) {
  static unsigned ethernet;
  if (!ethernet) ethernet = if_nametoindex("eth0") ?: 1;
  return destination.address == configuration.address ? ethernet : 1;
}

// In the order of Linux. UDP_GRO needs none, because Linux is free not to merge datagrams.
void give_controls(const struct thread *thread, const struct socket *socket, const struct queued_datagram *datagram,
                   struct msghdr *header) {
  struct answer it = {socket, header, 0, ""};
  int64_t in_ns[] = {datagram->arrived_wall_ns / NS_PER_S, datagram->arrived_wall_ns % NS_PER_S};
  int64_t in_us[] = {in_ns[0], in_ns[1] / NS_PER_US};
  union any_address to;
  add(&it, SOL_SOCKET, SO_TIMESTAMP, SCM_TIMESTAMP, in_us, sizeof in_us);
  add(&it, SOL_SOCKET, SO_TIMESTAMPNS, SCM_TIMESTAMPNS, in_ns, sizeof in_ns);
  if (datagram->earlier_drops)
    add(&it, SOL_SOCKET, SO_RXQ_OVFL, SO_RXQ_OVFL, &datagram->earlier_drops, sizeof(uint32_t));
  address_of(AF_INET6, datagram->to, &to);
  struct in6_pktinfo ipv6_info = {to.ipv6.sin6_addr, interface_of(datagram->to)};
  add(&it, IPPROTO_IPV6, IPV6_RECVPKTINFO, IPV6_PKTINFO, &ipv6_info, sizeof ipv6_info);
  if (datagram->to.is_ipv6) {
    add(&it, IPPROTO_IPV6, IPV6_RECVHOPLIMIT, IPV6_HOPLIMIT, &datagram->hop_limit, sizeof(int));
    add(&it, IPPROTO_IPV6, IPV6_RECVTCLASS, IPV6_TCLASS, &datagram->traffic_class, sizeof(int));
    add(&it, IPPROTO_IPV6, IPV6_RECVORIGDSTADDR, IPV6_ORIGDSTADDR, &to, sizeof to.ipv6);
  } else {
    address_of(AF_INET, datagram->to, &to);
    struct in_pktinfo info = {(int)interface_of(datagram->to), to.ipv4.sin_addr, to.ipv4.sin_addr};
    add(&it, IPPROTO_IP, IP_PKTINFO, IP_PKTINFO, &info, sizeof info);
    add(&it, IPPROTO_IP, IP_RECVTTL, IP_TTL, &datagram->hop_limit, sizeof(int));
    add(&it, IPPROTO_IP, IP_RECVTOS, IP_TOS, &datagram->traffic_class, 1);
    add(&it, IPPROTO_IP, IP_RECVORIGDSTADDR, IP_ORIGDSTADDR, &to, sizeof to.ipv4);
  }
  header->msg_controllen = poke(thread, (long)header->msg_control, it.bytes, it.size) ? it.size : 0;
}
