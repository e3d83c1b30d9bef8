import type { Model } from "../model.ts";
import type { Owner } from "./reentrant-lock.ts";

export interface FencedLockInput {
  readonly f: "acquire" | "release";
  readonly owner: Owner;
}

/** False means refused. An acquire returns its token, or null if unreported. Other outputs of a release are ignored. */
export type FencedLockOutput = number | boolean | null;

export interface FencedLockState {
  /** Null when free. */
  readonly owner: Owner | null;
  /** A lower bound on the last token issued. */
  readonly token: number;
}

/**
 * A lock that issues a fencing token with each acquire. Tokens increase, so the protected resource can reject a client
 * that has lost the lock without noticing. Tokens are integers greater than `last`, and may have gaps.
 *
 * An acquire that never returned may hold the lock with an unknown token. The state then records the smallest possible
 * token, the last plus one: anything that is legal after a larger token is also legal after that one.
 */
export function fencedLock(last = 0): Model<FencedLockState, FencedLockInput, FencedLockOutput> {
  return {
    name: "fenced-lock",
    init: { owner: null, token: last },
    step(state, { f, owner }, output) {
      const mayAct = state.owner === (f === "acquire" ? null : owner);
      if (output === false) return mayAct ? null : state;
      if (!mayAct) return null;
      if (f === "release") return { owner: null, token: state.token };
      const token = typeof output === "number" ? output : state.token + 1;
      return token > state.token ? { owner, token } : null;
    },
    stateKey: ({ owner, token }) => `${token} ${JSON.stringify(owner)}`,
    readOnly: (_, output) => output === false,
    inputKey: (input) => JSON.stringify(input),
    describeOperation: ({ f, owner }, output) => {
      if (output === false) return `${f} by ${owner} (refused)`;
      return `${f} by ${owner}${typeof output === "number" ? ` -> token ${output}` : ""}`;
    },
    describeState: ({ owner, token }) =>
      `${owner === null ? "free" : `held by ${owner}`} after token ${token}`,
  };
}
