// The Unix sockets that stand in for TCP sockets, timers and signal files. They carry no data, only readiness.
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/un.h>

#include "stepper.h"

// A Unix socket is writable while at most a quarter of its send buffer is in use. The smallest buffer has 4,608 bytes.
#define PLUG_BYTES 2048

static const struct sockaddr_un outlet_address = {AF_UNIX, "\0faultline"};
// The programs' ends connect to the outlet. The epoll set reports our ends whose peer has been closed.
static int outlet = -1, hangups;
static struct proxy *proxies;
static bool may_have_closed;
static char plug[PLUG_BYTES];

static int connect_to_outlet(int file) {
  const struct sockaddr *address = (const struct sockaddr *)&outlet_address;
  if (outlet < 0) {
    hangups = (int)must(epoll_create1(EPOLL_CLOEXEC), "create an epoll set");
    outlet = (int)must(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0), "create a socket");
    must(bind(outlet, address, sizeof outlet_address), "bind a socket");
    must(listen(outlet, 1), "listen on a socket");
  }
  setsockopt(file, SOL_SOCKET, SO_SNDBUF, &(int){0}, sizeof(int));
  must(connect(file, address, sizeof outlet_address), "connect a socket");
  return (int)must(accept4(outlet, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK), "accept a connection");
}

long open_proxy(struct thread *thread, long flags, const struct proxy_type *type, void *object, struct proxy **opened) {
  long number = perform_as(thread, SYS_socket, (long[6]){AF_UNIX, SOCK_STREAM | flags});
  struct descriptor *descriptor = descriptor_of(thread->process, number);
  if (!descriptor) return MIN(number, -1);
  struct proxy *proxy = allocate(sizeof *proxy);
  // One reference belongs to the descriptor, and one to our end.
  *proxy = (struct proxy){
      proxies, type, object, descriptor->inode, connect_to_outlet(descriptor->file), 2, .is_writable = true};
  must(epoll_ctl(hangups, EPOLL_CTL_ADD, proxy->own_end, &(struct epoll_event){0, {.ptr = proxy}}), "watch a socket");
  descriptor->kind = PROXY;
  *opened = proxies = descriptor->proxy = proxy;
  return number;
}

struct proxy *find_proxy(ino_t inode) {
  struct proxy *it = proxies;
  while (it && it->inode != inode) it = it->next;
  return it;
}

void *object_of(const struct descriptor *descriptor, const struct proxy_type *type) {
  return descriptor && descriptor->proxy && descriptor->proxy->type == type ? descriptor->proxy->object : NULL;
}

static const struct descriptor *any_descriptor_of(const struct proxy *proxy) {
  EACH_PROCESS(it) {
    for (int at = 0; at < it->descriptor_count; at++)
      if (it->descriptors[at] && it->descriptors[at]->proxy == proxy) return it->descriptors[at];
  }
  return NULL;
}

static void announce(struct proxy *proxy) {
  note_file_change();
  wake_waiters(proxy->object);
}

void raise_readable(struct proxy *proxy) {
  if (proxy->own_end >= 0 && !proxy->has_ended && send(proxy->own_end, "", 1, MSG_NOSIGNAL) < 0 && errno == EAGAIN) {
    const struct descriptor *descriptor = any_descriptor_of(proxy);
    if (descriptor) clear_readable(descriptor);
    send(proxy->own_end, "", 1, MSG_NOSIGNAL);
  }
  proxy->is_readable = true;
  announce(proxy);
}

void clear_readable(const struct descriptor *descriptor) {
  if (descriptor->proxy->is_readable) recv(descriptor->file, plug, sizeof plug, MSG_DONTWAIT);
  descriptor->proxy->is_readable = false;
}

void raise_writable(struct proxy *proxy) {
  if (!proxy->is_writable && proxy->own_end >= 0) recv(proxy->own_end, plug, sizeof plug, 0);
  proxy->is_writable = true;
  announce(proxy);
}

void clear_writable(const struct descriptor *descriptor) {
  if (descriptor->proxy->is_writable) send(descriptor->file, plug, sizeof plug, MSG_DONTWAIT | MSG_NOSIGNAL);
  descriptor->proxy->is_writable = false;
}

void raise_end_of_stream(struct proxy *proxy) {
  if (proxy->own_end >= 0) shutdown(proxy->own_end, SHUT_WR);
  proxy->has_ended = true;
  announce(proxy);
}

static void close_own_end(struct proxy *proxy) {
  epoll_ctl(hangups, EPOLL_CTL_DEL, proxy->own_end, NULL);
  close(proxy->own_end);
  proxy->own_end = -1;
  release_proxy(proxy);
}

// Closing our end with unread bytes gives the program's end POLLERR and POLLHUP. A descriptor that the stepper has not
// seen yet then is a plain Unix socket after a reset, which behaves like a broken connection.
void raise_error(struct proxy *proxy) {
  if (proxy->own_end < 0) return;
  const struct descriptor *descriptor = any_descriptor_of(proxy);
  if (descriptor) clear_writable(descriptor);
  announce(proxy);
  close_own_end(proxy);
}

void release_proxy(struct proxy *proxy) {
  if (--proxy->references > 0) return;
  struct proxy **link = &proxies;
  while (*link != proxy) link = &(*link)->next;
  *link = proxy->next;
  proxy->type->on_closed(proxy->object);
  free(proxy);
}

void note_close(void) {
  may_have_closed = true;
  note_file_change();
}

void collect_closed_proxies(void) {
  if (!may_have_closed || outlet < 0) return;
  may_have_closed = false;
  for (struct epoll_event event; epoll_wait(hangups, &event, 1, 0) > 0;) close_own_end(event.data.ptr);
}
