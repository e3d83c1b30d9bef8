import { type Random, random } from "../../harness/core/random.ts";
import type { OpTemplate } from "../../harness/generator/generator.ts";
import type { WorkloadOptions } from "../workload.ts";

/** The keys of a range, by weight. The first is reused at once, and the last ones change only a few times. */
const SUFFIXES = [..."aaaabbcd"];
const KEYS = [...new Set(SUFFIXES)];
/** In operations, which last for several episodes. */
const LEAST_FILLING = 40;
/** Ranges are short-lived, which bounds the unknown outcomes that a checker must order. */
const OPERATIONS_PER_RANGE = 40;
const MIX = ["read", "scan", "scan", "write", "create", "create", "delete", "delete"];
const FALLBACKS: Readonly<Record<string, string>> = { scan: "read", create: "write" };

/** The n-th operation. `keyCount` ranges are active at a time, and written values are unique. */
export function rangeOp(
  { clientMethods, keyCount, load, seed }: WorkloadOptions,
  n: number,
): OpTemplate {
  const stream = random(seed, "range op", n);
  if (load?.emptiedRanges) return emptyingOp(load.emptiedRanges, !load.staysEmpty, n, stream);
  const firstActive = Math.floor(n / OPERATIONS_PER_RANGE);
  const isOld = firstActive > 0 && stream.chance(1, 5);
  const range = firstActive + (isOld ? -ageUpTo(firstActive, stream) : stream.below(keyCount));
  // Every second range never changes again, so that no later write covers a loss or a return.
  const drawn = stream.pick(isOld && range % 2 === 0 ? ["read", "scan"] : MIX);
  const f = clientMethods?.includes(drawn) ? drawn : (FALLBACKS[drawn] ?? drawn);
  const key = `r${range}-${f === "scan" ? "" : stream.pick(SUFFIXES)}`;
  return { f, key, value: f === "write" || f === "create" ? n + 1 : null };
}

/**
 * The keys are written for a while, and then deleted twice, because a delete can fail. A further delete would repair
 * a key that has come back, so they are then only read.
 * @param repeats whether the keys are written again later.
 */
function emptyingOp(rangeCount: number, repeats: boolean, n: number, stream: Random): OpTemplate {
  const keyCount = rangeCount * KEYS.length;
  const filling = Math.max(LEAST_FILLING, 2 * keyCount);
  const step = (repeats ? n % (3 * filling) : n) - filling;
  const keyAt = (at: number) => `r${Math.floor(at / KEYS.length)}-${KEYS[at % KEYS.length]}`;
  if (step >= 0 && step < 2 * keyCount)
    return { f: "delete", key: keyAt(step % keyCount), value: null };
  const key = keyAt(stream.below(keyCount));
  if (n % 2 === 1) return { f: "read", key, value: null };
  // Episodes wait for a write, and the delete of an unused key is one.
  return step < 0
    ? { f: "write", key, value: n + 1 }
    : { f: "delete", key: keyAt(keyCount), value: null };
}

/** About log-uniform: data moves to snapshots and older files at every time scale. */
function ageUpTo(most: number, stream: Random): number {
  return stream.between(1, Math.min(most, 2 ** stream.between(1, 32 - Math.clz32(most))));
}
