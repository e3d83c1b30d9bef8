import { random, type Seed } from "../../harness/core/random.ts";
import type { Json } from "../../harness/core/values/json.ts";
import type { Generator, ThreadId } from "../../harness/generator/generator.ts";
import { emitKnowing } from "../../harness/generator/index.ts";

export interface SiblingsMix {
  readonly seed: Seed;
  readonly keyCount: number;
}

/** A write that omits the context, even if the client has one. */
export const BLIND_WRITE = "blind-write";

/**
 * An infinite stream in which clients read a key and usually write it next. One in six operations is a blind write.
 * Written values are unique.
 */
export function siblingOps({ seed, keyCount }: SiblingsMix): Generator {
  return emitKnowing(
    new Map<ThreadId, Json>(),
    (count, thread, justRead) => {
      const rng = random(seed, "op", count);
      const randomKey = rng.below(keyCount);
      if (rng.chance(1, 6)) return { f: BLIND_WRITE, key: randomKey, value: count };
      const known = rng.chance(4, 5) ? justRead.get(thread) : undefined;
      return known === undefined
        ? { f: "read", key: randomKey }
        : { f: "write", key: known, value: count };
    },
    // The key that each thread has just read.
    (before, { f, key, thread, type }) => {
      if (type !== "ok" && type !== "info") return before;
      const justRead = new Map(before);
      if (f === "read" && type === "ok" && key !== undefined) justRead.set(thread, key);
      else justRead.delete(thread);
      return justRead;
    },
  );
}
