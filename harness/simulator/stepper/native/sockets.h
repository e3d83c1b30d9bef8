// A TCP or UDP socket of a program. Connections and datagrams in flight are in the controller.
#pragma once
#include <netinet/in.h>
#include <netinet/udp.h>

#include "stepper.h"

// Hosts have only IPv4 addresses, in network order. To an IPv6 socket they are mapped, and ::1 means 127.0.0.1.
struct endpoint {
  uint32_t address;
  uint16_t port;
  // Whether the program knows the address as :: or ::1.
  bool is_ipv6;
};

#define ETHERNET_MTU 1500
#define LOOPBACK_MTU 65535
// Older C libraries lack this.
#ifndef UDP_SEGMENT
#define UDP_SEGMENT 103
#endif

struct socket_option {
  int level, name;
  socklen_t size;
  _Alignas(long) char value[16];
};

struct socket {
  struct socket *next;
  // The stepper's ids are odd, and the controller's even.
  uint32_t id;
  // A UDP socket is FRESH, or ESTABLISHED while it has a peer. A socket in TIME_WAIT is closed, and only holds its
  // port.
  enum { FRESH, LISTENING, CONNECTING, ESTABLISHED, TIME_WAIT } state;
  int family, protocol;
  // Null until the connection has been accepted.
  struct proxy *proxy;
  struct socket *listener;
  // The other end, if it is on this node.
  struct socket *peer;
  // Once bytes have gone through the controller, later ones must not overtake them.
  bool has_reported_bytes;
  // The first bytes of `received` that came straight from the peer.
  size_t direct_bytes;
  struct endpoint local, remote;
  // What the program has asked for. The kernel chose the parts of `local` that are zero here.
  struct endpoint wanted;
  // For UDP: each `struct queued_datagram`, followed by its bytes.
  struct bytes received;
  // The size of the send buffer unless the program sets one, and how much of it is in use.
  size_t tuned_send_bytes, unacknowledged_bytes;
  uint32_t queued_datagrams, dropped_datagrams;
  bool has_received_end, has_sent_end, is_broken;
  // The end that closes second does not go into TIME_WAIT.
  bool has_peer_closed_first;
  int64_t time_wait_end_ns;
  // A nonblocking connect has started, and no later connect has reported its outcome.
  bool is_outcome_unreported;
  // The errno that the next call reports.
  int error;
  struct socket_option *options;
  int option_count, option_capacity;
};

struct queued_datagram {
  struct endpoint from, to;
  uint32_t size, earlier_drops;
  int traffic_class, hop_limit;
  int64_t arrived_wall_ns;
};

// sockets.c
// In the order of their creation.
extern struct socket *sockets;
struct socket *add_socket(int family, int protocol, uint32_t id);
void free_socket(struct socket *socket);
// Null unless the call's first argument is a TCP or UDP socket.
struct socket *socket_of(struct thread *thread);
bool is_tcp(const struct socket *socket);

// addresses.c
union any_address {
  struct sockaddr any;
  struct sockaddr_in ipv4;
  struct sockaddr_in6 ipv6;
};
bool is_local(uint32_t address);
// Whether the address is for multicast or broadcast.
bool is_group(uint32_t address);
bool is_same_endpoint(struct endpoint one, struct endpoint other);
// Returns the size of the address.
socklen_t address_of(int family, struct endpoint endpoint, union any_address *to);
// These return 0 or an error.
long give_endpoint(struct thread *thread, struct socket_name name, int family, struct endpoint endpoint);
long peek_destination(const struct thread *thread, const struct socket *socket, struct socket_name name,
                      struct endpoint *to);
// Gives the socket a port if it has none.
void choose_port(struct socket *socket);
// Where the socket's packets for a destination come from.
struct endpoint source_for(struct socket *socket, struct endpoint destination);
bool is_address_in_use(const struct socket *socket);
// The listener or UDP socket that gets a packet. Null if there is none.
struct socket *find_receiver(bool of_tcp, struct endpoint from, struct endpoint to);
// Takes a closed socket.
void enter_time_wait(struct socket *socket);

// udp.c
long connect_udp(struct thread *thread, struct socket *socket);
// The size of the first datagram, or 0.
int next_datagram_bytes(const struct socket *socket);

// control-messages.c
// Applies the control messages of a send to the datagram. Returns 0 or an error.
long take_controls(const struct thread *thread, const struct msghdr *header, struct queued_datagram *datagram,
                   size_t *segment_bytes);
// Writes those that the socket has asked for, and sets the header's size and flags.
void give_controls(const struct thread *thread, const struct socket *socket, const struct queued_datagram *datagram,
                   struct msghdr *header);

// tcp.c
void close_tcp(void *object);
// Sets the buffers of a socket whose addresses are known.
void size_buffers(struct socket *socket);
// Only a call of the program can fill the buffer, so any other caller needs no descriptor.
void update_writable(struct socket *socket, const struct descriptor *descriptor);
struct socket *first_unaccepted(const struct socket *listener);
// Makes a socket's proxy show what has happened to the connection so far.
void show_state(struct socket *socket);
// Returns the pending error as a result, or 0, and clears it.
long take_error(const struct descriptor *descriptor);
// Waits for the socket, unless it is nonblocking or its timeout has passed. Then returns `-error`.
long await_socket(struct thread *thread, const struct descriptor *descriptor, int flags, int timeout_option, int error);

// socket-options.c
// Null if the program has not set the option.
const void *find_option(const struct socket *socket, int level, int name);
int int_option(const struct socket *socket, int level, int name);
void inherit_options(struct socket *socket, const struct socket *listener);
void report_keep_alive(const struct socket *socket);
// `option` is SO_SNDBUF or SO_RCVBUF.
size_t buffer_bytes(const struct socket *socket, int option);
void report_receive_buffer(const struct socket *socket);
