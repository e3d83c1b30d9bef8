import fc from "fast-check";
import { expect, it } from "vitest";
import { History } from "../../../core/history/history.ts";
import type { Op } from "../../../core/history/op.ts";
import { random } from "../../../core/random.ts";
import type { Json } from "../../../core/values/json.ts";
import { TRANSACTION_MODELS } from "../../../core/verdicts/consistency.ts";
import type { Validity } from "../../../core/verdicts/verdict.ts";
import { WorkBudget } from "../complete/work-budget.ts";
import { schedule } from "../testing/schedule.ts";
import { checkOmissions } from "./check-predicates.ts";
import { RowHistory } from "./row-history.ts";

type State = readonly Json[];
type Step = readonly [f: "r" | "w" | "insert" | "delete", id: number, value: Json];
interface Txn {
  readonly requests: readonly Step[];
  readonly replies: readonly Step[];
  readonly begin: number;
  readonly end: number;
}

/** Row 0 exists, and row 1 does not. */
const INITIAL: State = [[0, 0], null];

it("decides writes that report whether they found their row as executing every order does", () => {
  const seen = new Set<string>();
  fc.assert(
    fc.property(fc.nat(), fc.boolean(), (seed, isPreloaded) => {
      const history = randomHistory(seed, isPreloaded);
      const budget = WorkBudget.of({ timeoutMs: 60_000, memoryMb: 1_024 });
      const check = { models: TRANSACTION_MODELS, assumptions: {}, budget };
      const found = checkOmissions(new RowHistory(history), "all", check).details?.models as Record<
        string,
        Validity
      >;
      const holds = executor(history, isPreloaded);
      // In a preloaded table, no model lets a read see a delete that was sent after it.
      for (const hasTime of isPreloaded ? [true] : [true, false]) {
        const prefix = hasTime ? "strong-" : "";
        const serial = holds("serial", hasTime);
        expect(found[hasTime ? "strict-serializable" : "serializable"]).toBe(serial);
        expect(found[`${prefix}read-committed`]).toBe(holds("committed", hasTime));
        const snapshot = found[`${prefix}snapshot-isolation`];
        if (holds("snapshot", hasTime)) expect(snapshot).toBe(true);
        seen.add(`${serial} ${snapshot} ${found[`${prefix}read-committed`]}`);
      }
    }),
    { numRuns: 500 * Number(process.env.CASES_FACTOR ?? 1) },
  );
  expect(seen.size).toBe(4);
});

/** Each transaction sees a random subset of the earlier ones. */
function randomHistory(seed: number, isPreloaded: boolean): History {
  const rng = random(seed, "lookups");
  let version = 0;
  const step = (): Step => {
    const f = rng.pick(["r", "w", "w", "insert", "delete", "delete"] as const);
    return [f, rng.below(2), f === "r" || f === "delete" ? null : [0, ++version]];
  };
  const planned = Array.from({ length: rng.between(2, 5) }, () => ({
    // Read committed allows a transaction to contradict its own write, which the executor does not know.
    asked: Array.from({ length: rng.between(1, 2) }, step).filter(
      ([f, id], at, [first]) => !(at > 0 && f === "insert" && first?.[1] === id && first[2]),
    ),
    outcome: "ok" as const,
  }));
  const answered: Step[][] = [];
  for (const { asked } of planned) {
    let state = answered.filter(() => rng.chance(3, 4)).reduce(after, INITIAL);
    const replies = asked.map(([f, id, value]): Step => {
      const isRead = f === "r" || (f !== "insert" && state[id] === null);
      const reply: Step = isRead ? ["r", id, state[id] ?? null] : [f, id, value];
      state = after(state, [reply]);
      return reply;
    });
    answered.push(replies);
  }
  const [f, first] = isPreloaded ? ["preload", { rows: 1, groups: 1 }] : ["init", { 0: [0, 0] }];
  const lines = [
    [0, "invoke", first] as const,
    [0, "ok", first] as const,
    ...schedule(planned, answered, rng),
  ];
  return new History(
    lines.map(
      ([process, type, value], index): Op => ({
        index,
        time: index,
        process,
        type,
        f: index < 2 ? f : "txn",
        value: value as Json,
      }),
    ),
  );
}

/** Tries every order. Under snapshot isolation, a write may miss a row in any state since its snapshot. */
function executor({ operations }: History, isPreloaded: boolean) {
  const all = operations.slice(1).map(
    ({ completion, invoke }): Txn => ({
      requests: invoke.value as readonly Step[],
      replies: completion?.value as readonly Step[],
      begin: invoke.index,
      end: completion?.index ?? 0,
    }),
  );
  const isBlind = (kind: string) =>
    !isPreloaded &&
    !all.some(({ replies, requests }) =>
      requests.some(([f], at) => f === kind && replies[at]?.[0] === "r"),
    );
  const fits = ({ replies, requests }: Txn, at: number, before: State) => {
    const [f, id, value] = replies[at] as Step;
    const current = after(before, replies.slice(0, at))[id] ?? null;
    if (f === "r") return String(current) === String(value);
    return isBlind(requests[at]?.[0] ?? "") || (current === null) === (f === "insert");
  };
  const writes = (txn: Txn) => txn.replies.filter(([f]) => f !== "r").map(([, id]) => id);
  return (level: "serial" | "snapshot" | "committed", hasTime: boolean) => {
    const precedes = (a: Txn, b: Txn) => hasTime && a.end < b.begin;
    const mayRun = (txn: Txn, done: readonly Txn[], states: readonly State[]) => {
      if (level === "committed")
        return txn.replies.every((_, at) => states.some((state) => fits(txn, at, state)));
      const last = done.findLastIndex(
        (other) =>
          level === "serial" ||
          precedes(other, txn) ||
          writes(other).some((id) => writes(txn).includes(id)),
      );
      return states.slice(last + 1).some((snapshot, skipped, rest) =>
        txn.replies.every(([f], at) => {
          const isMissed = f === "r" && txn.requests[at]?.[0] !== "r";
          return (isMissed ? rest.slice(skipped) : [snapshot]).some((it) => fits(txn, at, it));
        }),
      );
    };
    const search = (done: readonly Txn[], states: readonly State[]): boolean => {
      const left = all.filter((txn) => !done.includes(txn));
      return (
        left.length === 0 ||
        left.some(
          (txn) =>
            !left.some((other) => precedes(other, txn)) &&
            mayRun(txn, done, states) &&
            search([...done, txn], [...states, after(states.at(-1) as State, txn.replies)]),
        )
      );
    };
    return search([], [INITIAL]);
  };
}

function after(state: State, replies: readonly Step[]): State {
  return replies.reduce((it, [f, id, value]) => (f === "r" ? it : it.with(id, value)), state);
}
