import type { Model } from "porcupine-ts";
import { groupBy, type History, type Operation, outcomeOf } from "../../core/history/history.ts";
import { canonicalJson, type Json } from "../../core/values/json.ts";
import { deleteResults } from "./delete-results.ts";
import type { SingleKeyOp } from "./scans.ts";
import type { Subject } from "./subject.ts";
import { casValues, deletedValue, foundOtherValue, span } from "./translate.ts";

/** What an operation requires of one key, and what it leaves there. Values are canonical JSON. */
type Access = {
  readonly key: string;
  readonly is?: string;
  readonly isNot?: string;
  readonly to?: string;
};
type Input = { readonly accesses: readonly Access[]; readonly text: string };
type State = Readonly<Record<string, string>>;

/** Stands for all values that no operation saw, which makes their writes interchangeable in the search. */
const UNREAD = "an unread value";

/** A map whose scans read all their keys at one instant. @param history a result of `onSingleKeys`. */
export function atomicScanSubject(history: History, initial: Json): Subject<State, Input, null> {
  const [first, missing] = [canonicalJson(initial), canonicalJson(deletedValue(history, initial))];
  const results = deleteResults(history);
  const parts = history.operations.flatMap((operation) => {
    const access = accessOf(operation, missing, results.get(operation.invoke.index));
    return access ? { access, operation } : [];
  });
  const seen = new Set([missing, ...parts.flatMap(({ access }) => [access.is, access.isNot])]);
  const operations = [...groupBy(parts, (it) => it.operation.invoke.index).values()].map((own) => {
    const { operation } = own[0] as (typeof parts)[number];
    const { f, recordedAs = f }: SingleKeyOp = operation.invoke;
    const text = `${recordedAs} ${own.map(({ access }) => describe(access)).join(", ")}`;
    const accesses = own.map(({ access: it }) =>
      it.to && !seen.has(it.to) ? { ...it, to: UNREAD } : it,
    );
    return { ...span(operation), input: { accesses, text }, output: null };
  });
  // Prefixes nest, so the widest scan of a key covers all keys that it is connected to.
  const widestLast = operations
    .map(({ input }) => input.accesses)
    .sort((a, b) => a.length - b.length);
  const rangeOf = new Map(widestLast.flatMap((all) => all.map(({ key }) => [key, all[0]?.key])));
  const model: Model<State, Input, null> = {
    name: "atomic-scans",
    init: {},
    step(state, { accesses }) {
      let after = state;
      for (const { is, isNot, key, to } of accesses) {
        const value = state[key] ?? first;
        if (value !== (is ?? value) || value === isNot) return null;
        if (to) after = { ...after, [key]: to };
      }
      return after;
    },
    stateKey: (state) => stateText(state, first),
    partition: ({ accesses }) => rangeOf.get(accesses[0]?.key ?? ""),
    readOnly: ({ accesses }) => accesses.every(({ to }) => !to),
    inputKey: ({ accesses }) => JSON.stringify(accesses),
    describeOperation: ({ text }) => text,
    describeState: (state) => stateText(state, first),
  };
  const nameOfPartition = (key: unknown) => `The range that starts at ${key}`;
  return { model, operations, remarks: () => [], nameOfPartition };
}

function accessOf(operation: Operation, missing: string, found?: boolean): Access | null {
  const { completion, invoke } = operation;
  const [key, outcome] = [canonicalJson(invoke.key ?? null), outcomeOf(operation)];
  if (invoke.f === "read")
    return completion?.type === "ok" ? { key, is: canonicalJson(completion.value) } : null;
  if (invoke.f === "cas") {
    const [from = "", to = ""] = casValues(invoke).map((it) => canonicalJson(it));
    if (outcome !== "fail") return { key, is: from, to };
    return foundOtherValue(operation) ? { key, isNot: from } : null;
  }
  if (outcome === "fail") return null;
  if (invoke.f === "write") return { key, to: canonicalJson(invoke.value) };
  if (found === false) return { key, is: missing };
  return { key, to: missing, ...(found && { isNot: missing }) };
}

function describe({ is, isNot, key, to }: Access): string {
  if (to) return `${key} := ${to}`;
  return is ? `${key} = ${is}` : `${key} != ${isNot}`;
}

function stateText(state: State, initial: string): string {
  const changed = Object.keys(state).filter((key) => state[key] !== initial);
  const entries = changed.sort().map((key) => `${key}: ${state[key]}`);
  return `{${entries.join(", ")}}`;
}
