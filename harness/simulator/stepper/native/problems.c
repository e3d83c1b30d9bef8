// Reports what the stepper cannot run: refused calls, threads that spin or block, and programs that exceed a limit.
#include <elf.h>

#include "stepper.h"

// The address is the one in the file's own symbols.
static void report_problem(struct thread *thread, enum problem problem, const char *what, unsigned long address) {
  static struct mapping mapping;
  char program[PATH_MAX] = "", link[64], *text;
  snprintf(link, sizeof link, "/proc/%d/exe", thread->id);
  if (readlink(link, program, sizeof program - 1) < 0) program[0] = 0;
  Elf64_Ehdr header = {0};
  if (!find_mapping(thread->id, address, &mapping)) mapping.path[0] = 0;
  else if (peek(thread, (long)mapping.base, &header, sizeof header) && header.e_type == ET_DYN) address -= mapping.base;
  const char *name = read_text("/proc/%d/comm", thread->id);
  int size = asprintf(&text, "%s%c%d (%.*s)%c%s%c%s%c0x%lx", what, 0, thread->id, (int)strcspn(name, "\n"), name, 0,
                      program, 0, mapping.path, 0, address);
  if (size < 0) abort();
  report(PROBLEM, problem, text, size + 1);
  free(text);
}

long refuse(struct thread *thread, enum problem problem, int error, const char *what) {
  static char *reported[64];
  for (size_t at = 0; at < COUNT(reported) && !(reported[at] && strcmp(reported[at], what) == 0); at++) {
    if (reported[at]) continue;
    reported[at] = strdup(what);
    report_problem(thread, problem, what, program_counter(thread));
    break;
  }
  return -error;
}

void give_up_at(struct thread *thread, enum problem problem, const char *what, unsigned long address) {
  report_problem(thread, problem, what, address);
  kill_everything();
  report(EXITED, SIGKILL, NULL, 0);
}

void give_up(struct thread *thread, enum problem problem, const char *what) {
  give_up_at(thread, problem, what, program_counter(thread));
}
