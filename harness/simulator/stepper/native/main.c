// Takes the controller's commands.
#include "stepper.h"

struct configuration configuration;
volatile struct clock_page *clock_page;

static void report_idle(int64_t next_ns) {
  collect_closed_proxies();
  struct idle idle = {next_ns == NEVER ? -1 : next_ns, finish_calls(), stop_count};
  stop_count = 0;
  report(IDLE, 0, &idle, sizeof idle);
  flush_reports();
}

static void obey(const struct frame *frame) {
  if (frame->type == INPUT || frame->type == RECEIVED || frame->type == DATAGRAM_ARRIVED) set_starting(false);
  switch ((enum command)frame->type) {
    case CONFIGURE:
      memcpy(&configuration, frame->data, sizeof configuration);
      set_policy(frame->data + sizeof configuration, frame->id);
      seed_streams(configuration.seed);
      configure_host();
      break;
    case LOAD_VDSO:
      load_vdso(frame->data, frame->size);
      break;
    case MAKE_FOLDER:
    case MAKE_FILE:
    case MAKE_LINK:
    case BIND:
    case MOUNT_MEMORY:
      build_root(frame);
      break;
    case FOLLOW_LOG:
      follow_log(frame->data);
      break;
    case ENTER_ROOT:
      build_root(frame);
      follow_disk(frame->data);
      share_clock();
      start_watchdog();
      report_idle(NEVER);
      break;
    case BOOT:
      boot((const struct boot *)frame->data);
      break;
    case PAUSE:
      pause_node();
      report_idle(NEVER);
      break;
    case START:
      set_starting(true);
      launch(frame);
      break;
    case RUN:
      report_idle(run_turn((const struct turn *)frame->data));
      break;
    case KILL:
      kill_everything();
      forget_dead();
      report_idle(NEVER);
      break;
    case SIGNAL:
      if (first_process) send_signal(frame->size ? *(const pid_t *)frame->data : first_process, (int)frame->id);
      break;
    case LIST_THREADS:
      report_threads();
      report_idle(NEVER);
      break;
    case BREAK_AT:
      set_break_point(frame->id);
      break;
    case INPUT:
      add_input(frame->data, frame->size);
      break;
    case INCOMING:
    case CONNECTED:
    case RECEIVED:
    case BROKEN:
    case ACKNOWLEDGED:
      on_network_frame(frame);
      break;
    case USE_SITES:
      has_code_sites = true;
      break;
    case ARM_SITES:
      arm_sites(frame);
      break;
    case DATAGRAM_ARRIVED:
    case DATAGRAM_REFUSED:
      on_datagram_frame(frame);
      break;
    case HOLD_DISK:
    case ANSWER_DISK:
    case FILL_DISK:
      on_disk_frame(frame);
      if (frame->type == FILL_DISK) report_idle(NEVER);
      break;
    default:
      die("got the unknown command %u", frame->type);
  }
}

int main(void) {
  signal(SIGPIPE, SIG_IGN);
  enter_namespaces();
  configure_own_processor();
  for (;;) {
    struct frame frame = receive_frame();
    obey(&frame);
  }
}
