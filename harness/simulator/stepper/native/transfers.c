// Decides the calls that read and write.
#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>

#include "stepper.h"

#define CHUNK_BYTES 65536
// The most that Linux transfers in one call.
#define MAX_TRANSFER_BYTES 0x7ffff000UL

struct transfer {
  struct buffers buffers;
  int flags;
  // Of a socket call: the name and the control messages.
  struct msghdr header;
};

struct socket_name name_in(const struct msghdr *header) {
  return (struct socket_name){(long)header->msg_name, header->msg_namelen};
}

long describe_vector(const struct thread *thread, long address, unsigned long count, struct buffers *buffers) {
  if (count > IOV_MAX) return -EINVAL;
  if (!peek(thread, address, buffers->parts, count * sizeof(struct iovec))) return -EFAULT;
  buffers->count = (int)count;
  buffers->size = 0;
  for (unsigned long at = 0; at < count; at++) buffers->size += MIN(buffers->parts[at].iov_len, MAX_TRANSFER_BYTES);
  return 0;
}

// Returns 0 or an error.
static long describe(const struct thread *thread, struct transfer *it) {
  const __auto_type call = thread->args.transfer;
  struct msghdr *header = &it->header;
  it->flags = 0;
  *header = (struct msghdr){0};
  switch (thread->call) {
    case SYS_recvmsg:
    case SYS_sendmsg:
      if (!peek(thread, thread->args.sendmsg.message, header, sizeof *header)) return -EFAULT;
      it->flags = thread->args.sendmsg.flags;
      return describe_vector(thread, (long)header->msg_iov, header->msg_iovlen, &it->buffers);
    case SYS_preadv2:
    case SYS_pwritev2:
      if (call.flags & RWF_NOWAIT) it->flags = MSG_DONTWAIT;
      return describe_vector(thread, call.data, call.size, &it->buffers);
    case SYS_readv:
    case SYS_preadv:
    case SYS_writev:
    case SYS_pwritev:
      return describe_vector(thread, call.data, call.size, &it->buffers);
    case SYS_recvfrom:
    case SYS_sendto:
      it->flags = thread->args.sendto.flags;
      header->msg_name = (void *)thread->args.sendto.name.address;
      header->msg_namelen = thread->args.sendto.name.size;
      if (thread->call == SYS_recvfrom && header->msg_name &&
          !peek(thread, thread->args.sendto.name.size, &header->msg_namelen, sizeof(socklen_t)))
        return -EFAULT;
      break;
    default:
      break;
  }
  it->buffers.count = 1;
  it->buffers.size = MIN((size_t)call.size, MAX_TRANSFER_BYTES);
  it->buffers.parts[0] = (struct iovec){(void *)call.data, it->buffers.size};
  return 0;
}

static long read_random(struct thread *thread, const struct buffers *buffers) {
  char bytes[4096];
  for (size_t done = 0; done < buffers->size; done += sizeof bytes) {
    size_t size = MIN(sizeof bytes, buffers->size - done);
    fill_random(bytes, size);
    if (!scatter(thread, buffers, done, bytes, size)) return -EFAULT;
  }
  return (long)buffers->size;
}

long on_getrandom(struct thread *thread) {
  static struct buffers buffers = {.count = 1};
  buffers.size = MIN((size_t)thread->args.getrandom.size, MAX_TRANSFER_BYTES);
  buffers.parts[0] = (struct iovec){(void *)thread->args.getrandom.data, buffers.size};
  return read_random(thread, &buffers);
}

// Waits for a real file, for as long as a socket's timeout allows.
static long await_file(struct thread *thread, struct descriptor *descriptor, short events) {
  use_socket_timeout(thread, descriptor, events == POLLOUT ? SO_SNDTIMEO : SO_RCVTIMEO);
  if (has_expired(thread)) return -EAGAIN;
  watch(thread, descriptor, events);
  return block(thread, thread->attempt.deadline == NEVER ? RESTARTS : FAILS);
}

