// Executes the requests of kernel AIO. Each one waits, makes an ordinary disk call, waits again, and completes.
#include <fcntl.h>
#include <poll.h>

#include "aio.h"

// Linux gives no thread such an id.
#define FIRST_ID (1 << 23)
#define KNOWN_FLAGS (RWF_HIPRI | RWF_DSYNC | RWF_SYNC | RWF_NOWAIT | RWF_APPEND)

struct request {
  // Makes the call, so that disk faults treat it like any other. It is not in the list of threads, and has no memory.
  struct thread worker;
  struct request *next;
  struct context *context;
  long address;
  struct iocb control;
  struct descriptor *notified;
  // Whether io_submit waits for the request.
  bool is_synchronous;
  // The bytes of a write that has yet to be made.
  char *unwritten;
  long result;
  struct buffers buffers;
};

// In the order of their submission.
static struct request *requests;

static struct request *request_of(struct thread *worker) { return (struct request *)worker; }

struct thread *find_aio_worker(pid_t id) {
  struct request *it = requests;
  while (it && it->worker.id != id) it = it->next;
  return it ? &it->worker : NULL;
}

static long return_result(struct thread *worker) { return request_of(worker)->result; }

static long make_poll(struct thread *worker) {
  struct pollfd file = {worker->attempt.held->file, (short)request_of(worker)->control.aio_buf, 0};
  return poll(&file, 1, 0) > 0 ? file.revents : WAITS;
}

static long make_read(struct thread *worker) {
  const struct request *it = request_of(worker);
  long result = check_read(worker, worker->attempt.held, &it->buffers, it->control.aio_offset);
  if (result != 0) return result;
  char *bytes = allocate(it->buffers.size + 1);
  result = pread(worker->attempt.held->file, bytes, it->buffers.size, it->control.aio_offset);
  if (result < 0) result = -errno;
  else if (!scatter(find_thread(worker->process->id), &it->buffers, 0, bytes, result)) result = -EFAULT;
  free(bytes);
  return result;
}

static long make_write(struct thread *worker) {
  struct request *it = request_of(worker);
  const struct descriptor *to = worker->attempt.held;
  int flags = it->control.aio_rw_flags;
  off_t offset = write_offset(to, it->control.aio_offset, flags);
  long result = is_on_disk(to->device) ? announce(worker, WRITES, path_of(to->file), NULL) : 0;
  if (result != 0) return result;
  // The disk reads the program's memory only now.
  gather(find_thread(worker->process->id), &it->buffers, 0, it->unwritten, it->buffers.size);
  result = write_for(worker, to, it->unwritten, it->buffers.size, offset);
  return result > 0 && is_on_disk(to->device) ? conclude_write(worker, to, offset, result, flags) : result;
}

// Returns the error with which a write completes at once, or 0.
static long check_write(const struct thread *thread, struct request *it) {
  const struct descriptor *to = it->worker.attempt.held;
  int flags = it->control.aio_rw_flags;
  off_t offset = write_offset(to, it->control.aio_offset, flags);
  if (flags & RWF_NOWAIT && !is_direct(to)) return -EOPNOTSUPP;
  if (flags & RWF_NOWAIT && (off_t)it->buffers.size > size_of(to) - offset) return -EAGAIN;
  if (is_misaligned(to, &it->buffers, offset)) return -EINVAL;
  it->unwritten = allocate(it->buffers.size + 1);
  return gather(thread, &it->buffers, 0, it->unwritten, it->buffers.size) ? 0 : -EFAULT;
}

static long prepare_transfer(struct thread *thread, struct request *it, bool is_write, bool is_vector) {
  const struct iocb *control = &it->control;
  const struct descriptor *file = it->worker.attempt.held;
  int flags = fcntl(file->file, F_GETFL);
  if (control->aio_rw_flags & ~KNOWN_FLAGS) return -EOPNOTSUPP;
  if ((flags & O_ACCMODE) == (is_write ? O_RDONLY : O_WRONLY)) return -EBADF;
  if (S_ISDIR(file->mode) || control->aio_offset < 0 || (long)control->aio_nbytes < 0) return -EINVAL;
  if (file->kind != DISK_FILE && file->kind != NEVER_BLOCKS)
    return refuse(thread, UNSUPPORTED, EINVAL, "a read or write of kernel AIO on a socket, a pipe or a device");
  it->buffers.count = 1;
  it->buffers.size = MIN(control->aio_nbytes, INT_MAX);
  it->buffers.parts[0] = (struct iovec){(void *)control->aio_buf, it->buffers.size};
  long result = is_vector ? describe_vector(thread, (long)control->aio_buf, control->aio_nbytes, &it->buffers) : 0;
  if (result < 0) return result;
  it->result = is_write ? check_write(thread, it) : 0;
  // Only direct I/O is asynchronous in Linux, and appends keep their order.
  it->is_synchronous = it->result < 0 || !is_direct(file) || flags & O_APPEND || control->aio_rw_flags & RWF_APPEND;
  it->worker.attempt.next_step = is_write ? make_write : make_read;
  if (it->result < 0) it->worker.attempt.next_step = return_result;
  return 0;
}

