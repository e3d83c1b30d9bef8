// The resource limits that programs see. The real ones cannot exceed those of the host, which differ between machines.
#include "stepper.h"

// A larger stack would move the mappings of a program.
#define MAX_STACK_BYTES (64 << 20)

static void apply(struct process *process, int resource, struct rlimit limit) {
  struct rlimit own;
  getrlimit(resource, &own);
  process->limits[resource] = limit;
  prlimit(process->id, resource, &(struct rlimit){MIN(limit.rlim_cur, own.rlim_max), MIN(limit.rlim_max, own.rlim_max)},
          NULL);
}

static struct rlimit first_limit(int resource) {
  switch (resource) {
    // Some programs close every possible descriptor, so the soft limit costs time.
    case RLIMIT_NOFILE:
      return (struct rlimit){65536, 262144};
    case RLIMIT_STACK:
      return (struct rlimit){8 << 20, MAX_STACK_BYTES};
    case RLIMIT_SIGPENDING:
      return (struct rlimit){4096, 4096};
    case RLIMIT_CORE:
    case RLIMIT_NICE:
    case RLIMIT_RTPRIO:
      return (struct rlimit){0, 0};
    default:
      return (struct rlimit){RLIM_INFINITY, RLIM_INFINITY};
  }
}

void set_first_limits(struct process *process) {
  for (int resource = 0; resource < RLIM_NLIMITS; resource++) apply(process, resource, first_limit(resource));
}

// prlimit64, getrlimit and setrlimit
long on_limit(struct thread *thread) {
  __auto_type call = thread->args.prlimit;
  if (thread->call != SYS_prlimit64) {
    call = (__typeof__(call)){.resource = thread->args.rlimit.resource};
    *(thread->call == SYS_setrlimit ? &call.wanted : &call.old) = thread->args.rlimit.limit;
  }
  const struct thread *subject = call.process ? find_thread(call.process) : thread;
  if (!subject) return -ESRCH;
  if (call.resource >= RLIM_NLIMITS) return -EINVAL;
  struct rlimit wanted, old = subject->process->limits[call.resource];
  if (call.wanted) {
    if (!peek(thread, call.wanted, &wanted, sizeof wanted)) return -EFAULT;
    if (wanted.rlim_cur > wanted.rlim_max) return -EINVAL;
    if (wanted.rlim_max > old.rlim_max) return -EPERM;
    apply(subject->process, (int)call.resource, wanted);
  }
  return call.old ? give(thread, call.old, &old, sizeof old) : 0;
}

// The real file has the names and the units, in columns of a fixed width.
void print_limits(FILE *file, const struct thread *thread) {
  enum { NAME_WIDTH = 26, VALUE_WIDTH = 21, UNIT_COLUMN = NAME_WIDTH + 2 * VALUE_WIDTH };
  const char *line = read_text("/proc/self/limits");
  fwrite(line, 1, strcspn(line, "\n") + 1, file);
  for (const struct rlimit *it = thread->process->limits; it < thread->process->limits + RLIM_NLIMITS; it++) {
    line += strcspn(line, "\n") + 1;
    fwrite(line, 1, NAME_WIDTH, file);
    const unsigned long values[] = {it->rlim_cur, it->rlim_max};
    for (size_t at = 0; at < COUNT(values); at++)
      if (values[at] == RLIM_INFINITY) fprintf(file, "%-*s", VALUE_WIDTH, "unlimited");
      else fprintf(file, "%-*lu", VALUE_WIDTH, values[at]);
    fwrite(line + UNIT_COLUMN, 1, strcspn(line + UNIT_COLUMN, "\n") + 1, file);
  }
}