// Only one thread runs, so no other can see the flag.
static long perform_nonblocking(struct thread *thread, const struct descriptor *descriptor) {
  int flags = fcntl(descriptor->file, F_GETFL);
  fcntl(descriptor->file, F_SETFL, flags | O_NONBLOCK);
  long result = perform(thread);
  fcntl(descriptor->file, F_SETFL, flags);
  note_file_change();
  return result;
}

// MSG_WAITALL can ask for more than a socket holds. The thread reads the first part, and the stepper the rest.
static long read_all(struct thread *thread, struct descriptor *descriptor, const struct buffers *buffers) {
  static char chunk[CHUNK_BYTES];
  size_t *done = &thread->attempt.done_bytes;
  long result;
  if (*done == 0) {
    result = perform_nonblocking(thread, descriptor);
  } else {
    result = recv(descriptor->file, chunk, MIN(sizeof chunk, buffers->size - *done), MSG_DONTWAIT);
    if (result < 0) result = -errno;
    else if (!scatter(thread, buffers, *done, chunk, result)) result = -EFAULT;
    note_file_change();
  }
  if (result <= 0 && result != -EAGAIN) return *done > 0 ? (long)*done : result;
  *done += MAX(result, 0);
  if (*done == buffers->size || (*done > 0 && (has_expired(thread) || is_signaled(thread)))) return (long)*done;
  return await_file(thread, descriptor, POLLIN);
}

static long read_real(struct thread *thread, struct descriptor *descriptor, const struct transfer *transfer) {
  bool is_immediate = transfer->flags & MSG_DONTWAIT || transfer->buffers.size == 0 || is_nonblocking(descriptor);
  int type = 0;
  if (!is_immediate && (transfer->flags & (MSG_WAITALL | MSG_PEEK)) == MSG_WAITALL)
    getsockopt(descriptor->file, SOL_SOCKET, SO_TYPE, &type, &(socklen_t){sizeof type});
  if (type == SOCK_STREAM) return read_all(thread, descriptor, &transfer->buffers);
  if (!is_immediate && !is_ready(descriptor, POLLIN)) {
    bool is_write_only = (fcntl(descriptor->file, F_GETFL) & O_ACCMODE) == O_WRONLY;
    return is_write_only ? PASS : await_file(thread, descriptor, POLLIN);
  }
  if (descriptor->is_netlink) return read_netlink(thread, descriptor->file, &transfer->buffers, transfer->flags);
  note_file_change();
  return PASS;
}

static long read_proxy(struct thread *thread, struct descriptor *descriptor, struct transfer *transfer) {
  struct msghdr *header = &transfer->header;
  long result;
  if (object_of(descriptor, &udp_type)) {
    result = receive_udp(thread, &transfer->buffers, header, transfer->flags);
  } else {
    result = descriptor->proxy->type->read(thread, descriptor, &transfer->buffers, transfer->flags);
    // A stream has neither the address of a sender nor control messages.
    header->msg_namelen = header->msg_controllen = header->msg_flags = 0;
  }
  if (result >= 0 && thread->call == SYS_recvmsg) poke(thread, thread->args.sendmsg.message, header, sizeof *header);
  if (result >= 0 && thread->call == SYS_recvfrom && header->msg_name)
    poke(thread, thread->args.sendto.name.size, &header->msg_namelen, sizeof(socklen_t));
  return result;
}

