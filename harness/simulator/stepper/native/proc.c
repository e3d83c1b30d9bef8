// The real /proc of a node has only its processes. Most files there, and all others, have substitutes.
#include <ctype.h>

#include "stepper.h"

// The controller creates these. Those of a process are in `self`.
#define SUBSTITUTES "/faultline/proc/"
#define GENERATED "/run/faultline/process"

// These are the same in every run.
static const char *const real_files[] = {"",     "exe",     "fd",   "cwd",  "root",     "maps",           "cmdline",
                                         "comm", "environ", "auxv", "task", "children", "coredump_filter"};

static bool is_named(const char *path, const char *name) {
  size_t size = strcspn(path, "/");
  return size == strlen(name) && strncmp(path, name, size) == 0;
}

static const char *after_name(const char *path) {
  path += strcspn(path, "/");
  return path + strspn(path, "/");
}

static void generate(const struct thread *thread, bool is_status) {
  char name[32] = "";
  int parent = 0, group = 0, session = 0;
  sscanf(read_text("/proc/%d/stat", thread->id), "%*d (%31[^)]) %*c %d %d %d", name, &parent, &group, &session);
  const struct process *process = thread->process;
  unlink(GENERATED);
  FILE *file = fopen(GENERATED, "we");
  if (!file) return;
  if (is_status) {
    fprintf(file, "Name:\t%s\nState:\tS (sleeping)\nTgid:\t%d\nPid:\t%d\nPPid:\t%d\nTracerPid:\t0\n", name, process->id,
            thread->id, parent);
    fprintf(file, "Uid:\t1000\t1000\t1000\t1000\nGid:\t1000\t1000\t1000\t1000\nVmSize:\t262144 kB\nVmHWM:\t65536 kB\n");
    fprintf(file, "VmRSS:\t65536 kB\nVmSwap:\t0 kB\nThreads:\t%d\n", process->thread_count);
  } else {
    fprintf(file, "%d (%s) S %d %d %d 0 -1 0 0 0 0 0 %ld 0 0 0 20 0 %d 0 1 268435456 16384", thread->id, name, parent,
            group, session, process->cpu_ns / (10 * NS_PER_MS), process->thread_count);
    for (int field = 25; field <= 52; field++) fputs(" 0", file);
    fputs("\n", file);
  }
  fclose(file);
}

bool substitute_proc_path(const struct thread *thread, const char *path, char substitute[PATH_MAX]) {
  if (strncmp(path, "/proc/", 6) != 0) return false;
  const char *rest = after_name(path + 1);
  pid_t id = is_named(rest, "self")          ? thread->process->id
             : is_named(rest, "thread-self") ? thread->id
                                             : (pid_t)strtol(rest, NULL, 10);
  if (id == 0) return *rest && snprintf(substitute, PATH_MAX, SUBSTITUTES "%s", rest) > 0;
  rest = after_name(rest);
  if (is_named(rest, "task") && isdigit(*after_name(rest))) {
    id = (pid_t)strtol(after_name(rest), NULL, 10);
    rest = after_name(after_name(rest));
  }
  for (size_t at = 0; at < COUNT(real_files); at++)
    if (is_named(rest, real_files[at])) return false;
  const struct thread *subject = find_thread(id);
  bool is_status = strcmp(rest, "status") == 0, is_generated = subject && (is_status || strcmp(rest, "stat") == 0);
  if (is_generated) generate(subject, is_status);
  snprintf(substitute, PATH_MAX, is_generated ? GENERATED : SUBSTITUTES "self/%s", rest);
  return true;
}
