import { faultRecords } from "../../core/faults.ts";
import type { History } from "../../core/history.ts";
import { NEMESIS, type TimeNs } from "../../core/ids.ts";
import type { Op } from "../../core/op.ts";

/** Nodes without a quorum may still serve reads, so only other operations show a full recovery. */
const READ = "read";

/** A heal after which no fault was active. */
export interface Heal {
  /** The history index of the heal. */
  readonly index: number;
  readonly timeNs: TimeNs;
  readonly description: string;
}

/**
 * What followed a heal. `served`: an operation other than a read succeeded (or a read, if clients sent only reads).
 * `reads-only`: only reads succeeded. `none`: nothing succeeded. `unasked`: clients sent no request.
 */
export type Recovery =
  | { readonly heal: Heal; readonly state: "served"; readonly afterNs: number }
  | { readonly heal: Heal; readonly state: "reads-only" | "none" | "unasked" };

/** Measures recovery after each heal that left no fault active. Other active faults would distort the time. */
export function recoveries(history: History): readonly Recovery[] {
  const heals = completeHeals(history);
  const after: Suffix = { isAsked: false, isWriteAsked: false, anyNs: null, writeNs: null };
  const results: Recovery[] = [];
  let heal = heals.at(-1);
  for (let at = history.ops.length - 1; at >= 0 && heal !== undefined; at--) {
    const op = history.ops[at];
    if (op === undefined) continue;
    if (op.index !== heal.index) {
      takeEarlier(after, op);
      continue;
    }
    results.push(recoveryFrom(heal, after));
    heal = heals.at(-1 - results.length);
  }
  return results.reverse();
}

/** A summary of the history after some position. */
interface Suffix {
  isAsked: boolean;
  isWriteAsked: boolean;
  /** The time of the next success of any operation, and of an operation other than a read. */
  anyNs: TimeNs | null;
  writeNs: TimeNs | null;
}

/** Extends the summary backward by one line, `op`. */
function takeEarlier(after: Suffix, { process, type, f, time }: Op): void {
  if (process === NEMESIS) return;
  const isWriteLike = f !== READ;
  if (type === "invoke") {
    after.isAsked = true;
    after.isWriteAsked ||= isWriteLike;
  } else if (type === "ok") {
    after.anyNs = time;
    if (isWriteLike) after.writeNs = time;
  }
}

function recoveryFrom(heal: Heal, after: Readonly<Suffix>): Recovery {
  if (!after.isAsked) return { heal, state: "unasked" };
  if (after.anyNs === null) return { heal, state: "none" };
  const servedNs = after.isWriteAsked ? after.writeNs : after.anyNs;
  if (servedNs === null) return { heal, state: "reads-only" };
  return { heal, state: "served", afterNs: servedNs - heal.timeNs };
}

function completeHeals(history: History): readonly Heal[] {
  const active = new Set<string>();
  const heals: Heal[] = [];
  for (const { op, record } of faultRecords(history)) {
    if (record.outcome === "installed") active.add(record.fault);
    if (record.outcome !== "healed" || !active.delete(record.fault)) continue;
    const { description } = record;
    if (active.size === 0) heals.push({ index: op.index, timeNs: op.time, description });
  }
  return heals;
}
