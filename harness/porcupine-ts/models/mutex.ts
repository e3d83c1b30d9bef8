import type { Model } from "../model.ts";

export interface MutexInput {
  readonly f: "acquire" | "release";
}

/** False means refused: an acquire of a held lock, or a release of a free one. Any other output means success. */
export type MutexOutput = boolean | null;

/**
 * A lock held by one client at a time. Any client can release it; to check owners, use `reentrantLock` with depth 1.
 *
 * An acquire that never returned may have left the lock held forever. A release that never returned may have freed it.
 */
export const mutex: Model<"free" | "held", MutexInput, MutexOutput> = {
  name: "mutex",
  init: "free",
  step(state, { f }, output) {
    const before = f === "acquire" ? "free" : "held";
    const after = f === "acquire" ? "held" : "free";
    if (output === false) return state === before ? null : state;
    return state === before ? after : null;
  },
  stateKey: (state) => state,
  readOnly: (_, output) => output === false,
  inputKey: (input) => input.f,
  describeOperation: ({ f }, output) => (output === false ? `${f} (refused)` : f),
  describeState: (state) => state,
};
