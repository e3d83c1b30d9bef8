// A TCP socket of a program. The connection itself is in the controller.
#pragma once
#include <netinet/in.h>

#include "stepper.h"

// Hosts have only IPv4 addresses, in network order. To an IPv6 socket they are mapped, and ::1 means 127.0.0.1.
struct endpoint {
  uint32_t address;
  uint16_t port;
  // Whether the program knows the address as :: or ::1.
  bool is_ipv6;
};

struct socket_option {
  int level, name;
  socklen_t size;
  _Alignas(long) char value[16];
};

struct socket {
  struct socket *next;
  // The stepper's ids are odd, and the controller's even.
  uint32_t id;
  enum { FRESH, LISTENING, CONNECTING, ESTABLISHED } state;
  int family;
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
  struct bytes received;
  size_t room;
  bool has_received_end, has_sent_end, is_broken;
  // A nonblocking connect has started, and no later connect has reported its outcome.
  bool is_outcome_unreported;
  // The errno that the next call reports.
  int error;
  struct socket_option *options;
  int option_count, option_capacity;
};

// tcp.c
// In the order of their creation.
extern struct socket *sockets;
struct socket *add_socket(int family, uint32_t id);
void remove_socket(void *object);
struct socket *first_unaccepted(const struct socket *listener);
// Makes a socket's new proxy show what has happened to the connection so far.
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
