import { constants } from "node:os";
import type { SteppedMachine, StoppedThread } from "../engine/stepped-machine.ts";
import { type Frame, type Report, STREAMS, words } from "./protocol.ts";

/** How long a signaled program runs. A JVM prints its threads within milliseconds. */
const SIGNALED_US = 500_000;

interface DebuggeeOptions
  extends Pick<SteppedMachine, "dataFolder" | "fail" | "hostPathOf" | "name" | "root"> {
  readonly post: (frame: Frame) => void;
  /** Sends the posted commands, and waits for the answer. */
  readonly ask: () => readonly Report[];
  /** Posts a turn that starts this long after the simulation's present. */
  readonly postTurn: (aheadUs: number) => void;
  /** How long after the simulation's present an `idle` report wants the next turn. */
  readonly dueInUs: (idle: Report) => number;
}

export interface Debuggee extends SteppedMachine {
  /** Call this before the simulator handles each report, and with null after the last one of a turn. */
  onReport(report: Report | null): void;
}

/** Opens a stepper to an observer. */
export function debuggeeOf({ ask, dueInUs, post, postTurn, ...facts }: DebuggeeOptions): Debuggee {
  let current: Report | null = null;
  let onStopped = (): void => {};
  return {
    ...facts,
    get report() {
      return current?.number ?? null;
    },
    onReport(report) {
      current = report;
      if (report?.type === "stopped") onStopped();
    },
    threads() {
      post({ command: "listThreads" });
      return ask().flatMap((it) => (it.type === "thread" ? threadOf(it) : []));
    },
    breakAt(report, run) {
      onStopped = run;
      post({ command: "breakAt", id: report });
    },
    outputAfter(process, signal) {
      const output: Buffer[] = [];
      post({ command: "signal", id: constants.signals[signal], data: words(process) });
      for (let aheadUs = 0; aheadUs < SIGNALED_US; ) {
        postTurn(aheadUs);
        const reports = ask();
        for (const { data, id, type } of reports)
          if (type === "output" && STREAMS[id] !== "assertions") output.push(Buffer.from(data));
        const last = reports.at(-1);
        aheadUs = last?.type === "idle" ? Math.max(aheadUs + 1, dueInUs(last)) : Infinity;
      }
      return Buffer.concat(output).toString();
    },
  };
}

function threadOf({ data, id }: Report): StoppedThread {
  return {
    id,
    process: data.readUInt32LE(),
    isCalling: data.readUInt32LE(4) !== 0,
    registers: Buffer.from(data.subarray(8)),
  };
}
