import { expect, test } from "vitest";
import { History } from "../../core/history/history.ts";
import { unreadableKey } from "../health/unreadable-key.ts";
import { checkLinearizable } from "../linearizability/linearizable.ts";
import { symptomsIn } from "./symptoms.ts";

/** Each step takes two seconds. It is a fault, `final`, or `NODE F VALUE [ERROR]` on the key `a`. */
function historyOf(script) {
  const lines = script.split(", ").flatMap((step) => {
    const [node, f, text, error] = step.split(" ");
    const nemesis = (value) => ({ process: "nemesis", type: "info", f: node, value });
    if (node === "final") return nemesis({ note: "final-phase" });
    const record = {
      fault: node,
      phase: "start",
      outcome: "installed",
      target: "",
      description: "",
    };
    if (!f) return [nemesis(null), nemesis({ ...record, nodes: ["n1"] })];
    const op = { process: 0, node, f, key: "a", value: JSON.parse(text) };
    const end = error ? { type: "fail", error: [error, "file 7 is missing"] } : { type: "ok" };
    return [
      { ...op, type: "invoke", value: f === "write" ? op.value : null },
      { ...op, ...end },
    ];
  });
  return new History(lines.map((it, index) => ({ ...it, index, time: index * 1e9 })));
}

function symptomsOf(script, others = {}) {
  const [history, budget] = [historyOf(script), { timeoutMs: 60_000, memoryMb: 100 }];
  const linearizable = checkLinearizable(history, { model: "cas-register", initial: null }, budget);
  return symptomsIn({ linearizable, ...others }, history);
}

test.each([
  ["n1 read null, n1 read 1", ["stale read"]],
  ["n2 read null, n1 read 1", ["stale read on another node"]],
  ["n1 read null, n1 write 2", ["stale read", "lost write"]],
  ["kill, n1 read null, n1 write 2", ["lost write", "stale read"]],
  ["n1 read null, final, n1 read null", ["lost write"]],
  ["n1 scan {}, n1 read 1", ["wrong scan", "stale read"]],
  ["n1 write 2 abort, n1 read 2", ["linearizable/nonlinearizable: failed write is visible"]],
  ["n1 read 9", ["linearizable/nonlinearizable: value was never written"]],
])("after a write of 1, '%s' is: %s", (script, kinds) => {
  expect(symptomsOf(`n1 write 1, ${script}`).map((it) => it.kinds)).toEqual([kinds]);
});

test("the wrong read of a counterexample need not be its last operation", () => {
  const history = historyOf("n1 write 1, n1 write 2, n1 read 1, final, n1 read 2");
  const findings = [
    {
      anomaly: "nonlinearizable",
      message: "",
      key: "a",
      ops: [0, 2, 4, 7],
      placement: { stuck: 7 },
    },
  ];
  const [{ kinds }] = symptomsIn({ linearizable: { valid: false, findings } }, history);
  expect(kinds).toEqual(["stale read"]);
});

test.each(["n1 scan 7", "n1 read [1]"])("'%s' of another model gets no detail", (step) => {
  const findings = [{ anomaly: "nonlinearizable", message: "", key: "a", ops: [0, 2] }];
  const [it] = symptomsIn(
    { linearizable: { valid: false, findings } },
    historyOf(`n1 write 1, ${step}`),
  );
  expect(it.symptom).toBe("linearizable/nonlinearizable");
});

test("a failure may need the recent faults and any earlier admin operation, but no later fault", () => {
  const script = "compaction, power-loss, pause, n1 write 1, kill, n1 read null, clock";
  expect(symptomsOf(script)[0].needs).toEqual(["a restart", "a partition or delay", "compaction"]);
});

test.each([
  ["n1 write 2", "audit/lost-write"],
  ["n1 read 1", undefined],
])("a missed write that is followed by '%s' follows from: %s", (next, cause) => {
  const audit = { valid: false, findings: [{ anomaly: "lost-write", message: "", ops: [1] }] };
  const all = symptomsOf(`n1 write 5, n1 write 6, n1 write 1, kill, n1 read 6, ${next}`, { audit });
  expect(all.map((it) => it.cause?.group)).toEqual([undefined, cause]);
});

test.each([
  ["crash", "n1 write 2, final", "availability/unreadable-key: file * is missing"],
  ["timeout", "n1 write 2, final", undefined],
  ["crash", "final", undefined],
])("reads that fail with %s before and after '%s' are: %s", (error, between, name) => {
  const reads = new Array(5).fill(`n1 read null ${error}`).join(", ");
  const history = historyOf(`n1 write 1, kill, ${reads}, ${between}, ${reads}`);
  expect(unreadableKey(history, 5_000)?.doubts[0].name).toBe(name);
});
