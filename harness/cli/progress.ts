import type { RunPhase } from "../cluster/driver.ts";
import { evidenceByNode } from "../core/faults/evidence.ts";
import { displayFaultName, isMomentary } from "../core/faults/fault-types.ts";
import { faultRecord } from "../core/faults/faults.ts";
import { harnessNote } from "../core/history/notes.ts";
import type { Op } from "../core/history/op.ts";
import { NEMESIS, NS_PER_S } from "../core/ids.ts";
import { harmless } from "../core/text/visible.ts";

const LIVE_INTERVAL_MS = 200;
const PLAIN_INTERVAL_MS = 5_000;

/** Number of final stderr lines shown for an incident. The history has all of them. */
const STDERR_TAIL_LINES = 6;

export interface Progress {
  onOp(op: Op): void;
  onPhase(phase: RunPhase | "checking"): void;
  /** Prints a permanent line above the progress line. */
  printStatus(message: string): void;
  stop(): void;
}

/** Shows a run's progress on stderr: one updating line on a terminal, otherwise a line every five seconds. */
export function startProgress(stream: NodeJS.WriteStream): Progress {
  const isLive = stream.isTTY === true && process.env.TERM !== "dumb" && !process.env.CI;
  const counts = { ok: 0, fail: 0, info: 0 };
  let badLines = 0;
  const active = new Map<string, string>();
  let phase = "starting";
  let lastTime = 0;
  let isStopped = false;

  const line = (): string => {
    const faults = [...active.values()].join(", ");
    const ops = `${counts.ok} ok, ${counts.fail} failed, ${counts.info} indeterminate`;
    const seconds = (lastTime / NS_PER_S).toFixed(0).padStart(3);
    return `${seconds} s  ${phase.padEnd(8)}  ${ops}${faults ? `  [${faults}]` : ""}`;
  };
  const clear = (): void => {
    if (isLive) stream.write("\r\x1b[2K");
  };
  const render = (): void => {
    const text = line();
    stream.write(isLive ? `\r\x1b[2K${text.slice(0, (stream.columns ?? 80) - 1)}` : `${text}\n`);
  };
  const printStatus = (message: string): void => {
    clear();
    stream.write(`${harmless(message)}\n`);
  };
  const timer = setInterval(render, isLive ? LIVE_INTERVAL_MS : PLAIN_INTERVAL_MS);
  timer.unref();

  return {
    printStatus,
    onOp(op) {
      lastTime = op.time;
      if (op.process !== NEMESIS) {
        if (op.type !== "invoke") counts[op.type]++;
      } else if (!isBadOutput(op) || badLines++ === 0) onNemesisOp(op, active, printStatus);
    },
    onPhase(next) {
      // Runs without faults also have the `faults` phase, so show a neutral name.
      phase = next === "faults" ? "running" : next;
      if (isLive) render();
    },
    stop() {
      if (isStopped) return;
      isStopped = true;
      clearInterval(timer);
      clear();
      if (badLines > 1)
        printStatus(`${badLines - 1} more incidents of this kind are in the history.`);
    },
  };
}

/** All nodes run the same program and repeat the same bad output, so only the first such incident is shown. */
function isBadOutput(op: Op): boolean {
  const note = harnessNote(op);
  return note?.note === "incident" && note.kind === "bad-output";
}

/** Tracks the active faults, and immediately prints node incidents, failed faults and harness errors. */
function onNemesisOp(
  op: Op,
  active: Map<string, string>,
  printStatus: (message: string) => void,
): void {
  const record = faultRecord(op);
  if (record?.outcome === "installed" && !isMomentary(record.fault))
    active.set(record.fault, record.description);
  if (record?.outcome === "healed") active.delete(record.fault);
  if (record?.outcome === "failed") {
    const error = evidenceByNode(record)
      .find((it) => it.error)
      ?.error?.split("\n")[0];
    // A heal is retried, and the verdict says if no attempt succeeded.
    const what = record.phase === "start" ? "fault failed" : "not healed yet";
    const name = displayFaultName(record.fault);
    printStatus(`${what}: ${name}: ${record.description}${error ? `: ${error}` : ""}`);
  }
  const note = harnessNote(op);
  if (note?.note === "incident") printStatus(abbreviate(note.message));
  if (note?.note === "problem") printStatus(`problem: ${note.message}`);
}

/** Ruby, JavaScript and Go print a long stack trace after the error message, which would hide the message. */
const STACK_FRAME =
  /^\s+((from|at|goroutine|created by) |\S+\.go:\d+|[\w.*/()]+\((0x|\{|\.\.\.|\)$))/;

/** Shortens an incident to its first line, which says what happened, and the end of stderr. */
function abbreviate(message: string): string {
  const isLong = (lines: readonly string[]): boolean => lines.length > 1 + STDERR_TAIL_LINES;
  const all = message.split("\n");
  const lines = isLong(all) ? all.filter((line) => !STACK_FRAME.test(line)) : all;
  if (!isLong(lines)) return lines.join("\n");
  return [lines[0], "    ...", ...lines.slice(-STDERR_TAIL_LINES)].join("\n");
}
