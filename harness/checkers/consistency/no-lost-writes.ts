import { noneOf, plural } from "../../core/values/plural.ts";
import { opRef, text } from "../../core/verdicts/text.ts";
import type { Finding } from "../../core/verdicts/verdict.ts";
import { MOST_FINDINGS } from "../findings.ts";
import { whyUndecided } from "./convergence/convergence.ts";
import { type SettledKey, type SettledOptions, settledKeys } from "./convergence/settled-reads.ts";
import { describeOp } from "./register-history/describe-op.ts";
import {
  findingOf,
  type ModelResult,
  resultFromFindings,
  thinAirFindings,
  undecided,
} from "./register-history/model-result.ts";
import {
  INITIAL,
  type RegisterHistory,
  type RegisterOp,
  THIN_AIR,
} from "./register-history/register-history.ts";
import { writtenBy } from "./regular/key-writes.ts";

/**
 * Checks that no acknowledged write is lost. For each key, some read after the system has settled must return a version
 * that can be last in a real-time order of all acknowledged writes. Otherwise an acknowledged write that started after
 * the newest version read had completed is lost. Any of several concurrent writes may win.
 * The result is unknown if fewer than two sessions read a key that late, unless their reads show that nothing was lost.
 */
export function noLostWrites(history: RegisterHistory, options: SettledOptions): ModelResult {
  const keys = settledKeys(history, options);
  const anomalies: Finding[] = [];
  let open = 0;
  for (const key of keys) {
    const newest = newestRead(history, key.reads);
    const lost = lostWrites(history, key, newest);
    const [first] = lost;
    if (newest !== null && first === undefined) continue;
    if (newest === null || first === undefined || !key.isSeenByAll) open++;
    else anomalies.push(loss(history, first, lost.length, key.reads, newest));
  }
  const result = resultFromFindings("no-lost-writes", [
    ...thinAirFindings(history),
    ...anomalies.slice(0, MOST_FINDINGS),
  ]);
  if (result.holds === false || open === 0) return result;
  return undecided("no-lost-writes", whyUndecided(open, keys.length, options));
}

/** Returns the read of the version whose write completed last. */
function newestRead(history: RegisterHistory, reads: readonly RegisterOp[]): RegisterOp | null {
  let newest: RegisterOp | null = null;
  for (const read of reads) {
    if (read.reads === null || read.reads === THIN_AIR) continue;
    if (newest === null || returnOf(history, read) > returnOf(history, newest)) newest = read;
  }
  return newest;
}

function returnOf(history: RegisterHistory, { reads }: RegisterOp): number {
  return writtenBy(history, reads ?? INITIAL);
}

/** Acknowledged writes that follow all versions read in the end, the last one first. A delete that found no key promised nothing. */
function lostWrites(
  history: RegisterHistory,
  { writes }: SettledKey,
  newest: RegisterOp | null,
): readonly RegisterOp[] {
  const newestLine = newest === null ? -1 : returnOf(history, newest);
  return writes
    .filter(({ callLine, returnLine }) => callLine > newestLine && returnLine !== Infinity)
    .filter(({ callLine }) => history.deleteResults?.get(callLine) !== false)
    .sort((a, b) => b.callLine - a.callLine);
}

function loss(
  history: RegisterHistory,
  lost: RegisterOp,
  count: number,
  reads: readonly RegisterOp[],
  newest: RegisterOp,
): Finding {
  const writer = history.ops[newest.reads ?? INITIAL];
  const others = count > 1 ? ` (and ${plural(count - 1, "other write")} before it)` : "";
  return findingOf(
    history,
    "lost-write",
    [...(writer === undefined ? [] : [writer]), lost, newest],
    [
      writer === undefined
        ? "the key was initially unwritten"
        : text`${describeOp(history, writer)}, which returned (${opRef(writer.returnLine)})`,
      text`then ${describeOp(history, lost)}, which was acknowledged (${opRef(lost.returnLine)})${others}`,
      text`but ${noneOf(reads.length, "read")} after the system had settled returned that write or a later one; at best, ${describeOp(history, newest)}`,
    ],
  );
}
