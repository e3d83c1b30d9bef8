import { canonicalJson } from "../../harness/core/values/json.ts";
import type { ConsistencyModel } from "../../harness/core/verdicts/consistency.ts";
import type { DraftFinding } from "../../harness/core/verdicts/render.ts";
import { joinText, opRef, text } from "../../harness/core/verdicts/text.ts";
import type { Read } from "../final-reads/final-state.ts";
import type { KeyHistory, Update } from "./key-history.ts";

/** Models that preserve the order of each client's writes. */
const KEEP_CLIENT_ORDER: readonly ConsistencyModel[] = [
  "linearizable",
  "sequential",
  "causal-memory",
  "causal-convergence",
  "causal",
  "pram",
  "monotonic-writes",
];

/**
 * A read returns null or a value whose write was already invoked. A final read is not null if a write was acknowledged,
 * and is not a value that was definitely overwritten. Because clocks differ, last-write-wins alone never proves an
 * overwrite. That takes a claimed model that orders writes.
 */
export function checkCrdtRegister(
  { key, updates, reads, finals }: KeyHistory,
  claimed: readonly ConsistencyModel[],
): readonly DraftFinding[] {
  const byValue = new Map(updates.map((update) => [canonicalJson(update.invoke.value), update]));
  const writeOf = ({ completion }: Read): Update | undefined =>
    byValue.get(canonicalJson(completion.value));
  const finding = (anomaly: string, what: string, read: Read, ...involved: readonly Update[]) =>
    findingOf({ anomaly, what, read, involved, key });

  for (const read of reads) {
    const write = writeOf(read);
    if (read.completion.value === null && write === undefined) continue;
    if (write === undefined || write.invoke.index > read.completion.index)
      return [finding("thin-air-read", "no client had written this value", read)];
    if (write.outcome === "fail")
      return [finding("aborted-read", "the write of this value definitely failed", read, write)];
  }
  for (const read of finals) {
    const write = writeOf(read);
    const acknowledged = updates.find(({ outcome }) => outcome === "ok");
    if (write === undefined && acknowledged !== undefined)
      return [finding("lost-write", "an acknowledged write is missing", read, acknowledged)];
    const overwriter = updates.find(
      (other) => write !== undefined && isOverwrittenBy(write, other, claimed),
    );
    if (write !== undefined && overwriter !== undefined)
      return [finding("lost-write", "this value had been overwritten", read, write, overwriter)];
  }
  return [];
}

function isOverwrittenBy(
  write: Update,
  other: Update,
  claimed: readonly ConsistencyModel[],
): boolean {
  if (other.outcome !== "ok" || write.endIndex > other.invoke.index) return false;
  if (claimed.includes("linearizable")) return true;
  const isOneClient = write.invoke.process === other.invoke.process;
  return isOneClient && claimed.some((model) => KEEP_CLIENT_ORDER.includes(model));
}

function findingOf(facts: {
  readonly anomaly: string;
  readonly what: string;
  readonly read: Read;
  readonly involved: readonly Update[];
  readonly key: KeyHistory["key"];
}): DraftFinding {
  const { anomaly, what, involved, key } = facts;
  const { invoke, completion } = facts.read;
  const ops = [invoke.index, completion.index, ...involved.map((update) => update.invoke.index)];
  const steps = involved.map(
    ({ invoke, outcome }) =>
      text`process ${invoke.process} wrote ${canonicalJson(invoke.value)}: ${outcome} (${opRef(invoke.index)})`,
  );
  const read = text`Process ${completion.process} read ${canonicalJson(completion.value)} in key ${canonicalJson(key)} (${opRef(completion.index)})`;
  return {
    anomaly,
    message: joinText([text`${read}: ${what}.`, ...steps], "\n"),
    ops: [...new Set(ops)].sort((a, b) => a - b),
    key,
  };
}
