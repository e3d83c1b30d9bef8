// Shows the threads to the controller, between two turns or at a break point inside one.
#include "stepper.h"

pid_t calling_thread;
static uint32_t report_count, break_point;

void set_break_point(uint32_t report_number) { break_point = report_number; }

void report_threads(void) {
  EACH_THREAD(it) {
    if (it->state == DEAD) continue;
    // After a call that the stepper has made in a thread, only the saved registers are the program's.
    struct user_regs_struct registers = it->registers;
    if (!it->attempt.is_performed && !it->is_running) read_registers(it, &registers);
    struct thread_record record = {it->process->id, it->id == calling_thread};
    char *data = begin_report(THREAD, it->id, sizeof record + sizeof registers);
    memcpy(data, &record, sizeof record);
    memcpy(data + sizeof record, &registers, sizeof registers);
  }
}

// The turn is left unfinished, so the programs cannot go on.
void count_report(void) {
  if (++report_count != break_point) return;
  report(STOPPED, 0, NULL, 0);
  for (;;) {
    report(IDLE, 0, &(struct idle){.next_ns = -1}, sizeof(struct idle));
    flush_reports();
    if (receive_frame().type != LIST_THREADS) _exit(0);
    report_threads();
  }
}
