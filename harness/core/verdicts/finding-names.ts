// The name of a finding is a symptom and its cause: `audit/lost-write, needs a power loss`. It accepts each failure
// that the same bug can explain, whichever checker saw it. See docs/causes.md.

import { RESTART } from "../faults/needs.ts";
import { isListedAs } from "./failure-groups.ts";

/** What a run's history says about one failure. */
export interface Signature {
  /** The name of its group, with more or less detail. */
  readonly symptom: string;
  /** What went wrong, in terms that no checker owns. Several if the history cannot tell, with the likeliest first. */
  readonly kinds: readonly string[];
  /** The needs that the run had met by then. Null for a symptom that names its bug alone, such as a panic. */
  readonly needs: readonly string[] | null;
}

export const LOST = "lost write";
export const STALE = "stale read";
export const STALE_COPY = "stale read on another node";
export const WRONG_SCAN = "wrong scan";
export const REPLICAS = "replicas differ";
export const CRASH = "crash: ";
export const UNSYNCED = "recent unsynced writes";
export const OLD = "old data";

const KINDS: readonly (readonly [RegExp, string])[] = [
  [/^audit\/replica-/, REPLICAS],
  [/\/lost(-write)?$|: (lost write|old data|recent unsynced writes)$/, LOST],
  [/\/stale(-read)?$|: stale read on another node$/, STALE_COPY],
  [/: stale read$/, STALE],
  [/: wrong scan$/, WRONG_SCAN],
  [/^availability\/no-recovery/, "outage"],
  [/^availability\/stuck|^audit\/stuck-replica/, "stuck node"],
];
const WITH_CAUSE = /^(.*), (?:without faults|needs ([^,]+))$/s;

export function kindOf(symptom: string): string {
  const crash = symptom.replace(
    /^(nodes\/(exit|no-restart)|logs\/(panic|failed-assertion)): (Caused by: )?/,
    CRASH,
  );
  if (crash !== symptom || symptom.endsWith(": only reused keys")) return crash;
  const [, kind] = KINDS.find(([pattern]) => pattern.test(symptom)) ?? [];
  // A cycle that also has an edge of real time or of one process is a variant of the plain one.
  return kind ?? symptom.replace(/^ladder\//, "linearizable/").replace(/-(process|realtime)$/, "");
}

/** @param need null if the failure needs no fault. */
export function findingName({ needs, symptom }: Signature, need: string | null): string {
  if (needs === null) return symptom;
  return `${symptom}, ${need === null ? "without faults" : `needs ${need}`}`;
}

/** Whether an entry of `knownFailures` accepts a failure by its symptom. */
export function accepts(entry: string, { kinds, needs, symptom }: Signature): boolean {
  const [, named, need] = WITH_CAUSE.exec(entry) ?? [];
  // The same panic has a line of code if the node has recovered from it, and none in an exit.
  const isOfExit = symptom.startsWith("nodes/") && entry.startsWith("logs/");
  const kind = kindOf(isOfExit ? entry.replace(/ at \S+:\d+$/, "") : (named ?? entry));
  if (named === undefined)
    return isListedAs(entry, symptom) || (kind.startsWith(CRASH) && kinds.includes(kind));
  if (!kinds.includes(kind) || (named.endsWith(UNSYNCED) && symptom.endsWith(OLD))) return false;
  if (need !== undefined) return needs?.includes(need) ?? true;
  // A bug that needs no fault shows during faults too, but does not explain a loss right at a restart.
  const isAtRestart =
    [OLD, UNSYNCED].some((it) => symptom.endsWith(it)) && needs?.includes(RESTART);
  return !(kind === LOST && isAtRestart);
}
