import fc from "fast-check";
import type { Op } from "../../../core/history/op.ts";

/** One event: `process` invokes `f`, or completes its pending operation. */
interface Step {
  readonly process: number;
  readonly f: "read" | "write" | "cas";
  readonly key: number;
  readonly a: number;
  readonly end: "ok" | "ok" | "fail" | "info" | "found" | "found-silently";
}

/** Random events on two registers. */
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

/** Builds a history of two registers in which each value is written once and the results are mostly arbitrary. */
export function opsFromSteps(all: readonly Step[]): readonly Op[] {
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
