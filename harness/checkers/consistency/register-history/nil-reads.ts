import { History, type Operation } from "../../../core/history/history.ts";
import { lineOf, type Op } from "../../../core/history/op.ts";
import { SkippedOperations } from "../../../core/history/skipped.ts";
import type { Json } from "../../../core/values/json.ts";
import { casValues } from "../../linearizability/translate.ts";

const NIL_READ = {
  what: "read of nil",
  why: "these registers never hold nil, so it is treated as 'unknown', as in Knossos; use --nil-reads value to check it",
  mayHide: false,
};

/**
 * Skips reads that returned null if the registers can never hold null (it is not the initial value and is never
 * written). Recorded histories use null there to mean "unknown", and Knossos allows such a read in every state, so
 * treating it as a value would cause false alarms. These reads are counted as skipped operations.
 */
export function withoutNilReads(history: History, initial: Json): History {
  const { operations } = history;
  if (initial === null || !operations.every(isOfRegister) || operations.some(writesNil))
    return history;
  const tally = new SkippedOperations();
  const ops = history.ops.map((op): Op => {
    if (op.type !== "ok" || op.f !== "read" || op.value !== null) return op;
    tally.add(NIL_READ, lineOf(op));
    return { ...op, type: "fail", error: "nil-read" };
  });
  if (tally.all.length === 0) return history;
  const { facts } = history;
  return new History(ops, { ...facts, setAside: [...facts.setAside, ...tally.all] });
}

function isOfRegister({ invoke: { f } }: Operation): boolean {
  return f === "read" || f === "write" || f === "cas";
}

function writesNil({ invoke }: Operation): boolean {
  if (invoke.f === "cas") return casValues(invoke)[1] === null;
  return invoke.f === "write" && invoke.value === null;
}
