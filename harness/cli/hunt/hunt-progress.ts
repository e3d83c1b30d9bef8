import { NS_PER_S } from "../../core/ids.ts";
import { countOf, countText } from "../../core/text/numbers.ts";
import { harmless } from "../../core/text/visible.ts";
import type { Clock } from "../../core/time/clock.ts";
import type { ShrinkProgress } from "../../hunt/independent-seeds/shrink/shrink.ts";
import type { Tally } from "../../hunt/tally.ts";

const TICK_MS = 1_000;
/** In a log, each pause between two lines is three times as long as the last, so that progress does not bury the result. */
const PAUSE_S = { first: 10, factor: 3, longest: 300 } as const;
const RAREST = 3;

export interface HuntProgress {
  /** Sets the progress line, as a function of the seconds since the start. Null shows none. */
  show(line: ((seconds: number) => string) | null): void;
  /** Prints a permanent line above the progress line. */
  printStatus(message: string): void;
  stop(): void;
}

/** Shows a hunt's progress on stderr: one updating line on a terminal, otherwise lines at growing intervals. */
export function startHuntProgress(stream: NodeJS.WriteStream, clock: Clock): HuntProgress {
  const isLive = stream.isTTY === true && process.env.TERM !== "dumb" && !process.env.CI;
  const startedNs = clock.now();
  let line: ((seconds: number) => string) | null = null;
  let intervalS: number = PAUSE_S.first;
  let printedAtS = 0;
  const clear = (): void => {
    if (isLive) stream.write("\r\x1b[2K");
  };
  const render = (): void => {
    const seconds = (clock.now() - startedNs) / NS_PER_S;
    if (line === null) printedAtS = seconds;
    if (line === null || (!isLive && Math.round(seconds - printedAtS) < intervalS)) return;
    printedAtS = seconds;
    intervalS = Math.min(PAUSE_S.factor * intervalS, PAUSE_S.longest);
    const text = line(seconds);
    stream.write(isLive ? `\r\x1b[2K${text.slice(0, (stream.columns ?? 80) - 1)}` : `${text}\n`);
  };
  const timer = setInterval(render, TICK_MS);
  timer.unref();
  return {
    show(next) {
      line = next;
    },
    printStatus(message) {
      clear();
      stream.write(`${harmless(message)}\n`);
    },
    stop() {
      clearInterval(timer);
      clear();
    },
  };
}

/** `12 s  1,204 seeds (100/s)  302,114 events/s  0 violations  0 unknown  rarest: lease-read 3, ...` */
export function huntLine(tally: Tally, seconds: number, activity?: string): string {
  if (tally.seeds === 0 && activity)
    return `${seconds.toFixed(0).padStart(3)} s  first seed: ${activity}`;
  const rate = (count: number): string => countText(Math.round(count / Math.max(seconds, 0.001)));
  const rarest = tally.marks.slice(0, RAREST).map(([mark, runs]) => `${mark} ${countText(runs)}`);
  return [
    `${seconds.toFixed(0).padStart(3)} s`,
    `${countOf(tally.seeds, "seed")} (${rate(tally.seeds)}/s)`,
    `${rate(tally.events)} events/s`,
    `${countOf(tally.violations, "violation")} of ${countOf(tally.fingerprints, "kind")}`,
    `${countText(tally.unknown)} unknown`,
    ...(rarest.length > 0 ? [`rarest: ${rarest.join(", ")}`] : []),
  ].join("  ");
}

/** ` 15 s  shrinking: 4 faults, 12 operations, 3 nodes left after 830 runs (pass: operations)` */
export function shrinkLine(progress: ShrinkProgress, seconds: number): string {
  const { faults, nodes, operations, pass, runs } = progress;
  const size = `${countOf(faults, "fault")}, ${countOf(operations, "operation")}, ${countOf(nodes, "node")}`;
  return `${seconds.toFixed(0).padStart(3)} s  shrinking: ${size} left after ${countOf(runs, "run")} (pass: ${pass})`;
}