long on_read(struct thread *thread) {
  static struct transfer transfer;
  struct descriptor *descriptor = held_descriptor(thread);
  if (!descriptor || descriptor->kind == NEVER_BLOCKS || descriptor->kind == OUTPUT_STREAM) return PASS;
  bool is_positioned = thread->call == SYS_pread64 || thread->call == SYS_preadv;
  if (is_positioned && (descriptor->kind == PROXY || descriptor->kind == CAN_BLOCK)) return -ESPIPE;
  long result = describe(thread, &transfer);
  if (result < 0) return result;
  if (descriptor->kind == DISK_FILE) {
    off_t offset = is_positioned || thread->call == SYS_preadv2 ? thread->args.transfer.offset : -1;
    result = check_read(thread, descriptor, &transfer.buffers, offset);
    return result == 0 ? PASS : result;
  }
  if (descriptor->kind == RANDOM_DEVICE) return read_random(thread, &transfer.buffers);
  if (descriptor->kind == CAN_BLOCK) return read_real(thread, descriptor, &transfer);
  if (descriptor->kind == AGENT_CHANNEL) return read_agent_answer(thread, &transfer.buffers);
  return read_proxy(thread, descriptor, &transfer);
}

bool report_bytes(struct thread *thread, enum report type, uint32_t id, const struct source *source, size_t offset,
                  size_t size) {
  static char chunk[CHUNK_BYTES];
  for (size_t end = offset + size; offset < end; offset += sizeof chunk) {
    size_t part = MIN(sizeof chunk, end - offset);
    if (source->buffers ? !gather(thread, source->buffers, offset, chunk, part)
                        : pread(source->file, chunk, part, source->offset + (off_t)offset) != (ssize_t)part)
      return false;
    hash_bytes(chunk, part);
    report(type, id, chunk, part);
  }
  return true;
}

static long write_rest(struct thread *thread, const struct descriptor *descriptor, const struct buffers *buffers) {
  static char chunk[CHUNK_BYTES];
  size_t size = MIN(sizeof chunk, buffers->size - thread->attempt.done_bytes);
  if (!gather(thread, buffers, thread->attempt.done_bytes, chunk, size)) return -EFAULT;
  int flags = fcntl(descriptor->file, F_GETFL);
  fcntl(descriptor->file, F_SETFL, flags | O_NONBLOCK);
  long result = write(descriptor->file, chunk, size);
  if (result < 0) result = -errno;
  fcntl(descriptor->file, F_SETFL, flags);
  note_file_change();
  return result;
}

// A blocking write returns only when all bytes are written. The thread writes the first part, and the stepper the rest.
static long write_real(struct thread *thread, struct descriptor *descriptor, const struct transfer *transfer) {
  long result = check_destination(thread, name_in(&transfer->header));
  if (result < 0) return result;
  note_file_change();
  if (transfer->flags & MSG_DONTWAIT || is_nonblocking(descriptor)) return PASS;
  size_t *done = &thread->attempt.done_bytes;
  result = *done == 0 ? perform_nonblocking(thread, descriptor) : write_rest(thread, descriptor, &transfer->buffers);
  if (result < 0 && result != -EAGAIN) return *done > 0 ? (long)*done : result;
  *done += MAX(result, 0);
  if (*done > 0 && (has_expired(thread) || is_signaled(thread))) return (long)*done;
  return *done >= transfer->buffers.size && result >= 0 ? (long)*done : await_file(thread, descriptor, POLLOUT);
}

static long write_emulated(struct thread *thread, struct descriptor *descriptor, const struct source *source,
                           int flags) {
  if (descriptor->kind == OUTPUT_STREAM)
    return report_bytes(thread, OUTPUT, descriptor->stream, source, 0, source->size) ? (long)source->size : -EFAULT;
  return object_of(descriptor, &tcp_type) ? send_tcp(thread, descriptor, source, flags) : -EINVAL;
}

