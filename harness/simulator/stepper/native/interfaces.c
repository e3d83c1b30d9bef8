// The node's network interfaces, as netlink and ioctl describe them. They carry no traffic. A real eth0 would need a
// kernel module, and the kernel's answers have real times and the tunnels of the host.
#include <arpa/inet.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <net/if_arp.h>
#include <sys/ioctl.h>

#include "stepper.h"

// ../machine-files.ts has the same values.
#define GATEWAY htonl(0x0a00fffe)
#define QUEUE_LENGTH 1000
// <linux/if.h> conflicts with the C library's header.
#define HAS_CARRIER 0x10000
#define STATE_UP 6

enum { LOOPBACK = 1, ETHERNET };

struct interface {
  const char *name;
  uint32_t type, flags, mtu, address, prefix;
  unsigned char hardware[6];
};

static struct interface interface_at(int index) {
  uint32_t up = IFF_UP | IFF_RUNNING | HAS_CARRIER;
  if (index == LOOPBACK)
    return (struct interface){"lo", ARPHRD_LOOPBACK, up | IFF_LOOPBACK, 65536, htonl(INADDR_LOOPBACK), 8, {0}};
  struct interface it = {"eth0", ARPHRD_ETHER, up | IFF_BROADCAST | IFF_MULTICAST, 1500, configuration.address,
                         16,     {2, 0x42}};
  memcpy(it.hardware + 2, &it.address, sizeof it.address);
  return it;
}

static bool exists(int index) { return index == LOOPBACK || index == ETHERNET; }

static int index_of(const char *name) {
  for (int index = LOOPBACK; exists(index); index++)
    if (strncmp(name, interface_at(index).name, IFNAMSIZ) == 0) return index;
  return 0;
}

static uint32_t mask_of(struct interface it) { return htonl(UINT32_MAX << (32 - it.prefix)); }

static void add_word(int type, uint32_t value) { add_attribute(type, &value, sizeof value); }

static void add_link(int index) {
  struct interface it = interface_at(index);
  struct ifinfomsg link = {.ifi_type = it.type, .ifi_index = index, .ifi_flags = it.flags};
  add_message(RTM_NEWLINK, &link, sizeof link);
  add_attribute(IFLA_IFNAME, it.name, strlen(it.name) + 1);
  add_word(IFLA_TXQLEN, QUEUE_LENGTH);
  add_attribute(IFLA_OPERSTATE, &(char){index == ETHERNET ? STATE_UP : 0}, 1);
  add_word(IFLA_MTU, it.mtu);
  add_attribute(IFLA_ADDRESS, it.hardware, sizeof it.hardware);
  add_attribute(IFLA_BROADCAST, &(long){index == ETHERNET ? -1 : 0}, sizeof it.hardware);
  add_attribute(IFLA_STATS, &(struct rtnl_link_stats){0}, sizeof(struct rtnl_link_stats));
}

static void add_addresses(int family) {
  for (int index = LOOPBACK; family != AF_INET6 && exists(index); index++) {
    struct interface it = interface_at(index);
    struct ifaddrmsg address = {AF_INET, it.prefix, IFA_F_PERMANENT, index == LOOPBACK ? RT_SCOPE_HOST : 0, index};
    add_message(RTM_NEWADDR, &address, sizeof address);
    add_word(IFA_ADDRESS, it.address);
    add_word(IFA_LOCAL, it.address);
    if (index == ETHERNET) add_word(IFA_BROADCAST, it.address | ~mask_of(it));
    add_attribute(IFA_LABEL, it.name, strlen(it.name) + 1);
  }
  if (family == AF_INET) return;
  struct ifaddrmsg address = {AF_INET6, 128, IFA_F_PERMANENT, RT_SCOPE_HOST, LOOPBACK};
  add_message(RTM_NEWADDR, &address, sizeof address);
  add_attribute(IFA_ADDRESS, &in6addr_loopback, sizeof in6addr_loopback);
}

static void add_route(uint32_t destination, int prefix) {
  int index = ntohl(destination) >> IN_CLASSA_NSHIFT == IN_LOOPBACKNET ? LOOPBACK : ETHERNET;
  struct interface it = interface_at(index);
  bool is_direct = ((destination ^ it.address) & mask_of(it)) == 0;
  struct rtmsg route = {AF_INET,
                        prefix,
                        .rtm_table = RT_TABLE_MAIN,
                        .rtm_protocol = is_direct ? RTPROT_KERNEL : RTPROT_BOOT,
                        .rtm_scope = is_direct && prefix < 32 ? RT_SCOPE_LINK : RT_SCOPE_UNIVERSE,
                        .rtm_type = RTN_UNICAST};
  add_message(RTM_NEWROUTE, &route, sizeof route);
  add_word(RTA_TABLE, RT_TABLE_MAIN);
  if (prefix > 0) add_word(RTA_DST, destination);
  if (prefix > 0) add_word(RTA_PREFSRC, it.address);
  if (!is_direct) add_word(RTA_GATEWAY, GATEWAY);
  add_word(RTA_OIF, index);
}

