import { random, type Seed } from "../../../core/random.ts";
import type { Json } from "../../../core/values/json.ts";
import { schedule } from "./schedule.ts";
import type { TxnLine } from "./txn-lines.ts";

/**
 * A small history in which each transaction reads from its own random subset of the earlier ones. Every read is plausible by
 * itself, so these histories separate the models between read committed and serializability.
 */
export function randomViews(seed: Seed, write: "w" | "append"): readonly TxnLine[] {
  const chance = random(seed, "views");
  const keys = chance.pick([
    ["x", "y"],
    ["x", "y", "z"],
  ]);
  let last = 0;
  const planned = Array.from({ length: chance.between(4, 5) }, () => {
    const reads = chance.pick([0, 1, 1, 2]);
    const asked = chance
      .shuffle(keys)
      .slice(0, chance.between(reads === 0 ? 1 : 2, keys.length))
      .map((key) =>
        chance.chance(reads, 2) ? (["r", key, null] as const) : ([write, key, ++last] as const),
      );
    return { asked, outcome: chance.pick(["ok", "ok", "ok", "ok", "ok", "info"] as const) };
  });
  const answered = planned.map(({ asked }, at) => {
    const earlier = planned.slice(0, at);
    const visible = earlier.filter(() => chance.chance(1, 2));
    return asked.map(([f, key, value]): Json => {
      if (f !== "r") return [f, key, value];
      const valuesOf = (some: typeof planned) =>
        some.flatMap((one) => one.asked.flatMap((op) => (op[1] === key ? (op[2] ?? []) : [])));
      const [all, seen] = [valuesOf(earlier), valuesOf(visible).at(-1) ?? null];
      return [f, key, write === "w" ? seen : all.slice(0, all.indexOf(seen ?? -1) + 1)];
    });
  });
  return schedule(planned, answered, chance);
}
