// Decides the calls that describe the machine.
#include <sys/personality.h>
#include <sys/sysinfo.h>

#include "stepper.h"

#define QUERY_PERSONALITY 0xffffffff

long on_sysinfo(struct thread *thread) {
  unsigned long bytes = (unsigned long)configuration.memory_megabytes << 20;
  struct sysinfo info;
  // An initializer would leave the padding undefined.
  memset(&info, 0, sizeof info);
  info.uptime = UPTIME / NS_PER_S;
  info.totalram = bytes;
  info.freeram = bytes / 4 * 3;
  info.procs = count_threads();
  info.mem_unit = 1;
  return give(thread, thread->args.address, &info, SYSINFO_BYTES);
}

long on_sched_getaffinity(struct thread *thread) {
  uint64_t processors = (1UL << configuration.processors) - 1;
  if (thread->args.affinity.size < sizeof processors) return -EINVAL;
  return poke(thread, thread->args.affinity.mask, &processors, sizeof processors) ? (long)sizeof processors : -EFAULT;
}

long on_getcpu(struct thread *thread) {
  long results[] = {thread->args.getcpu.processor, thread->args.getcpu.node};
  for (size_t at = 0; at < COUNT(results); at++)
    if (results[at] && !poke(thread, results[at], &(int){0}, sizeof(int))) return -EFAULT;
  return 0;
}

// Addresses must stay the same in every run.
long on_personality(struct thread *thread) {
  if (thread->args.personality == QUERY_PERSONALITY) return PASS;
  return PERFORM_WITH(thread, personality, thread->args.personality | ADDR_NO_RANDOMIZE);
}