// A missing attribute reads as zeros.
static const void *attribute_of(const struct nlmsghdr *request, size_t body_size, int type) {
  static const uint32_t missing;
  int left = (int)(request->nlmsg_len - NLMSG_SPACE(body_size));
  for (struct rtattr *it = (void *)((char *)request + NLMSG_SPACE(body_size)); RTA_OK(it, left);
       it = RTA_NEXT(it, left))
    if (it->rta_type == type) return RTA_DATA(it);
  return &missing;
}

int describe_network(const struct nlmsghdr *request) {
  int type = request->nlmsg_type, family = *(const unsigned char *)NLMSG_DATA(request);
  // Each kind of object has four requests, and only one of them reads.
  if (type % 4 != RTM_GETLINK % 4) return -EPERM;
  if (request->nlmsg_flags & NLM_F_DUMP) {
    struct interface own = interface_at(ETHERNET);
    for (int index = LOOPBACK; type == RTM_GETLINK && exists(index); index++) add_link(index);
    if (type == RTM_GETADDR) add_addresses(family);
    if (type != RTM_GETROUTE || family == AF_INET6) return 0;
    add_route(INADDR_ANY, 0);
    add_route(own.address & mask_of(own), (int)own.prefix);
  } else if (type == RTM_GETLINK) {
    const struct ifinfomsg *link = NLMSG_DATA(request);
    int index = link->ifi_index ? link->ifi_index : index_of(attribute_of(request, sizeof *link, IFLA_IFNAME));
    if (!exists(index)) return -ENODEV;
    add_link(index);
  } else if (type == RTM_GETROUTE) {
    if (family == AF_INET6) return -ENETUNREACH;
    add_route(*(const uint32_t *)attribute_of(request, sizeof(struct rtmsg), RTA_DST), 32);
  } else {
    return -EOPNOTSUPP;
  }
  return 0;
}

static void set_address(struct ifreq *request, uint32_t address) {
  memcpy(&request->ifr_addr, &(struct sockaddr_in){AF_INET, .sin_addr = {address}}, sizeof request->ifr_addr);
}

static long list_interfaces(const struct thread *thread, long address) {
  struct ifconf list;
  struct ifreq all[ETHERNET];
  if (!peek(thread, address, &list, sizeof list)) return -EFAULT;
  memset(all, 0, sizeof all);
  for (int index = LOOPBACK; exists(index); index++) {
    strcpy(all[index - 1].ifr_name, interface_at(index).name);
    set_address(&all[index - 1], interface_at(index).address);
  }
  list.ifc_len = (int)(list.ifc_buf ? MIN(sizeof all, list.ifc_len / sizeof *all * sizeof *all) : sizeof all);
  if (list.ifc_buf && !poke(thread, (long)list.ifc_buf, all, list.ifc_len)) return -EFAULT;
  return give(thread, address, &list, sizeof list);
}

long control_interface(struct thread *thread) {
  const __auto_type call = thread->args.control;
  struct ifreq request;
  if (call.operation < SIOCGIFNAME || call.operation > SIOCGIFMAP) return PASS;
  const struct descriptor *descriptor = held_descriptor(thread);
  if (!descriptor || !S_ISSOCK(descriptor->mode)) return PASS;
  if (call.operation == SIOCGIFCONF) return list_interfaces(thread, call.value);
  if (!peek(thread, call.value, &request, sizeof request)) return PASS;
  int index = call.operation == SIOCGIFNAME ? request.ifr_ifindex : index_of(request.ifr_name);
  struct interface it = interface_at(index);
  switch (call.operation) {
    case SIOCGIFNAME:
      strcpy(request.ifr_name, it.name);
      break;
    case SIOCGIFINDEX:
      request.ifr_ifindex = index;
      break;
    case SIOCGIFFLAGS:
      request.ifr_flags = (short)it.flags;
      break;
    case SIOCGIFMTU:
      request.ifr_mtu = (int)it.mtu;
      break;
    case SIOCGIFTXQLEN:
      request.ifr_qlen = QUEUE_LENGTH;
      break;
    case SIOCGIFMETRIC:
    case SIOCGIFMAP:
      memset(&request.ifr_map, 0, sizeof request.ifr_map);
      break;
    case SIOCGIFADDR:
    case SIOCGIFDSTADDR:
      set_address(&request, it.address);
      break;
    case SIOCGIFNETMASK:
      set_address(&request, mask_of(it));
      break;
    case SIOCGIFBRDADDR:
      set_address(&request, index == ETHERNET ? it.address | ~mask_of(it) : 0);
      break;
    case SIOCGIFHWADDR:
      request.ifr_hwaddr.sa_family = it.type;
      memcpy(request.ifr_hwaddr.sa_data, it.hardware, sizeof it.hardware);
      break;
    default:
      return PASS;
  }
  return exists(index) ? give(thread, call.value, &request, sizeof request) : -ENODEV;
}
