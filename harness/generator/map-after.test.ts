import { expect, test } from "vitest";
import { NS_PER_MS } from "../core/ids.ts";
import { ThreadTable } from "./context.ts";
import { emitEach, type GeneratorEvent, mapAfter } from "./index.ts";

const table = new ThreadTable([0]);
const writes = mapAfter(
  { begins: ({ type }) => type === "log", successes: 2, durationMs: 100 },
  (op) => ({ ...op, f: "read" }),
  emitEach(() => ({ f: "write" })),
);
const at = (type: GeneratorEvent["type"], ms: number): GeneratorEvent => ({
  thread: 0,
  type,
  time: ms * NS_PER_MS,
});
/** The operation that is offered at this time, after these events. */
const offered = (ms: number, ...events: readonly GeneratorEvent[]) => {
  const g = events.reduce((now, event) => now.update(table.context(event.time), event), writes);
  const next = g.next(table.context(ms * NS_PER_MS));
  return next.kind === "op" && next.op.kind === "invoke" ? next.op.f : next.kind;
};

test("tutorial: operations are transformed after an event, until enough succeed or the period expires", () => {
  expect(offered(0)).toBe("write");
  expect(offered(5, at("log", 5))).toBe("read");
  expect(offered(20, at("log", 5), at("ok", 10))).toBe("read");
  expect(offered(20, at("log", 5), at("ok", 10), at("fail", 11), at("ok", 12))).toBe("write");
  expect(offered(106, at("log", 5))).toBe("write");
});

test("another matching event restarts the period", () => {
  expect(offered(150, at("log", 5), at("ok", 10), at("log", 90), at("ok", 95))).toBe("read");
});
