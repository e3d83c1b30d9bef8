import fc from "fast-check";
import type { Op } from "../../../core/op.ts";

/** One thing that happens: process `process` begins what `f` says, or ends what it began. */
interface Step {
  readonly process: number;
  readonly f: "read" | "write" | "cas";
  readonly key: number;
  readonly a: number;
  readonly end: "ok" | "ok" | "fail" | "info" | "found" | "found-silently";
}

/** What may happen to two registers. */
export const steps = fc.array(
  fc.record<Step>({
    process: fc.integer({ min: 0, max: 2 }),
    f: fc.constantFrom("read", "read", "write", "cas"),
    key: fc.integer({ min: 0, max: 1 }),
    a: fc.integer({ min: 0, max: 5 }),
    end: fc.constantFrom("ok", "ok", "ok", "fail", "info", "found", "found-silently"),
  }),
  { maxLength: 24, size: "max" },
);

/** A history of two registers, each value written once, whose answers are mostly made up. */
export function carryOut(all: readonly Step[]): readonly Op[] {
  const ops: Op[] = [];
  const open = new Map<number, Op>();
  let fresh = 0;
  for (const { process, f, key, a, end } of all) {
    const place = { index: ops.length, time: ops.length, process };
    const invoke = open.get(process);
    if (!invoke) {
      const value = f === "read" ? null : f === "write" ? ++fresh : [a, ++fresh];
      open.set(process, { ...place, type: "invoke", f, key, value });
      ops.push(open.get(process) as Op);
      continue;
    }
    open.delete(process);
    const found = invoke.f === "cas" && end.startsWith("found");
    const type = found ? "fail" : end === "fail" || end === "info" ? end : "ok";
    const value = invoke.f === "read" && type === "ok" ? a : invoke.value;
    const error = found ? { error: "precondition-failed" } : {};
    const observed = found && end === "found" ? { observed: a } : {};
    ops.push({ ...invoke, ...place, type, value, ...error, ...observed });
  }
  return ops;
}
