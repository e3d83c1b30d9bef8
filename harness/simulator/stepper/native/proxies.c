// The Unix sockets that stand in for sockets, timers and signal files. They carry no data, only readiness.
#include <dirent.h>
#include <fcntl.h>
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
  // One reference belongs to the descriptor, and one to the list.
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

// The lowest open descriptor of the process from `first` on whose link in /proc has this text, or -1.
static int find_by_link(const struct process *process, const char *text, int first) {
  char path[64], link[64];
  int found = -1;
  snprintf(path, sizeof path, "/proc/%d/fd", process->id);
  DIR *folder = opendir(path);
  if (!folder) return -1;
  for (const struct dirent *it; found < 0 && (it = readdir(folder));) {
    int number = (int)strtol(it->d_name, NULL, 10);
    ssize_t size = number < first ? -1 : readlinkat(dirfd(folder), it->d_name, link, sizeof link);
    if (size == (ssize_t)strlen(text) && memcmp(link, text, size) == 0) found = number;
  }
  closedir(folder);
  return found;
}

// The stepper knows only the descriptors that calls have used. A copy by dup or fork takes a search.
static const struct descriptor *any_descriptor_of(const struct proxy *proxy) {
  EACH_PROCESS(it) {
    for (int at = 0; at < it->descriptor_count; at++)
      if (it->descriptors[at] && it->descriptors[at]->proxy == proxy) return it->descriptors[at];
  }
  char link[64];
  snprintf(link, sizeof link, "socket:[%lu]", (unsigned long)proxy->inode);
  EACH_PROCESS(it) {
    const struct descriptor *descriptor = descriptor_of(it, find_by_link(it, link, 0));
    if (descriptor) return descriptor;
  }
  return NULL;
}

// Adds the new file at a descriptor to an epoll set, if the old one is in that set.
static void keep_in_set(struct thread *thread, int set, int number, ino_t old_inode) {
  char line[256];
  snprintf(line, sizeof line, "/proc/%d/fdinfo/%d", thread->id, set);
  FILE *entries = fopen(line, "re");
  if (!entries) return;
  unsigned long data = 0, inode = 0;
  unsigned events = 0;
  while (inode != old_inode && fgets(line, sizeof line, entries))
    sscanf(line, "tfd: %*d events: %x data: %lx pos:%*d ino:%lx", &events, &data, &inode);
  fclose(entries);
  struct epoll_event event = {events, {.u64 = data}};
  if (inode == old_inode)
    perform_as(thread, SYS_epoll_ctl, (long[6]){set, EPOLL_CTL_ADD, number, in_scratch(&event, sizeof event)});
}

long replace_proxy(struct thread *thread, void *object, struct proxy **opened) {
  const struct descriptor *old = held_descriptor(thread);
  int number = thread->args.descriptor;
  // Another thread may have closed the descriptor while this one waited.
  if (descriptor_of(thread->process, number) != old) return -EBADF;
  long flags = perform_as(thread, SYS_fcntl, (long[6]){number, F_GETFD}) == FD_CLOEXEC ? O_CLOEXEC : 0;
  long temporary = open_proxy(thread, is_nonblocking(old) ? SOCK_NONBLOCK : 0, old->proxy->type, object, opened);
  if (temporary < 0) return temporary;
  forget_descriptors(thread->process, number, number);
  forget_descriptors(thread->process, temporary, temporary);
  perform_as(thread, SYS_dup3, (long[6]){temporary, number, flags});
  perform_as(thread, SYS_close, (long[6]){temporary});
  for (int set = -1; (set = find_by_link(thread->process, "anon_inode:[eventpoll]", set + 1)) >= 0;)
    keep_in_set(thread, set, number, old->inode);
  return 0;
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
  may_have_closed = true;
}

void raise_hangup(struct proxy *proxy) {
  raise_writable(proxy);
  if (proxy->own_end >= 0) close_own_end(proxy);
}

// Closing our end with unread bytes gives the program's end POLLERR as well as POLLHUP.
void raise_error(struct proxy *proxy) {
  announce(proxy);
  if (proxy->own_end < 0) return;
  const struct descriptor *descriptor = any_descriptor_of(proxy);
  if (descriptor) clear_writable(descriptor);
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
  for (struct epoll_event event; epoll_wait(hangups, &event, 1, 0) > 0;) {
    close_own_end(event.data.ptr);
    ((struct proxy *)event.data.ptr)->is_readable = false;
  }
  may_have_closed = false;
  // After a hangup or an error, no event reports the last close. A copy that we have not seen is then a plain Unix
  // socket at its end, which behaves well unless there is something left to read.
  for (struct proxy *it = proxies, *next; it; it = next) {
    next = it->next;
    if (it->own_end < 0 && it->references == 1 && !(it->is_readable && any_descriptor_of(it))) release_proxy(it);
  }
}
