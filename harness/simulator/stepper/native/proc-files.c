// Writes the files of /proc whose contents change. ../machine-files.ts has the others.
#include <sys/sysmacros.h>

#include "sockets.h"

struct identity {
  char name[32];
  int parent, group, session;
};

static struct identity identity_of(const struct thread *thread) {
  struct identity it = {0};
  sscanf(read_text("/proc/%d/stat", thread->id), "%*d (%31[^)]) %*c %d %d %d", it.name, &it.parent, &it.group,
         &it.session);
  return it;
}

static void print_status(FILE *file, const struct thread *thread) {
  struct identity it = identity_of(thread);
  fprintf(file, "Name:\t%s\nState:\t%s\nTgid:\t%d\nPid:\t%d\nPPid:\t%d\nTracerPid:\t0\n", it.name,
          thread->process->is_stopped ? "T (stopped)" : "S (sleeping)", thread->process->id, thread->id, it.parent);
  fprintf(file, "Uid:\t1000\t1000\t1000\t1000\nGid:\t1000\t1000\t1000\t1000\nVmSize:\t262144 kB\nVmHWM:\t65536 kB\n");
  fprintf(file, "VmRSS:\t65536 kB\nVmSwap:\t0 kB\nThreads:\t%d\n", thread->process->thread_count);
}

// A program tells a reused process id from the old one by the time of the start.
static void print_stat(FILE *file, const struct thread *thread) {
  struct identity it = identity_of(thread);
  const struct process *process = thread->process;
  fprintf(file, "%d (%s) %c %d %d %d 0 -1 0 0 0 0 0 %ld 0 0 0 20 0 %d 0 %ld 268435456 16384", thread->id, it.name,
          process->is_stopped ? 'T' : 'S', it.parent, it.group, it.session, process->cpu_ns / NS_PER_TICK,
          process->thread_count, process->start_uptime_ns / NS_PER_TICK);
  for (int field = 25; field <= 52; field++) fputs(" 0", file);
  fputs("\n", file);
}

static void print_mappings(FILE *file, const struct thread *thread, bool has_sizes) {
  enum { PATH_COLUMN = 72 };
  char line[PATH_MAX + 128];
  snprintf(line, sizeof line, "/proc/%d/maps", thread->id);
  FILE *maps = fopen(line, "re");
  if (!maps) return;
  while (fgets(line, sizeof line, maps)) {
    unsigned long start = 0, end = 0, inode = 0;
    unsigned high = 0, low = 0;
    int kept = 0, path = 0;
    sscanf(line, "%lx-%lx %*s %*x %n%x:%x %lu %n", &start, &end, &kept, &high, &low, &inode, &path);
    if (inode == 0) {
      fputs(line, file);
    } else {
      dev_t real = makedev(high, low), device = virtual_device(real);
      int width =
          fprintf(file, "%.*s%02x:%02x %lu", kept, line, major(device), minor(device), virtual_inode(real, inode));
      fprintf(file, "%*s %s", MAX(PATH_COLUMN - width, 0), "", line + path);
    }
    if (has_sizes)
      fprintf(file, "Size: %lu kB\nKernelPageSize: 4 kB\nRss: 4 kB\nPss: 4 kB\nSwap: 0 kB\n", (end - start) / 1024);
  }
  fclose(maps);
}

static void print_uuid(FILE *file, const uint16_t parts[8]) {
  fprintf(file, "%04x%04x-%04x-4%03x-%04x-%04x%04x%04x\n", parts[0], parts[1], parts[2], parts[3] >> 4,
          parts[4] >> 2 | 0x8000, parts[5], parts[6], parts[7]);
}

static void print_endpoint(FILE *file, int family, struct endpoint endpoint) {
  union any_address it;
  address_of(family, endpoint, &it);
  if (family == AF_INET) fprintf(file, "%08X", endpoint.address);
  for (int at = 0; family == AF_INET6 && at < 4; at++)
    fprintf(file, "%08X", endpoint.port ? it.ipv6.sin6_addr.s6_addr32[at] : 0);
  fprintf(file, ":%04X ", endpoint.port);
}

static void print_sockets(FILE *file, bool of_tcp, int family) {
  static const int states[] = {[ESTABLISHED] = 1, [CONNECTING] = 2, [TIME_WAIT] = 6, [FRESH] = 7, [LISTENING] = 10};
  struct stat own;
  int count = 0;
  collect_closed_proxies();
  for (const struct socket *it = sockets; it; it = it->next) {
    if (is_tcp(it) != of_tcp || it->family != family || it->local.port == 0 || it->is_broken) continue;
    if (it->state == TIME_WAIT ? it->time_wait_end_ns <= NOW : of_tcp && it->state == FRESH) continue;
    bool is_open = it->state != TIME_WAIT && it->proxy && fstat(it->proxy->own_end, &own) == 0;
    fprintf(file, "%4d: ", count++);
    print_endpoint(file, family, it->local);
    print_endpoint(file, family, it->remote);
    fprintf(file, "%02X %08zX:%08zX 00:00000000 00000000 %5d %8d %lu 1 0000000000000000 0\n", states[it->state],
            it->unacknowledged_bytes, it->received.size, USER_ID, 0,
            is_open ? virtual_inode(own.st_dev, it->proxy->inode) : 0);
  }
}

void print_proc_file(FILE *file, const char *name, const struct thread *subject) {
  uint16_t uuid[8];
  double uptime = (double)UPTIME / NS_PER_S;
  if (strcmp(name, "self/status") == 0) print_status(file, subject);
  if (strcmp(name, "self/stat") == 0) print_stat(file, subject);
  if (strcmp(name, "self/limits") == 0) print_limits(file, subject);
  if (strcmp(name, "self/maps") == 0) print_mappings(file, subject, false);
  if (strcmp(name, "self/smaps") == 0) print_mappings(file, subject, true);
  if (strcmp(name, "uptime") == 0) fprintf(file, "%.2f %.2f\n", uptime, uptime);
  if (strcmp(name, "stat") == 0) fprintf(file, "btime %ld\n", (WALL_NOW - UPTIME) / NS_PER_S);
  if (starts_with(name, "net/tcp") || starts_with(name, "net/udp"))
    print_sockets(file, starts_with(name, "net/tcp"), strchr(name, '6') ? AF_INET6 : AF_INET);
  if (strcmp(name, "sys/kernel/random/boot_id") == 0) print_uuid(file, boot_id);
  if (strcmp(name, "sys/kernel/random/uuid") != 0) return;
  fill_random(uuid, sizeof uuid);
  print_uuid(file, uuid);
}
