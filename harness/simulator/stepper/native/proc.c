// The real /proc of a node has only its processes. Most files there, and all others, have substitutes.
#include <ctype.h>

#include "stepper.h"

// The controller creates these. Those of a process are in `self`.
#define SUBSTITUTES "/faultline/proc/"
#define GENERATED "/run/faultline/proc"

// These are the same in every run.
static const char *const real_files[] = {"",     "exe",     "fd",   "cwd",  "root",     "cmdline",
                                         "comm", "environ", "auxv", "task", "children", "coredump_filter"};

static bool is_named(const char *path, const char *name) {
  size_t size = strcspn(path, "/");
  return size == strlen(name) && strncmp(path, name, size) == 0;
}

static const char *after_name(const char *path) {
  path += strcspn(path, "/");
  return path + strspn(path, "/");
}

// Joins the path to its folder, and drops the parts "." and "..". Returns false if it cannot be in /proc.
static bool make_absolute(const struct thread *thread, int folder, const char *given, char path[PATH_MAX]) {
  char link[64];
  long size = 0;
  if (given[0] == 0) return false;
  if (given[0] != '/') {
    snprintf(link, sizeof link, folder == AT_FDCWD ? "/proc/%d/cwd" : "/proc/%d/fd/%d", thread->id, folder);
    size = readlink(link, path, PATH_MAX);
    size -= size == 1;
  }
  if (size < 0 || size + strlen(given) + 2 > PATH_MAX) return false;
  for (const char *part = given + strspn(given, "/"); *part; part = after_name(part)) {
    if (is_named(part, "..")) size = (char *)(memrchr(path, '/', size) ?: path) - path;
    else if (!is_named(part, ".")) size += sprintf(path + size, "/%.*s", (int)strcspn(part, "/"), part);
  }
  path[size] = 0;
  return starts_with(path, "/proc/") || starts_with(path, SUBSTITUTES);
}

// Each open gets a copy of the substitute, followed by the part that changes.
static void generate(const struct thread *subject, char substitute[PATH_MAX]) {
  char *text = NULL;
  size_t size = 0;
  FILE *memory = access(substitute, F_OK) == 0 ? open_memstream(&text, &size) : NULL;
  if (!memory) return;
  print_proc_file(memory, substitute + strlen(SUBSTITUTES), subject);
  fclose(memory);
  if (size > 0) {
    unlink(GENERATED);
    int file = open(GENERATED, O_WRONLY | O_CREAT | O_CLOEXEC, 0444);
    dprintf(file, "%s%s", read_text("%s", substitute), text);
    close(file);
    strcpy(substitute, GENERATED);
  }
  free(text);
}

bool substitute_proc_path(const struct thread *thread, int folder, const char *given, char substitute[PATH_MAX]) {
  char path[PATH_MAX];
  if (!make_absolute(thread, folder, given, path)) return false;
  const char *rest = path + strlen(starts_with(path, SUBSTITUTES) ? SUBSTITUTES : "/proc/");
  pid_t id = is_named(rest, "self")          ? thread->process->id
             : is_named(rest, "thread-self") ? thread->id
                                             : (pid_t)strtol(rest, NULL, 10);
  if (id != 0) rest = after_name(rest);
  if (is_named(rest, "task") && isdigit(*after_name(rest))) {
    id = (pid_t)strtol(after_name(rest), NULL, 10);
    rest = after_name(after_name(rest));
  }
  for (size_t at = 0; id != 0 && at < COUNT(real_files); at++)
    if (is_named(rest, real_files[at])) return false;
  const struct thread *subject = id == 0 ? thread : find_thread(id);
  // The first process is the stepper, and programs read the mounts of that process.
  bool exists = find_thread(id) || (id == 1 && (starts_with(rest, "mount") || is_named(rest, "cgroup")));
  const char *owner = id == 0 || is_named(rest, "net") ? "" : exists ? "self/" : "missing/";
  if (snprintf(substitute, PATH_MAX, SUBSTITUTES "%s%s", owner, rest) >= PATH_MAX) return false;
  if (thread->call == SYS_openat) generate(subject, substitute);
  return true;
}
