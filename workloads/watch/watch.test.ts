import fc from "fast-check";
import { expect, test } from "vitest";
import { BUDGET } from "../../harness/checkers/testing/histories.ts";
import { watchChecker } from "../../harness/checkers/watch/checker.ts";
import { History } from "../../harness/core/history/history.ts";
import { runOnFakeNodes, verdictOn } from "../testing/fake-nodes.ts";
import { watch } from "./watch.ts";

/** Three fake nodes that share a change log, with an optional bug. */
function nodes(mistake = "none") {
  const log = new Map();
  let revision = 0;
  let count = 0;
  return (node, { after, key, type, value }) => {
    const isWrong = ++count % 7 === 0;
    const does = (wrong) => mistake === wrong && isWrong;
    const changes = log.get(key) ?? log.set(key, []).get(key);
    if (type === "write") {
      if (does("refuses and keeps") || !does("loses")) changes.push([++revision, value]);
      if (does("applies twice")) changes.push([++revision, value]);
      return does("refuses and keeps") ? { type: "error", code: 11 } : { type: "write_ok" };
    }
    if (does("has forgotten")) return { type: "error", code: 22 };
    let told = after === null ? changes.slice(-1) : changes.filter(([at]) => at > after);
    if (mistake === "tells the last alone") told = told.slice(-1);
    if (does("tells again") && after !== null) told = changes.filter(([at]) => at >= after);
    if (does("turns around")) told = told.toReversed();
    if (does("invents")) told = [...told, [revision + 1, -7]];
    if (mistake === "is cut off" && node === 0 && count > 100) told = [];
    return { type: "watch_ok", value: told };
  };
}

test("tutorial: watchers receive every change, and resume where they stopped", async () => {
  const { history, results } = await runOnFakeNodes(watch, nodes());
  const [{ details, valid }] = results;
  expect(valid).toBe(true);
  expect(details.changes).toBeGreaterThan(100);
  const watches = history.ops.filter(({ f, type }) => f === "watch" && type === "ok");
  const told = watches.filter(({ process, value }) => process === 0 && value.changes.length > 0);
  const [first, second] = told.filter(({ key }) => key === 0);
  expect(second.value.after).toBe(first.value.changes.at(-1)[0]);
});

test("watchers restart after compaction", async () => {
  expect(await verdictOn(watch, nodes("has forgotten"))).toEqual({ valid: true, anomalies: [] });
});

test.each([
  ["loses", "missed-change"],
  ["tells the last alone", "missed-change"],
  ["is cut off", "missed-change"],
  ["tells again", "repeated-change"],
  ["applies twice", "repeated-change"],
  ["turns around", "reordered-change"],
  ["invents", "thin-air-read"],
  ["refuses and keeps", "aborted-read"],
])("detects faulty nodes: %s", async (mistake, anomaly) => {
  const { anomalies, valid } = await verdictOn(watch, nodes(mistake));
  expect({ valid, anomaly: anomalies.includes(anomaly) }).toEqual({ valid: false, anomaly: true });
});

/** Random concurrent writes, and one watcher that receives a subset of them in any order. */
const anyHistory = fc
  .array(
    fc.record({ from: fc.nat(30), lasts: fc.integer({ min: 1, max: 8 }), told: fc.boolean() }),
    {
      maxLength: 12,
    },
  )
  .chain((writes) =>
    fc.tuple(
      fc.constant(writes),
      fc.shuffledSubarray([...writes.keys()], { minLength: writes.length }),
    ),
  )
  .map(([writes, order]) => {
    const lines = writes.flatMap(({ from, lasts }, value) => [
      { at: from, process: value, type: "invoke", f: "write", value },
      { at: from + lasts, process: value, type: "ok", f: "write", value },
    ]);
    const changes = order.flatMap((value, at) => (writes[value].told ? [[at + 1, value]] : []));
    const watched = { process: 99, f: "watch" };
    const ops = [
      ...lines.sort((a, b) => a.at - b.at),
      { at: 50, ...watched, type: "invoke", value: null },
      { at: 51, ...watched, type: "ok", value: { after: null, changes } },
    ].map(({ at, ...op }, index) => ({ index, time: at * 1e6, key: 0, ...op }));
    return { changes, history: new History(ops) };
  });

test("missed and reordered changes match their definitions", async () => {
  await fc.assert(
    fc.asyncProperty(anyHistory, async ({ changes, history }) => {
      const spans = new Map(
        history.operations.map(({ completion, invoke }) => [
          invoke.value,
          [invoke.index, completion.index],
        ]),
      );
      const isBefore = (a, b) => spans.get(a)[1] < spans.get(b)[0];
      const told = changes.map(([, value]) => value);
      const turned = told.some((a, at) => told.slice(0, at).some((b) => isBefore(a, b)));
      const missed = [...spans.keys()].some(
        (it) =>
          it !== null &&
          !told.includes(it) &&
          // Needs one earlier and one later delivered change.
          told.some((a, at) => isBefore(a, it) && told.slice(at).some((b) => isBefore(it, b))),
      );
      const { findings = [] } = await watchChecker({ claimed: null }).check(history, BUDGET);
      const anomalies = new Set(findings.map(({ anomaly }) => anomaly));
      expect(anomalies.has("reordered-change")).toBe(turned);
      if (!turned) expect(anomalies.has("missed-change")).toBe(missed);
    }),
  );
});
