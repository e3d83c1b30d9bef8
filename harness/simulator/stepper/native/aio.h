// What the two files of kernel AIO share.
#pragma once
#include <linux/aio_abi.h>

#include "disk.h"

struct context {
  struct context *next;
  struct process *process;
  // The address of the ring of completions in the process, which is also the context's id.
  long ring;
  unsigned capacity, tail, in_flight;
};

// aio.c
void add_completion(struct context *context, const struct io_event *event);

// aio-requests.c
// Returns 0 or an error. If Linux would finish the request inside io_submit, sets the thread's `awaited`.
long submit_request(struct thread *thread, struct context *context, long address);
// Cancels the poll at this address, or all polls for 0. Linux cannot cancel other requests. Returns whether it found
// one.
bool cancel_polls(const struct context *context, long address);
// For a process that has ended.
void drop_requests(const struct context *context);
