import { exitNow } from "./early-exit.ts";

/** Handles Ctrl-C and termination signals. */
export interface Interrupts {
  /** Aborts on the first signal, so that the run can heal its faults, check the history and write its report. */
  readonly signal: AbortSignal;
  stop(): void;
}

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/**
 * The first signal stops the run gracefully. The second exits immediately: the reaper process then removes the nodes,
 * so no fault needs healing.
 */
export function listenForInterrupts(
  printStatus: (message: string) => void,
  notice = "Stopping: healing faults, then checking the history so far.",
): Interrupts {
  const controller = new AbortController();
  const onSignal = (): void => {
    if (controller.signal.aborted) exitNow(130);
    printStatus(`${notice} Press Ctrl-C again to exit immediately.`);
    controller.abort();
  };
  for (const name of SIGNALS) process.on(name, onSignal);
  return {
    signal: controller.signal,
    stop() {
      for (const name of SIGNALS) process.off(name, onSignal);
    },
  };
}
