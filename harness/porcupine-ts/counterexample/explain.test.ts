import { describe, expect, it } from "vitest";
import { check } from "../check.ts";
import { casRegister } from "../models/register.ts";
import type { RegisterOperation } from "../testing/register-histories.ts";

const w = (id: number, value: number, call: number, end: number | null): RegisterOperation => {
  return { id, input: { f: "write", value }, output: null, call, return: end };
};
const r = (id: number, value: number, call: number, end: number): RegisterOperation => {
  return { id, input: { f: "read" }, output: value, call, return: end };
};
const cas = (
  id: number,
  [from, to]: readonly [number, number],
  output: boolean | { observed: number },
  call: number,
  end: number,
): RegisterOperation => ({ id, input: { f: "cas", from, to }, output, call, return: end });

function explained(operations: readonly RegisterOperation[]) {
  const { counterexample } = check(casRegister(0), operations);
  return [counterexample?.operations.map(({ id }) => id), ...(counterexample?.explanation ?? [])];
}

describe("explanations", () => {
  it.each<[string, readonly RegisterOperation[], readonly unknown[]]>([
    [
      "a value that was never written",
      [w(1, 1, 0, 1), r(2, 5, 2, 3)],
      [[2], "read 2 returned 5, but no operation wrote 5"],
    ],
    [
      "a cas that contradicts itself",
      [cas(1, [0, 1], { observed: 0 }, 0, 1)],
      [[1], "cas 1: it failed even though it found the expected value"],
    ],
    [
      "a read before its write",
      [r(1, 1, 0, 1), w(2, 1, 2, 3)],
      [
        [1, 2],
        "read 1, which returned 1, completed before write 2, which wrote 1, was invoked, but no other operation wrote 1",
      ],
    ],
    [
      "two cas that replaced the same value",
      [w(1, 1, 0, 1), cas(2, [1, 2], true, 2, 6), cas(3, [1, 3], true, 3, 7), r(4, 1, 0, 9)],
      [
        [1, 2, 3],
        "cas 2 changed 1 to 2, and cas 3 changed 1 to 3",
        "only one of them can succeed, because 1 was written only once, by write 1",
      ],
    ],
    [
      "a cycle",
      [cas(1, [2, 1], true, 0, 9), cas(2, [1, 2], true, 0, 9)],
      [
        [1, 2],
        "cas 2 changed 1 to 2, and no other operation wrote 2",
        "cas 1 changed 2 to 1, and no other operation wrote 1",
        "these compare-and-sets form a cycle, so none of them can come first",
      ],
    ],
    [
      "a value that came back after its cas",
      [w(1, 1, 0, 1), cas(2, [1, 2], true, 2, 3), r(3, 1, 4, 5)],
      [
        [1, 2, 3],
        "read 3 returned 1, but cas 2, which changed 1 to 2, completed before read 3 was invoked",
        "1 can only come before 2, because compare-and-sets lead from 1 to 2",
      ],
    ],
    [
      "a cas that failed for no reason",
      [w(1, 1, 0, 1), cas(2, [1, 2], false, 2, 3), r(3, 1, 4, 5), w(4, 3, 2, 9)],
      [
        [1, 2, 3],
        "cas 2 found a value other than 1, but the value was 1 the whole time:",
        "write 1, which wrote 1, completed before cas 2 was invoked, and read 3, which returned 1, was invoked after cas 2 completed",
      ],
    ],
    [
      "a stale read, with writes of the same value that are too early to matter",
      [w(1, 1, 0, 1), w(2, 2, 2, 3), w(3, 1, 4, 5), w(4, 3, 6, 7), r(5, 1, 8, 9)],
      [
        [3, 4, 5],
        "read 5 returned 1, but write 4, which wrote 3, completed before read 5 was invoked, and no operation wrote 1 after write 4",
        "write 3, which wrote 1, completed before write 4, which wrote 3, was invoked",
      ],
    ],
    [
      "a read of the initial value, which was overwritten twice",
      [w(1, 1, 0, 5), w(2, 1, 1, 6), r(3, 0, 2, 7), r(4, 1, 8, 9), r(5, 0, 10, 11)],
      [
        [2, 5],
        "read 5 returned 0, but write 2, which wrote 1, completed before read 5 was invoked, and no operation wrote 0 after write 2",
        "0 was the initial value",
      ],
    ],
    [
      "writes of equal values that do not suffice",
      [w(1, 1, 0, 9), w(2, 2, 0, 9), w(3, 1, 0, 9), r(4, 1, 10, 11), cas(5, [2, 1], true, 12, 13)],
      [
        [1, 2, 3, 4, 5],
        "cas 5, which changed 2 to 1, cannot be linearized: in every order of these 5 operations, the state before it can only be 1",
      ],
    ],
  ])("%s", (_, operations, expected) => {
    expect(explained(operations)).toEqual(expected);
  });
});
