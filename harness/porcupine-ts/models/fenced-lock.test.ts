import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { check } from "../check.ts";
import {
  expectConcurrentAgreement,
  expectSequentialAgreement,
  inSequence,
  type ModelCase,
} from "../testing/model-cases.ts";
import {
  type FencedLockState,
  fencedLock,
  type FencedLockInput as Input,
  type FencedLockOutput as Output,
} from "./fenced-lock.ts";
import type { Owner } from "./reentrant-lock.ts";

const acquire = (owner: Owner) => ({ f: "acquire", owner }) as const;
const release = (owner: Owner) => ({ f: "release", owner }) as const;
const history = inSequence<Input, Output>;

/** Issues the smallest allowed tokens. */
class Lock {
  #owner: Owner | null = null;
  #token = 0;

  apply({ f, owner }: Input): Output {
    if (f === "release") {
      if (this.#owner !== owner) return false;
      this.#owner = null;
      return true;
    }
    if (this.#owner !== null) return false;
    this.#owner = owner;
    return ++this.#token;
  }

  contents() {
    return [this.#owner, this.#token];
  }
}

const owner = fc.constantFrom<Owner>("a", "b");
const token = fc.integer({ min: 0, max: 4 });
const subject: ModelCase<FencedLockState, Input, Output> = {
  model: fencedLock(),
  reference: () => new Lock(),
  operation: fc.oneof(
    fc.tuple(owner.map(acquire), fc.oneof(token, fc.constantFrom(false, null))),
    fc.tuple(owner.map(release), fc.constantFrom(true, false, null)),
  ),
  accepts(answer, claimed) {
    if (answer === false || claimed === false) return answer === claimed;
    return typeof answer !== "number" || typeof claimed !== "number" || claimed >= answer;
  },
};

describe("fencedLock", () => {
  it("requires increasing tokens", () => {
    const first = [[acquire("a"), 3] as const, [release("a"), true] as const];
    expect(check(fencedLock(), history(...first, [acquire("b"), 7])).result).toBe("ok");
    expect(check(fencedLock(7), history(...first)).result).toBe("illegal");
    // The same token is issued twice.
    expect(check(fencedLock(), history(...first, [acquire("b"), 3])).reason).toBe(
      "operation 3 (acquire by b -> token 3) cannot be linearized: in every order of these 2 operations, the state before it can only be free after token 3, even allowing for the operations not shown",
    );
    // Two clients hold the lock at once, although the tokens increase.
    expect(check(fencedLock(), history([acquire("a"), 1], [acquire("b"), 2])).result).toBe(
      "illegal",
    );
  });

  it("reserves a token for an acquire that did not report one", () => {
    const around = (last: number) =>
      history(
        [acquire("a"), 1],
        [release("a"), true],
        [acquire("b"), null],
        [release("b"), true],
        [acquire("a"), last],
      );
    expect(check(fencedLock(), around(3)).result).toBe("ok");
    expect(check(fencedLock(), around(2)).result).toBe("illegal");
  });

  it("matches a reference lock", () => expectSequentialAgreement(subject));
  it("agrees with brute force", () => expectConcurrentAgreement(subject));
});
