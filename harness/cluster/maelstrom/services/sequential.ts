import { random, type Seed } from "../../../core/random.ts";
import { type Json, jsonEqual } from "../../../core/values/json.ts";
import { handleKeyValue, keyOf } from "./key-value.ts";
import type { Service } from "./service.ts";

/** The number of recent states to keep, including the newest. */
const STATES = 32;

interface Version {
  /** The index of the first state that has this value. */
  readonly since: number;
  readonly value: Json;
}

/**
 * Maelstrom's `seq-kv`. A request that changes nothing is evaluated on a random past state, but never on one older than
 * the last that this client saw. Changes apply to the newest state. All clients therefore see the same order, but a
 * client cannot tell how stale its view is.
 */
export function sequentialKeyValue(seed: Seed): Service {
  const rng = random(seed, "seq-kv");
  const versions = new Map<string, readonly Version[]>();
  const seen = new Map<string, number>();
  let newest = 0;
  const answerAt = (state: number, request: Parameters<Service["answer"]>[1]) => {
    const current = versions.get(keyOf(request))?.findLast(({ since }) => since <= state)?.value;
    const { reply, written } = handleKeyValue(request, current, { canCreate: true });
    const isChange =
      written !== undefined && (current === undefined || !jsonEqual(written, current));
    return { reply, written: isChange ? written : undefined };
  };
  return {
    answer(client, request) {
      const oldest = Math.max(seen.get(client) ?? 0, newest - STATES + 1);
      const state = rng.between(oldest, newest);
      const past = answerAt(state, request);
      if (past.written === undefined) {
        seen.set(client, state);
        return past.reply;
      }
      const { reply, written } = answerAt(newest, request);
      newest++;
      seen.set(client, newest);
      if (written !== undefined) {
        const key = keyOf(request);
        const kept = withoutForgotten(versions.get(key) ?? [], newest - STATES + 1);
        versions.set(key, [...kept, { since: newest, value: written }]);
      }
      return reply;
    },
  };
}

/** Keeps the versions that are visible in state `oldest` or later. */
function withoutForgotten(versions: readonly Version[], oldest: number): readonly Version[] {
  return versions.slice(
    Math.max(
      0,
      versions.findLastIndex(({ since }) => since <= oldest),
    ),
  );
}
