import type { Clock } from "../../core/clock.ts";
import { NS_PER_S } from "../../core/ids.ts";
import type { Tally } from "../../hunt/tally.ts";
import { countOf, countText } from "../../report/text/numbers.ts";
import { harmless } from "../../report/text/visible.ts";

const LIVE_INTERVAL_MS = 1_000;
const PLAIN_INTERVAL_MS = 10_000;
const RAREST = 3;

export interface HuntProgress {
  /** Sets the tally that the progress line shows. */
  watch(tally: Tally): void;
  /** Prints a permanent line above the progress line. */
  say(message: string): void;
  stop(): void;
}

/** Shows a hunt's progress on stderr: one updating line on a terminal, otherwise a line every ten seconds. */
export function startHuntProgress(stream: NodeJS.WriteStream, clock: Clock): HuntProgress {
  const isLive = stream.isTTY === true && process.env.TERM !== "dumb" && !process.env.CI;
  const startedNs = clock.now();
  let tally: Tally | null = null;
  const clear = (): void => {
    if (isLive) stream.write("\r\x1b[2K");
  };
  const render = (): void => {
    if (tally === null) return;
    const text = huntLine(tally, (clock.now() - startedNs) / NS_PER_S);
    stream.write(isLive ? `\r\x1b[2K${text.slice(0, (stream.columns ?? 80) - 1)}` : `${text}\n`);
  };
  const timer = setInterval(render, isLive ? LIVE_INTERVAL_MS : PLAIN_INTERVAL_MS);
  timer.unref();
  return {
    watch(next) {
      tally = next;
    },
    say(message) {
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
export function huntLine(tally: Tally, seconds: number): string {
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
