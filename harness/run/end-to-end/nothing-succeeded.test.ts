import { expect, it } from "vitest";
import { CHECKERS } from "../../checkers/registry.ts";
import { History } from "../../core/history/history.ts";
import type { Op } from "../../core/history/op.ts";

/** An operation that each checker would check if it succeeded. */
const OPERATIONS = new Map<string, Pick<Op, "f" | "value">>([
  ["set-full", { f: "add", value: 1 }],
  ["counter", { f: "add", value: 1 }],
  ["queue", { f: "enqueue", value: 1 }],
  ["list-append", { f: "txn", value: [["append", "x", 1]] }],
  ["rw-register", { f: "txn", value: [["w", "x", 1]] }],
  ["isolation", { f: "txn", value: [["w", "x", 1]] }],
  ["echo", { f: "echo", value: 1 }],
  ["unique-ids", { f: "generate", value: null }],
  ["consumer-group", { f: "send", value: 1 }],
  ["jobs", { f: "submit", value: 1 }],
  ["watch-streams", { f: "compact", value: 1 }],
  ["kafka", { f: "send", value: 1 }],
]);
/** These checkers report on availability and client errors, and need no successful operation. */
const ABOUT_SERVICE = ["availability", "exceptions"];

const CHOICE = {
  model: "cas-register",
  initial: null,
  claimed: null,
  consistencyModels: null,
  assumptions: {},
} as const;

const checkers = CHECKERS.filter(({ name }) => !ABOUT_SERVICE.includes(name));

it.each(checkers)("$name: a history without a successful operation is unknown", async (checker) => {
  const operation = OPERATIONS.get(checker.name) ?? { f: "write", value: 1 };
  for (const outcomes of [[], ["info"], ["fail"], ["info", "fail"]] as const) {
    const ops = outcomes.flatMap((type, process) =>
      (["invoke", type] as const).map((each) => ({ process, type: each, ...operation })),
    );
    const history = new History(ops.map((op, index) => ({ index, time: index, ...op })));
    const result = await checker.create(CHOICE).check(history, { timeoutMs: 5_000, memoryMb: 64 });
    const givesVerdict = !(checker.onlyMeasures?.(CHOICE) ?? false) || checker.name === "ladder";
    if (givesVerdict) expect(result, `${outcomes}`).toMatchObject({ valid: "unknown" });
  }
});
