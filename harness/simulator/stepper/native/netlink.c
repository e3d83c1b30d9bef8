// Carries the answers of interfaces.c through a real NETLINK_ROUTE socket. The kernel quotes an invalid request in its
// error, so the stepper sends each answer as such a request, and a read removes the envelope. The kernel thus keeps the
// queue and the readiness.
#include <linux/rtnetlink.h>
#include <sys/socket.h>

#include "stepper.h"

#define MAX_BYTES 2048
// Linux gives a process's first socket the id of the process, and the others a random id from here down.
#define FIRST_SPARE_PORT (-4097)

static struct {
  struct nlmsghdr envelope;
  char bytes[MAX_BYTES];
} answer;
static size_t answer_size;
// What all messages of the answer share, and the last of them.
static struct nlmsghdr common, *last;

bool is_route_socket(int file) {
  int family = 0, protocol = -1;
  getsockopt(file, SOL_SOCKET, SO_DOMAIN, &family, &(socklen_t){sizeof family});
  if (family == AF_NETLINK) getsockopt(file, SOL_SOCKET, SO_PROTOCOL, &protocol, &(socklen_t){sizeof protocol});
  return protocol == NETLINK_ROUTE;
}

static void append(const void *bytes, size_t size) {
  CHECK(answer_size + size <= sizeof answer.bytes);
  memcpy(answer.bytes + answer_size, bytes, size);
  answer_size += NLMSG_ALIGN(size);
  last->nlmsg_len += NLMSG_ALIGN(size);
}

void add_message(int type, const void *body, size_t size) {
  last = (struct nlmsghdr *)(answer.bytes + answer_size);
  common.nlmsg_type = type;
  append(&common, sizeof common);
  append(body, size);
}

void add_attribute(int type, const void *value, size_t size) {
  append(&(struct rtattr){RTA_LENGTH(size), type}, sizeof(struct rtattr));
  append(value, size);
}

static void send_answer(int file) {
  if (answer_size == 0) return;
  answer.envelope = (struct nlmsghdr){NLMSG_LENGTH(answer_size), UINT16_MAX, NLM_F_REQUEST, 0, 0};
  setsockopt(file, SOL_NETLINK, NETLINK_CAP_ACK, &(int){0}, sizeof(int));
  send(file, &answer, answer.envelope.nlmsg_len, MSG_DONTWAIT);
  memset(&answer, 0, sizeof answer);
  answer_size = 0;
}

// Binds the socket if it has no port yet.
static uint32_t port_of(const struct thread *thread, int file) {
  struct sockaddr_nl name = {0};
  getsockname(file, (struct sockaddr *)&name, &(socklen_t){sizeof name});
  if (name.nl_pid != 0) return name.nl_pid;
  name.nl_pid = thread->process->id;
  for (int spare = FIRST_SPARE_PORT; bind(file, (struct sockaddr *)&name, sizeof name) < 0 && errno == EADDRINUSE;)
    name.nl_pid = spare--;
  return name.nl_pid;
}

long bind_netlink(struct thread *thread) {
  const struct descriptor *descriptor = held_descriptor(thread);
  struct sockaddr_nl name;
  if (!descriptor || !descriptor->is_netlink) return PASS;
  if (!peek(thread, thread->args.named.name.address, &name, sizeof name) || name.nl_pid != 0) return PASS;
  name.nl_pid = port_of(thread, descriptor->file);
  return PERFORM_WITH(thread, named.name.address, in_scratch(&name, sizeof name));
}

long write_netlink(struct thread *thread, int file, const struct buffers *buffers) {
  // The second half lets the body of a short request read as zeros.
  struct nlmsghdr requests[2UL * MAX_BYTES / sizeof(struct nlmsghdr)] = {0};
  long left = (long)MIN(buffers->size, MAX_BYTES);
  if (!gather(thread, buffers, 0, requests, left)) return -EFAULT;
  for (struct nlmsghdr *it = requests; NLMSG_OK(it, left); it = NLMSG_NEXT(it, left)) {
    bool is_dump = it->nlmsg_flags & NLM_F_DUMP;
    common = (struct nlmsghdr){0, 0, is_dump ? NLM_F_MULTI : 0, it->nlmsg_seq, port_of(thread, file)};
    struct nlmsgerr result = {describe_network(it), *it};
    send_answer(file);
    if (is_dump && result.error == 0) {
      add_message(NLMSG_DONE, &result.error, sizeof result.error);
    } else if (result.error || it->nlmsg_flags & NLM_F_ACK) {
      common.nlmsg_flags = NLM_F_CAPPED;
      add_message(NLMSG_ERROR, &result, sizeof result);
    }
    send_answer(file);
  }
  note_file_change();
  return (long)buffers->size;
}

long read_netlink(struct thread *thread, int file, const struct buffers *buffers, int flags) {
  struct {
    struct nlmsghdr header;
    struct nlmsgerr error;
    char bytes[MAX_BYTES];
  } it;
  if (recv(file, &it, sizeof it, MSG_PEEK | MSG_DONTWAIT) < 0) return -errno;
  if (it.header.nlmsg_type != NLMSG_ERROR || it.error.msg.nlmsg_type != UINT16_MAX) return PASS;
  size_t size = MIN(it.error.msg.nlmsg_len - NLMSG_HDRLEN, MAX_BYTES), taken = MIN(size, buffers->size);
  // The thread's own call takes the message, and sets the sender.
  long result = perform(thread);
  if (result < 0) return result;
  scatter(thread, buffers, 0, it.bytes, taken);
  if (thread->call == SYS_recvmsg && taken == size)
    poke(thread, thread->args.sendmsg.message + (long)offsetof(struct msghdr, msg_flags), &(int){0}, sizeof(int));
  return (long)(flags & MSG_TRUNC ? size : taken);
}
