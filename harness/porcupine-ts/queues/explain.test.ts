import { describe, expect, it } from "vitest";
import { check } from "../check.ts";
import { fifoQueue, type QueueInput, type QueueOutput } from "../models/fifo-queue.ts";
import type { Operation } from "../operation.ts";

type QueueOperation = Operation<QueueInput, QueueOutput>;

const put = (id: number, value: number, call: number, end: number | null): QueueOperation => {
  return { id, input: { f: "enqueue", value }, output: null, call, return: end };
};
const take = (
  id: number,
  output: number | null,
  call: number,
  end: number | null,
): QueueOperation => ({ id, input: { f: "dequeue" }, output, call, return: end });

function explained(operations: readonly QueueOperation[]) {
  const { counterexample } = check(fifoQueue(), operations);
  return [counterexample?.operations.map(({ id }) => id), ...(counterexample?.explanation ?? [])];
}

describe("explanations of queues", () => {
  it("include the type of violation", () => {
    const overtaken = [put(1, 7, 0, 1), put(2, 8, 2, 3), take(3, 8, 4, 5)];
    expect(check(fifoQueue(), overtaken).counterexample?.violation).toBe("overtaken");
  });

  it.each<[string, readonly QueueOperation[], readonly unknown[]]>([
    [
      "a value that was never enqueued",
      [put(1, 1, 0, 1), take(2, 5, 2, 3)],
      [[2], "dequeue 2 returned 5, but no operation enqueued 5"],
    ],
    [
      "dequeued before it was enqueued",
      [take(1, 7, 0, 1), put(2, 7, 2, 3)],
      [
        [1, 2],
        "dequeue 1, which returned 7, completed before enqueue 2, which added 7, was invoked, but no other operation enqueued 7",
      ],
    ],
    [
      "taken twice",
      [put(1, 7, 0, 1), take(2, 7, 2, 3), take(3, 7, 4, null), take(4, 7, 4, 5)],
      [
        [1, 2, 4],
        "dequeue 2 and dequeue 4 both returned 7",
        "but 7 was enqueued only once, by enqueue 1",
      ],
    ],
    [
      "overtaken",
      [put(1, 7, 0, 1), put(2, 8, 2, 3), put(3, 9, 2, 3), take(4, 8, 4, 5), take(5, 7, 6, 7)],
      [
        [1, 2, 4, 5],
        "dequeue 4 returned 8, but 7 was ahead of it in the queue: enqueue 1, which added 7, completed before enqueue 2, which added 8, was invoked",
        "and 7 was still in the queue: dequeue 5, which returned 7, was invoked after dequeue 4 completed",
      ],
    ],
    [
      "overtaken and never taken",
      [put(1, 7, 0, 1), put(2, 8, 2, 3), take(4, 8, 4, 5)],
      [
        [1, 2, 4],
        "dequeue 4 returned 8, but 7 was ahead of it in the queue: enqueue 1, which added 7, completed before enqueue 2, which added 8, was invoked",
        "and 7 was still in the queue: no dequeue had returned it by then",
      ],
    ],
    [
      "found empty, although it never was",
      [put(1, 7, 0, 1), put(2, 8, 2, 4), take(3, null, 3, 9), take(4, 7, 5, 8)],
      [
        [1, 2, 3, 4],
        "dequeue 3 found the queue empty, but the queue held at least one element the whole time:",
        "7 was in the queue after enqueue 1 completed, at least until dequeue 4 was invoked",
        "8 was in the queue after enqueue 2 completed, and no dequeue returned it",
      ],
    ],
    [
      "more lost values than dequeues that never returned",
      [
        put(1, 7, 0, 1),
        put(2, 8, 2, 3),
        put(3, 9, 4, 5),
        take(4, null, 4, null),
        take(5, 9, 6, 7),
        take(6, null, 8, null),
      ],
      [
        [1, 2, 3, 4, 5],
        "7 was ahead of 9, which dequeue 5 returned, but no dequeue returned 7",
        "8 was ahead of 9, which dequeue 5 returned, but no dequeue returned 8",
        "dequeues that never returned can account for at most 1 of these 2 missing values: dequeue 4",
      ],
    ],
  ])("%s", (_, operations, expected) => {
    expect(explained(operations)).toEqual(expected);
  });
});
