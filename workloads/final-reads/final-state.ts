import { SETTLE_MS } from "../../harness/checkers/consistency/convergence/settling.ts";
import type { History, Operation } from "../../harness/core/history/history.ts";
import { groupBy } from "../../harness/core/history/history.ts";
import { harnessNote } from "../../harness/core/history/notes.ts";
import type { Op } from "../../harness/core/history/op.ts";
import { NEMESIS, NS_PER_MS, type TimeNs } from "../../harness/core/ids.ts";
import { canonicalJson, type Json } from "../../harness/core/values/json.ts";
import type { DraftFinding } from "../../harness/core/verdicts/render.ts";
import { joinText, opRef, text } from "../../harness/core/verdicts/text.ts";
import { FINAL_READ } from "./rounds.ts";

/** A successful read. */
export interface Read {
  readonly invoke: Op;
  readonly completion: Op;
}

/** The last round of reads of one key. */
interface FinalKey {
  readonly key: Json;
  readonly reads: readonly Read[];
}

/** The results of the final reads. */
export interface FinalState {
  /** By the key's JSON. Only keys that were read after the settling period. */
  readonly byKey: ReadonlyMap<string, FinalKey>;
  /** Keys on which clients disagree, each with two conflicting reads. */
  readonly findings: readonly DraftFinding[];
  /** Why the final state cannot be fully checked, or null if it can. */
  readonly undecided: string | null;
  /** The time from the last update or fault to the first round in which all clients agreed, if any. */
  readonly agreedAfterMs: number | null;
}

/** The final state of a system that need not converge. It is not checked. */
export const NOTHING_READ: FinalState = {
  byKey: new Map(),
  findings: [],
  undecided: null,
  agreedAfterMs: null,
};

/**
 * Analyzes the {@link FINAL_READ} operations. Replicas have five seconds to converge after the last update and the last
 * fault, so earlier reads prove nothing. Values are compared as JSON; clients sort unordered values.
 */
export function finalStateOf(history: History): FinalState {
  const reads = history.operations.flatMap(finalReadOf);
  const quietNs = quietSince(history);
  const byKey = new Map<string, FinalKey>();
  const problems: string[] = [];
  for (const [text, ofKey] of groupBy(reads, ({ invoke }) => canonicalJson(invoke.key ?? null))) {
    const last = lastRound(ofKey);
    const [first] = last;
    if (first === undefined) continue;
    const waitedMs = (first.invoke.time - quietNs) / NS_PER_MS;
    const key = first.invoke.key ?? null;
    if (last.length < 2) problems.push(`only one client read key ${text} at the end`);
    else if (waitedMs < SETTLE_MS)
      problems.push(
        `key ${text} was last read ${Math.round(waitedMs)} ms after the last update or fault, but replicas have ${SETTLE_MS} ms to converge`,
      );
    else byKey.set(text, { key, reads: last });
  }
  if (reads.length === 0) problems.push("no final read succeeded, so the final state is unknown");
  return {
    byKey,
    findings: [...byKey.values()].flatMap(disagreementOf),
    undecided: problems[0] ?? null,
    agreedAfterMs: agreedAfterMs(reads, quietNs),
  };
}

function finalReadOf({ invoke, completion }: Operation): readonly Read[] {
  return invoke.f === FINAL_READ && completion?.type === "ok" ? [{ invoke, completion }] : [];
}

/** The time of the last event that can have changed state: an update, a fault, a heal or a node crash. */
function quietSince({ ops }: History): TimeNs {
  return ops.findLast(changesSomething)?.time ?? 0;
}

function changesSomething(op: Op): boolean {
  if (op.process !== NEMESIS) return op.f !== "read" && op.f !== FINAL_READ;
  const note = harnessNote(op)?.note;
  return note === undefined || note === "incident";
}

function lastRound(reads: readonly Read[]): readonly Read[] {
  const rounds = groupBy(reads, ({ invoke }) => Number(invoke.value));
  const last = Math.max(...rounds.keys());
  return rounds.get(last) ?? [];
}

function disagreementOf({ key, reads }: FinalKey): readonly DraftFinding[] {
  const [first, ...others] = reads as readonly [Read, ...Read[]];
  const other = others.find((read) => textOf(read) !== textOf(first));
  if (other === undefined) return [];
  const reports = [first, other].map(
    ({ completion }) =>
      text`process ${completion.process} read ${textOf({ completion })} from ${completion.node ?? "the cluster"} (${opRef(completion.index)})`,
  );
  return [
    {
      anomaly: "divergence",
      message: text`Replicas of key ${canonicalJson(key)} did not converge:\n${joinText(reports, ",\n")}.`,
      ops: [first, other].flatMap(({ invoke, completion }) => [invoke.index, completion.index]),
      key,
    },
  ];
}

function agreedAfterMs(reads: readonly Read[], quietNs: TimeNs): number | null {
  for (const [, ofRound] of groupBy(reads, ({ invoke }) => Number(invoke.value))) {
    const values = groupBy(ofRound, ({ invoke }) => canonicalJson(invoke.key ?? null));
    const isAgreed = [...values.values()].every((ofKey) => new Set(ofKey.map(textOf)).size === 1);
    if (!isAgreed) continue;
    const lastNs = ofRound.reduce((last, { completion }) => Math.max(last, completion.time), 0);
    return Math.max(0, Math.round((lastNs - quietNs) / NS_PER_MS));
  }
  return null;
}

function textOf({ completion }: Pick<Read, "completion">): string {
  return canonicalJson(completion.value);
}
