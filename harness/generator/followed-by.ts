import type { Generator, Next } from "./generator.ts";

/**
 * Copies `next` with a different `rest`. The fields are written out because `{ ...next, rest }` takes V8's slow path
 * (half a microsecond) when it sees several object shapes, and this runs a dozen times per operation.
 */
export function followedBy(next: Exclude<Next, { kind: "done" }>, rest: Generator): Next {
  const { standsUntil } = next;
  return next.kind === "op"
    ? { kind: "op", op: next.op, rest, soonerAt: next.soonerAt, standsUntil }
    : { kind: "pending", rest, standsUntil };
}
