import { expect, test } from "vitest";
import { History } from "../../core/history/history.ts";
import { stuckNode } from "./stuck.ts";

const line = (ms, f, value) => ({ time: ms * 1e6, process: "nemesis", type: "info", f, value });
const write = (fromMs, toMs, type, error?) => [
  { time: fromMs * 1e6, process: fromMs, type: "invoke", f: "write", value: 1 },
  { time: toMs * 1e6, process: fromMs, type, f: "write", value: 1, node: "n1", error },
];

/** The only fault hits n2 at 1,000 ms. */
function doubtOf(more, { kind = "cluster", target = "one" } = {}) {
  const record = { fault: "partition", phase: "start", outcome: "installed", description: "d" };
  const lines = [
    ...write(0, 5, "ok"),
    ...more,
    line(1_000, "partition", { episode: { number: 1, name: "the leader is isolated" } }),
    line(1_000, "partition", { ...record, target, nodes: ["n2"], evidence: null }),
    line(9_000, "stuck", { note: "stuck", kind, nodes: ["n1"], waitedMs: 1, error: "" }),
  ].sort((a, b) => a.time - b.time);
  return stuckNode(new History(lines.map((it, index) => ({ index, ...it }))), {}).doubts[0];
}

test.each([
  ["timed out before the fault", write(10, 900, "info", "timeout"), true],
  ["was overdue at the fault", write(500, 1_500, "info", "timeout"), true],
  ["was in flight at the fault", write(995, 2_000, "info", "timeout"), false],
  ["lost a conflict", write(500, 505, "fail", "txn-conflict"), false],
  ["failed before a success", [...write(10, 90, "info"), ...write(1_100, 1_105, "ok")], false],
])("a hang with a request that %s", (_, lines, isEarly) => {
  for (const kind of ["cluster", "node"]) {
    const { name, ops, reason } = doubtOf(lines, { kind });
    expect(reason).toContain(isEarly ? "before any fault" : "after the episode");
    expect(ops).toHaveLength(isEarly ? 1 : 2);
    expect(name).toBe(doubtOf([], { kind }).name);
  }
});

test("an episode is named after the leader only if it hit the leader", () => {
  const leads = (node) => [line(9, "leader", { note: "leader", node, isChange: false })];
  expect(doubtOf([]).reason).toContain("'a node is isolated'");
  expect(doubtOf(leads("n1")).reason).toContain("'a node is isolated'");
  expect(doubtOf(leads("n2")).reason).toContain("'the leader is isolated'");
  expect(doubtOf([], { target: "leader" }).reason).toContain("'the leader is isolated'");
});