long on_write(struct thread *thread) {
  static struct transfer transfer;
  struct descriptor *descriptor = held_descriptor(thread);
  if (!descriptor || descriptor->kind == NEVER_BLOCKS || descriptor->kind == RANDOM_DEVICE) return PASS;
  if ((thread->call == SYS_pwrite64 || thread->call == SYS_pwritev) && !S_ISREG(descriptor->mode)) return -ESPIPE;
  long result = describe(thread, &transfer);
  if (result < 0) return result;
  if (descriptor->is_netlink) return write_netlink(thread, descriptor->file, &transfer.buffers);
  if (descriptor->kind == CAN_BLOCK) return write_real(thread, descriptor, &transfer);
  if (descriptor->kind == AGENT_CHANNEL) return ask_for_agent(thread, &transfer.buffers);
  if (object_of(descriptor, &udp_type)) return send_udp(thread, &transfer.buffers, &transfer.header, transfer.flags);
  struct source source = {.buffers = &transfer.buffers, .size = transfer.buffers.size};
  if (descriptor->is_log && !thread->attempt.is_retry)
    report_bytes(thread, OUTPUT, STANDARD_ERROR, &source, 0, source.size);
  bool has_offset = thread->call == SYS_pwrite64 || thread->call == SYS_pwritev || thread->call == SYS_pwritev2;
  if (descriptor->kind == DISK_FILE)
    return write_to_disk(thread, descriptor, &transfer.buffers, has_offset ? thread->args.transfer.offset : -1);
  return write_emulated(thread, descriptor, &source, transfer.flags);
}

long on_sendfile(struct thread *thread) {
  const __auto_type call = thread->args.sendfile;
  struct descriptor *to = held_descriptor(thread), *from = descriptor_of(thread->process, call.from);
  struct stat status;
  if (!to || !from || to->kind == NEVER_BLOCKS || to->kind == RANDOM_DEVICE) return PASS;
  if (fstat(from->file, &status) < 0 || !S_ISREG(status.st_mode)) return -EINVAL;
  if (to->kind == DISK_FILE) return write_to_disk(thread, to, NULL, -1);
  if (to->kind == CAN_BLOCK) {
    long result = perform_nonblocking(thread, to);
    return result == -EAGAIN && !is_nonblocking(to) ? await_file(thread, to, POLLOUT) : result;
  }
  long pointer = call.offset;
  struct source source = {.file = from->file, .offset = lseek(from->file, 0, SEEK_CUR)};
  if (pointer && !peek(thread, pointer, &source.offset, sizeof source.offset)) return -EFAULT;
  if (source.offset < 0) return -EINVAL;
  source.size = MIN((size_t)call.size, (size_t)MAX(status.st_size - source.offset, 0));
  long result = write_emulated(thread, to, &source, 0);
  if (result <= 0) return result;
  source.offset += result;
  if (pointer) poke(thread, pointer, &source.offset, sizeof source.offset);
  else lseek(from->file, source.offset, SEEK_SET);
  return result;
}

// splice, tee and vmsplice. Not every kind of file supports them, so programs fall back to read and write.
long on_splice(struct thread *thread) { return refuse(thread, ABSENT, EINVAL, "splice, tee or vmsplice"); }

// recvmmsg and sendmmsg
long on_message_batch(struct thread *thread) {
  const __auto_type call = thread->args.sendmmsg;
  struct descriptor *descriptor = held_descriptor(thread);
  struct msghdr first;
  if (!descriptor || !S_ISSOCK(descriptor->mode)) return PASS;
  if (object_of(descriptor, &udp_type)) return transfer_udp_batch(thread);
  if (descriptor->kind == PROXY) return refuse(thread, UNSUPPORTED, ENOSYS, "recvmmsg or sendmmsg on a TCP socket");
  bool is_send = thread->call == SYS_sendmmsg;
  for (unsigned at = 0; is_send && at < MIN(call.count, IOV_MAX); at++) {
    if (!peek(thread, call.messages + (long)(at * sizeof(struct mmsghdr)), &first, sizeof first)) return -EFAULT;
    long problem = check_destination(thread, name_in(&first));
    if (problem < 0) return problem;
  }
  long result = perform_nonblocking(thread, descriptor);
  if (result != -EAGAIN || call.flags & MSG_DONTWAIT || is_nonblocking(descriptor)) return result;
  return await_file(thread, descriptor, is_send ? POLLOUT : POLLIN);
}
