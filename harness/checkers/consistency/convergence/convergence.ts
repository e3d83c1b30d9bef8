import { plural } from "../../../core/values/plural.ts";
import { type Text, text } from "../../../core/verdicts/text.ts";
import type { Finding } from "../../../core/verdicts/verdict.ts";
import { MOST_FINDINGS } from "../../findings.ts";
import { describeOp } from "../register-history/describe-op.ts";
import {
  findingOf,
  type ModelResult,
  resultFromFindings,
  thinAirFindings,
  undecided,
} from "../register-history/model-result.ts";
import {
  INITIAL,
  type RegisterHistory,
  type RegisterOp,
  THIN_AIR,
} from "../register-history/register-history.ts";
import { type SettledKey, type SettledOptions, settledKeys } from "./settled-reads.ts";
import { whyNotSettled } from "./settling.ts";

/**
 * Checks that replicas converge: all reads of a key that start at least `settleMs` after its last write and the last
 * heal return the same version. An indeterminate write that had not been read by then may still take effect once. The
 * result is unknown if fewer than two sessions read a key that late.
 */
export function convergence(history: RegisterHistory, options: SettledOptions): ModelResult {
  const keys = settledKeys(history, options);
  const anomalies = keys.flatMap((key) => divergence(history, key) ?? []);
  const result = resultFromFindings("convergence", [
    ...thinAirFindings(history),
    ...anomalies.slice(0, MOST_FINDINGS),
  ]);
  const open = keys.filter(({ isSeenByAll }) => !isSeenByAll).length;
  if (result.holds === false || open === 0) return result;
  return undecided("convergence", whyUndecided(open, keys.length, options));
}

/** The reason to report when too few clients read some keys at the end. */
export function whyUndecided(
  open: number,
  keyCount: number,
  { healedNs, settleMs }: SettledOptions,
): string {
  const why =
    healedNs === Number.POSITIVE_INFINITY
      ? whyNotSettled(healedNs, settleMs)
      : `fewer than two clients read it ${settleMs} ms or more after its last write and the last heal`;
  return `The final value of ${open} of ${plural(keyCount, "key")} is unknown: ${why}.`;
}

function divergence(history: RegisterHistory, key: SettledKey): Finding | null {
  const { certain, open } = versionsOf(history, key);
  const [first, second] = [...certain.values()];
  if (first !== undefined && second !== undefined)
    return findingOf(
      history,
      "divergence",
      [...certain.values()],
      [
        "after the system had settled, clients read different versions",
        ...[...certain.values()].map((read) => sighting(history, read)),
      ],
    );
  if (first === undefined) return null;
  const returned = key.reads.find(
    (read) => read.reads === first.reads && read.callLine > firstReturn(open),
  );
  const newer = open.find(({ returnLine }) => returnLine < (returned?.callLine ?? 0));
  if (returned === undefined || newer === undefined) return null;
  return findingOf(
    history,
    "divergence",
    [newer, returned],
    [
      text`after the system had settled, ${sighting(history, newer)},`,
      "whose write took effect only then;",
      text`but later ${sighting(history, returned)}, which is older`,
    ],
  );
}

interface SettledVersions {
  /** One read of each version that cannot have taken effect after the quiet period began. */
  readonly certain: ReadonlyMap<number, RegisterOp>;
  /** Reads of versions that may have taken effect later. */
  readonly open: readonly RegisterOp[];
}

function versionsOf(history: RegisterHistory, key: SettledKey): SettledVersions {
  const certain = new Map<number, RegisterOp>();
  const open: RegisterOp[] = [];
  const early = earlySightings(key);
  for (const read of key.reads) {
    const version = read.reads;
    if (version === null || version === THIN_AIR) continue;
    const writer = history.ops[version];
    const isOpen = version !== INITIAL && writer?.returnLine === Number.POSITIVE_INFINITY;
    if (isOpen && !early.has(version)) open.push(read);
    else if (!certain.has(version)) certain.set(version, read);
  }
  return { certain, open };
}

/** The versions that had been read before the quiet period began. */
function earlySightings({ ops, quietNs }: SettledKey): ReadonlySet<number> {
  const seen = new Set<number>();
  for (const { isOpen, reads, returnNs } of ops)
    if (!isOpen && reads !== null && returnNs <= quietNs) seen.add(reads);
  return seen;
}

function firstReturn(reads: readonly RegisterOp[]): number {
  return reads.reduce((first, { returnLine }) => Math.min(first, returnLine), Infinity);
}

function sighting(history: RegisterHistory, read: RegisterOp): Text {
  return text`${describeOp(history, read)}${read.node === undefined ? "" : ` at ${read.node}`}`;
}
