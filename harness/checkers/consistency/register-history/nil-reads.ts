import { History, type Operation } from "../../../core/history.ts";
import type { Json } from "../../../core/json.ts";
import { lineOf, type Op } from "../../../core/op.ts";
import { SetAsideTally } from "../../../core/set-aside.ts";
import { casValues } from "../../linearizability/translate.ts";

const NIL_READ = {
  what: "read of nil",
  why: "registers never hold nil here, so it is taken for 'not known', as Knossos does; --nil-reads value judges it",
  mayHide: false,
};

/**
 * The history without the answers of reads that ended with null, where null is no value of its registers: they do not begin
 * with it, and nobody writes it. Recorded histories have null there for "not known" (Knossos allows such a read in every
 * state), so to take it for a value would accuse correct systems. They are counted among what is set aside.
 *
 * Where registers may hold null, a read of it is judged like any other.
 */
export function withoutNilReads(history: History, initial: Json): History {
  const { operations } = history;
  if (initial === null || !operations.every(isOfRegister) || operations.some(writesNil))
    return history;
  const tally = new SetAsideTally();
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
