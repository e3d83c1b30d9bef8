import { isStackFrame } from "../../core/history/crash-cause.ts";
import { groupBy } from "../../core/history/history.ts";
import { templateOf } from "../../core/history/log-lines.ts";
import { messageIn } from "../../core/history/log-record.ts";
import type { TimedLogLine } from "../run-data.ts";
import { stepAt } from "./history-steps.ts";
import type { Step } from "./step.ts";

/** A line is not rare if the run has more lines with its template. */
const MAX_REPEATS = 12;
/** One event, such as a start, logs many rare lines. A story takes at most this many from one node within a second. */
const MAX_PER_BURST = 2;
const BURST_US = 1_000_000;

/** Points for what a line is about, in words that all servers share. */
const TOPICS: readonly (readonly [points: number, words: RegExp])[] = [
  [
    3,
    /\btrunc|\broll(?:ed|ing)? ?back|corrupt|mismatch|diverg|inconsisten|discard|\bgap\b|\btorn\b/i,
  ],
  [2, /\b(?:leader|leading|primary|elect|promot|epoch|snapshot|compact|recover|restor|abort)/i],
  [1, /\b(?:warn(?:ing)?|error|fatal|panic)\b/i],
  // A server lists its settings at each start, and every fault breaks connections.
  [
    -4,
    /\bconfig|environment|\boptions?\b|\bset to\b|(?:en|dis)abled|deprecated|^[\w.:| -]+= ?\S*$/i,
  ],
  [-2, /connect|socket|channel/i],
];

/** The `count` lines that say the most about a span of time, each with another template. */
export function logSteps(
  lines: readonly TimedLogLine[],
  [fromNs, untilNs]: readonly [number, number],
  count: number,
): readonly Step[] {
  const all = lines
    .filter(({ text }) => !isStackFrame(text))
    .map((line) => ({ ...line, text: messageIn(line.text) }));
  const steps = [...groupBy(all, ({ text }) => templateOf(text)).values()].flatMap(
    (alike): Step[] => {
      const inside = alike.filter(({ time }) => time >= fromNs && time <= untilNs);
      const line = inside.at(-1);
      if (line === undefined || alike.length > MAX_REPEATS) return [];
      const points = TOPICS.reduce(
        (sum, [add, words]) => sum + (words.test(line.text) ? add : 0),
        0,
      );
      // A line that also appears at other times says less about this failure.
      const weight = points + inside.length / alike.length - Math.log2(alike.length) / 2;
      return [stepAt(line.time, line.node, `log: ${line.text}`, "program", weight)];
    },
  );
  const chosen: Step[] = [];
  for (const step of steps.sort((a, b) => b.weight - a.weight)) {
    const burst = chosen.filter(
      (it) => it.who === step.who && Math.abs(it.atUs - step.atUs) < BURST_US,
    );
    const isRepeat = isAboutTimeout(step.text) && chosen.some(({ text }) => isAboutTimeout(text));
    if (step.weight >= 1 && !isRepeat && burst.length < MAX_PER_BURST && chosen.length < count)
      chosen.push(step);
  }
  return chosen;
}

/** Every part of a server words its timeouts differently, and a second one adds nothing to a story. */
export function isAboutTimeout(text: string): boolean {
  return /\btimed out|(?:i\/o|:) timeout\b(?!=)|TimeoutException|deadline exceeded|took too long/i.test(
    text,
  );
}
