import { History } from "../../../../core/history/history.ts";
import type { Op } from "../../../../core/history/op.ts";
import { random } from "../../../../core/random.ts";
import type { Json } from "../../../../core/values/json.ts";
import { type Planned, schedule } from "../../testing/schedule.ts";
import { KEYS, type Micro, type State, selected, stateAfter } from "./rows-by-definition.ts";

/** A small history of a store whose transactions, and sometimes single reads, see any subset of the other transactions. */
export function randomRows(seed: number, mostTransactions: number): History {
  const rng = random(seed, "rows");
  const repeatsValues = rng.chance(1, 4);
  let count = 0;
  const value = () => (repeatsValues ? rng.between(1, 2) : ++count);
  const initial: State = Object.fromEntries(
    KEYS.filter(() => rng.chance(1, 3)).map((key) => [key, value()]),
  );
  const micro = (): Micro => {
    const f = rng.pick(["r", "rp", "rp", "rp", "w", "insert", "delete", "delete"] as const);
    if (f === "rp")
      return [f, rng.pick<Json>([true, ["mod", 2, rng.below(2)], ["=", rng.between(1, 3)]]), null];
    return [f, rng.pick(KEYS), f === "r" || f === "delete" ? null : value()];
  };
  const planned = Array.from({ length: rng.between(2, mostTransactions) }, (_, at) => ({
    asked: Array.from({ length: rng.between(1, 3) }, micro),
    outcome:
      at === 0
        ? "ok"
        : rng.pick<Planned["outcome"]>(["ok", "ok", "ok", "ok", "ok", "info", "info", "fail"]),
  }));
  const answered = planned.map(({ asked }, at) => {
    const view = () =>
      planned
        .filter(({ outcome }, other) => rng.chance(other < at && outcome !== "fail" ? 7 : 1, 12))
        .reduce((state, other) => stateAfter(state, other.asked), initial);
    const snapshot = view();
    return asked.map(([f, subject, written], step): Json => {
      const state = stateAfter(rng.chance(1, 6) ? view() : snapshot, asked.slice(0, step));
      if (f === "rp") return [f, subject, selected(state, subject)];
      return [f, subject, f === "r" ? (state[subject as string] ?? null) : written];
    });
  });
  const lines = [
    [0, "invoke", initial] as const,
    [0, "ok", initial] as const,
    ...schedule(planned, answered, rng),
  ];
  return new History(
    lines.map(
      ([process, type, value], index): Op => ({
        index,
        time: index,
        process,
        type,
        f: index < 2 ? "init" : "txn",
        value,
      }),
    ),
  );
}
