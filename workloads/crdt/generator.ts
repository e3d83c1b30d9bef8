import { assertNever } from "../../harness/core/assert.ts";
import { type Random, random, type Seed } from "../../harness/core/random.ts";
import { canonicalJson, type Json } from "../../harness/core/values/json.ts";
import type { Generator, OpTemplate, ThreadId } from "../../harness/generator/generator.ts";
import { emitKnowing } from "../../harness/generator/index.ts";
import type { CrdtType } from "./value-type.ts";

export interface CrdtMix {
  readonly seed: Seed;
  readonly keyCount: number;
  readonly type: CrdtType;
}

/** Deltas vary widely, so that a lost or repeated add is visible in the sum. */
const MAX_DELTA = 1_000;

/** Elements below this number are added repeatedly by all clients. All others are added once. */
const SHARED_ELEMENTS = 5;

/** Above this size, clients only remove elements, which keeps state and messages small. */
const MANY_ELEMENTS = 12;

/**
 * An infinite stream of 40% reads and 60% updates on `keyCount` keys. A client removes only elements that it has read.
 * Written values and most elements are unique.
 */
export function crdtOps({ keyCount, seed, type }: CrdtMix): Generator {
  return emitKnowing(
    new Map<string, readonly Json[]>(),
    (count, thread, lastRead) => {
      const rng = random(seed, "op", count);
      const key = rng.below(keyCount);
      if (rng.chance(2, 5)) return { f: "read", key };
      const { f, value = null } = changeOf(
        type,
        rng,
        count,
        lastRead.get(placeOf(thread, key)) ?? [],
      );
      return { f, key, value };
    },
    // Tracks the last read of each thread and key.
    (lastRead, { f, key, thread, type: outcome, value }) =>
      type === "or-set" &&
      outcome === "ok" &&
      f === "read" &&
      key !== undefined &&
      Array.isArray(value)
        ? new Map(lastRead).set(placeOf(thread, key), value as readonly Json[])
        : lastRead,
  );
}

function changeOf(type: CrdtType, rng: Random, count: number, seen: readonly Json[]): OpTemplate {
  const element = (): number =>
    rng.chance(1, 4) ? rng.below(SHARED_ELEMENTS) : SHARED_ELEMENTS + count;
  switch (type) {
    case "g-counter":
      return { f: "add", value: rng.between(1, MAX_DELTA) };
    case "pn-counter":
      return { f: "add", value: rng.between(1, MAX_DELTA) * (rng.chance(1, 2) ? 1 : -1) };
    case "g-set":
      return { f: "add", value: element() };
    case "or-set":
      return seen.length > MANY_ELEMENTS || (seen.length > 0 && rng.chance(2, 5))
        ? { f: "remove", value: rng.pick(seen) }
        : { f: "add", value: element() };
    case "lww-register":
      return { f: "write", value: count };
    default:
      return assertNever(type);
  }
}

/** The liveness operations of one client: each operation type, with values unique to the client. */
export function crdtRequirements(
  type: CrdtType,
  client: number,
  keyCount: number,
): readonly OpTemplate[] {
  const own = -1 - client;
  return Array.from({ length: keyCount }, (_, key) => key).flatMap((key) => [
    { f: "read", key },
    ...changesOf(type, own).map((change) => ({ key, ...change })),
    { f: "read", key },
  ]);
}

function changesOf(type: CrdtType, own: number): readonly OpTemplate[] {
  switch (type) {
    case "g-counter":
      return [{ f: "add", value: 1 }];
    case "pn-counter":
      return [
        { f: "add", value: 1 },
        { f: "add", value: -1 },
      ];
    case "g-set":
      return [{ f: "add", value: own }];
    case "or-set":
      return [
        { f: "add", value: own },
        { f: "remove", value: own },
      ];
    case "lww-register":
      return [{ f: "write", value: own }];
    default:
      return assertNever(type);
  }
}

function placeOf(thread: ThreadId, key: Json): string {
  return `${thread} ${canonicalJson(key)}`;
}