// Sets the first step. Returns 0, or the error of io_submit.
static long prepare(struct thread *thread, struct request *it) {
  const struct iocb *control = &it->control;
  struct attempt *attempt = &it->worker.attempt;
  int command = control->aio_lio_opcode;
  bool has_range = control->aio_offset || control->aio_nbytes || control->aio_rw_flags;
  if (!attempt->held || (control->aio_flags & IOCB_FLAG_RESFD && !it->notified)) return -EBADF;
  if (it->notified && strcmp(path_of(it->notified->file), "anon_inode:[eventfd]") != 0) return -EINVAL;
  switch (command) {
    case IOCB_CMD_PREAD:
    case IOCB_CMD_PREADV:
      return prepare_transfer(thread, it, false, command == IOCB_CMD_PREADV);
    case IOCB_CMD_PWRITE:
    case IOCB_CMD_PWRITEV:
      return prepare_transfer(thread, it, true, command == IOCB_CMD_PWRITEV);
    case IOCB_CMD_FSYNC:
    case IOCB_CMD_FDSYNC:
      it->worker.call = command == IOCB_CMD_FSYNC ? SYS_fsync : SYS_fdatasync;
      attempt->next_step = on_sync;
      return has_range || control->aio_buf || !(S_ISREG(attempt->held->mode) || S_ISDIR(attempt->held->mode)) ? -EINVAL
                                                                                                              : 0;
    case IOCB_CMD_POLL:
      attempt->next_step = make_poll;
      it->is_synchronous = make_poll(&it->worker) != WAITS;
      return has_range || control->aio_buf > UINT16_MAX ? -EINVAL : 0;
    default:
      return -EINVAL;
  }
}

static void delay(struct request *it) {
  if (it->is_synchronous || it->control.aio_lio_opcode == IOCB_CMD_POLL) return;
  int64_t spread = one_in(FOR_AIO, policy.slow_aio_odds) ? policy.slow_aio_spread_ns : policy.aio_spread_ns;
  it->worker.stalled_until_ns = NOW + 1 + random_below(FOR_AIO, spread);
}

static struct descriptor *retain(struct process *process, long number) {
  struct descriptor *it = descriptor_of(process, number);
  if (it) it->references++;
  return it;
}

static void free_request(struct request *it) {
  end_attempt(&it->worker);
  if (it->notified) release_descriptor(it->notified);
  free(it->unwritten);
  free(it);
}

long submit_request(struct thread *thread, struct context *context, long address) {
  static pid_t next_id = FIRST_ID;
  struct iocb control;
  if (!peek(thread, address, &control, sizeof control)) return -EFAULT;
  if (control.aio_reserved2) return -EINVAL;
  struct request *it = allocate(sizeof *it), **last = &requests;
  it->worker = (struct thread){.id = next_id++, .process = thread->process, .state = CALLING, .call = SYS_io_submit};
  it->worker.attempt = (struct attempt){.deadline = NEVER, .held = retain(thread->process, control.aio_fildes)};
  it->context = context;
  it->address = address;
  it->control = control;
  if (control.aio_flags & IOCB_FLAG_RESFD) it->notified = retain(thread->process, control.aio_resfd);
  long result = prepare(thread, it);
  if (result < 0) {
    free_request(it);
    return result;
  }
  while (*last) last = &(*last)->next;
  *last = it;
  context->in_flight++;
  delay(it);
  if (it->is_synchronous) thread->attempt.awaited = it;
  return 0;
}

static void remove_request(struct request *request) {
  struct request **link = &requests;
  while (*link != request) link = &(*link)->next;
  *link = request->next;
  request->context->in_flight--;
  wake_waiters(request);
  EACH_THREAD(it)
    if (it->attempt.awaited == request) it->attempt.awaited = NULL;
  free_request(request);
}

static void complete(struct request *it) {
  add_completion(it->context, &(struct io_event){it->control.aio_data, it->address, it->result, 0});
  hash_bytes((int64_t[]){NOW, it->worker.id, it->result}, 3 * sizeof(int64_t));
  if (it->notified && is_ready(it->notified, POLLOUT))
    must(write(it->notified->file, &(uint64_t){1}, sizeof(uint64_t)), "signal an eventfd");
  note_file_change();
  remove_request(it);
}

// Returns when the request needs its next step.
static int64_t advance(struct request *it) {
  struct thread *worker = &it->worker;
  if (worker->stalled_until_ns > NOW) return worker->stalled_until_ns;
  if (has_expired(worker)) wake(worker);
  if (worker->state == BLOCKED) return worker->attempt.deadline;
  if (worker->attempt.next_step != return_result) {
    long result = worker->attempt.next_step(worker);
    if (result == WAITS) return worker->attempt.deadline;
    it->result = result;
    worker->attempt.next_step = return_result;
    delay(it);
    if (worker->stalled_until_ns > NOW) return worker->stalled_until_ns;
  }
  complete(it);
  // The eventfd may be one that an earlier request polls.
  return NOW;
}

int64_t advance_aio(void) {
  int64_t earliest = NEVER;
  for (struct request *it = requests, *next; it; it = next) {
    next = it->next;
    int64_t due = advance(it);
    earliest = MIN(earliest, due);
  }
  return earliest;
}

bool cancel_polls(const struct context *context, long address) {
  bool is_found = false;
  for (struct request *it = requests; it; it = it->next) {
    if (it->context != context || it->worker.attempt.next_step != make_poll || (address && it->address != address))
      continue;
    it->worker.attempt.next_step = return_result;
    is_found = true;
  }
  return is_found;
}

// The exit of a process waits for its writes. They are not synced, so a power loss can still discard them.
void drop_requests(const struct context *context) {
  for (struct request *it = requests, *next; it; it = next) {
    next = it->next;
    const struct attempt *attempt = &it->worker.attempt;
    if (it->context != context) continue;
    if (attempt->next_step == make_write && !it->is_synchronous && !attempt->disk.error)
      write_for(&it->worker, attempt->held, it->unwritten, it->buffers.size, it->control.aio_offset);
    remove_request(it);
  }
}
