// The lists of threads and processes, and their ends.
#include <sys/wait.h>

#include "stepper.h"

// Both are in the order of their creation.
struct thread *threads;
struct process *processes;
static bool has_dead;

struct process *add_process(pid_t id) {
  struct process **last = &processes;
  while (*last) last = &(*last)->next;
  *last = allocate(sizeof **last);
  (*last)->id = id;
  (*last)->pidfd = (int)syscall(SYS_pidfd_open, id, 0);
  return *last;
}

struct thread *add_thread(struct process *process, pid_t id) {
  struct thread **last = &threads;
  while (*last) last = &(*last)->next;
  *last = allocate(sizeof **last);
  **last = (struct thread){.id = id, .process = process, .call = NO_CALL, .attempt.deadline = NEVER};
  process->thread_count++;
  return *last;
}

struct thread *find_thread(pid_t id) {
  EACH_THREAD(it)
    if (it->id == id && it->state != DEAD) return it;
  return NULL;
}

int count_threads(void) {
  int count = 0;
  EACH_PROCESS(it) count += it->thread_count;
  return count;
}

void set_state(struct thread *thread, enum thread_state state) {
  static const struct {
    const char *name;
    unsigned successors;
  } states[] = {
      [RESUMABLE] = {"resumable", 1 << CALLING | 1 << PARKED | 1 << DEAD},
      [CALLING] = {"calling", 1 << RESUMABLE | 1 << BLOCKED | 1 << PARKED | 1 << DEAD},
      [BLOCKED] = {"blocked", 1 << CALLING | 1 << DEAD},
      [PARKED] = {"parked", 1 << RESUMABLE | 1 << DEAD},
      [DEAD] = {"dead", 0},
  };
  if (!(states[thread->state].successors & 1 << state))
    fail_check("thread %d cannot go from %s to %s", thread->id, states[thread->state].name, states[state].name);
  if (state == DEAD) thread->is_running = false;
  CHECK(!thread->is_running);
  thread->state = state;
}

static void mark_dead(struct thread *thread) {
  if (thread->state == DEAD) return;
  set_state(thread, DEAD);
  thread->process->thread_count--;
  has_dead = true;
}

static int await_death(pid_t id) {
  for (int status = 0;;) {
    pid_t result = waitpid(id, &status, __WALL);
    if (result < 0 || !WIFSTOPPED(status)) return status;
  }
}

// The kernel reports the first thread of a process only after all others.
static int reap_process(struct process *process, int status) {
  EACH_THREAD(it) {
    if (it->process != process || it->id == process->id || it->state == DEAD) continue;
    await_death(it->id);
    mark_dead(it);
  }
  struct thread *first = find_thread(process->id);
  if (first) {
    status = await_death(first->id);
    mark_dead(first);
  }
  process->is_dead = true;
  if (process->lender && process->lender->state == PARKED) set_state(process->lender, RESUMABLE);
  forget_descriptors(process, 0, UINT_MAX);
  drop_timers(process, false);
  drop_aio(process);
  return status;
}

// As in a container, the node ends with its first process.
static void end_process(struct process *process, int status) {
  status = reap_process(process, status);
  if (process->id != first_process) return;
  kill_everything();
  report(EXITED, status, NULL, 0);
}

static void wake_survivors(void) {
  wake_changed_futexes();
  wake_waiters(&any_release);
}

// The first thread of a process stays parked in its `exit`. As a zombie, it would make the process's files unreachable.
static void on_lone_exit(struct process *process) {
  struct thread *first = find_thread(process->id);
  if (process->thread_count == 1 && first && first->state == PARKED && first->call == SYS_exit)
    set_state(first, RESUMABLE);
  wake_survivors();
}

// Reaps its threads and tells the other processes. `status` counts only if its first thread has been reaped.
static void on_process_died(struct process *process, int status) {
  end_process(process, status);
  note_signals();
  // Orphans become the stepper's children.
  while (waitpid(-1, NULL, WNOHANG | __WALL) > 0) continue;
  wake_survivors();
}

void on_thread_reaped(struct thread *thread, int status) {
  struct process *process = thread->process;
  bool is_alone = thread->call == SYS_exit && thread->id != process->id && WIFEXITED(status);
  mark_dead(thread);
  if (is_alone) on_lone_exit(process);
  else on_process_died(process, status);
}

// Every thread but the running one is stopped, so ptrace fails only for one that is dying.
static struct process *find_killed(void) {
  EACH_PROCESS(it) {
    unsigned long unused;
    const struct thread *first = find_thread(it->id);
    if (it->is_dead || (first && first->is_running)) continue;
    if (!first || !TRACE(PTRACE_GETEVENTMSG, first, 0, &unused)) return it;
  }
  return NULL;
}

void reap_killed(void) {
  for (struct process *killed; (killed = find_killed());) {
    end_process(killed, SIGKILL);
    wake_survivors();
  }
}

void kill_everything(void) {
  first_process = 0;
  // In its own namespace, the first process reaches all others and no more.
  CHECK(getpid() == 1);
  kill(-1, SIGKILL);
  while (waitpid(-1, NULL, __WALL) > 0) continue;
  EACH_THREAD(it) mark_dead(it);
  EACH_PROCESS(it)
    if (!it->is_dead) reap_process(it, SIGKILL);
  release_mapped();
}

void forget_dead(void) {
  if (!has_dead) return;
  has_dead = false;
  EACH_PROCESS(it)
    if (it->lender && it->lender->state == DEAD) it->lender = NULL;
  for (struct thread **link = &threads, *it; (it = *link);) {
    if (it->state != DEAD) {
      link = &it->next;
      continue;
    }
    *link = it->next;
    end_attempt(it);
    free(it->watches);
    free(it->agent_answer.data);
    free(it);
  }
  for (struct process **link = &processes, *it; (it = *link);) {
    if (!it->is_dead) {
      link = &it->next;
      continue;
    }
    *link = it->next;
    close(it->pidfd);
    free(it->descriptors);
    free(it->regions);
    forget_goroutines(it);
    free(it);
  }
}
