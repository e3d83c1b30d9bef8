import { expect, test } from "vitest";
import { maintenanceCoverage } from "../../../checkers/health/maintenance-coverage.ts";
import { failedInjections } from "../../../core/faults/fault-bands.ts";
import { MAINTENANCE_GAP_MS, maintenanceEvent } from "../../../core/faults/maintenance.ts";
import { FakeCluster } from "../../testing/fake-cluster.ts";
import { runFaults } from "../../testing/run-faults.ts";
import { compaction, maintenance } from "./maintenance.ts";

/** A cluster whose nodes respond with the result of `answer`. */
function start(response = () => ({ type: "compact_ok" })) {
  const cluster = new FakeCluster(3);
  const asked = [];
  cluster.openSession = () => ({
    id: "c1",
    close() {},
    async call(node, body) {
      asked.push(`${node} ${body.type}`);
      return response(node, body);
    },
  });
  const operations = [{ name: "compaction", nodes: cluster.nodes, request: { type: "compact" } }];
  const nemesis = compaction.create({
    cluster,
    seed: 1,
    administered: { administration: {}, operations },
  });
  return { asked, cluster, invoke: nemesis.invoke.bind(nemesis) };
}

test("tutorial: nodes receive the system's maintenance request and acknowledge it", async () => {
  const { asked, cluster, invoke } = start();
  cluster.states.set("n2", "down");
  expect(await invoke("compaction", { target: "all" })).toMatchObject({
    outcome: "installed",
    nodes: ["n1", "n3"],
    description: "compaction of n1 n3",
    effect: { nodes: ["n1", "n3"] },
  });
  expect(asked).toEqual(["n1 compact", "n3 compact"]);
  expect(await invoke("stop-compaction", null)).toMatchObject({ outcome: "healed" });
});

test("an operation that all nodes refuse is skipped", async () => {
  const { invoke } = start(() => ({ type: "error", code: 11, text: "not now" }));
  const record = await invoke("compaction", { nodes: ["n1"] });
  expect(record).toMatchObject({ outcome: "skipped", target: "explicit", nodes: [] });
  expect(record.description).toContain("n1: not now");
});

test("a system without the request does not support the fault", () => {
  const administered = { administration: {} };
  expect(() => compaction.create({ cluster: new FakeCluster(3), seed: 1, administered })).toThrow(
    /'compaction' is not supported here/,
  );
});

/** `reindex` works, and `vacuum` always ends with an unknown outcome. */
async function maintained(faults, more = {}) {
  const { asked, cluster } = start((_, { type }) =>
    type === "vacuum" ? { type: "error", code: 13, text: "broken" } : { type: "ok", detail: "t1" },
  );
  const names = ["reindex", "vacuum"];
  const operations = names.map((name) => ({ name, nodes: ["n2"], request: { type: name } }));
  const administered = { administration: {}, operations };
  const setup = {
    timeLimitMs: 9_000,
    gapMs: 100,
    more: { administered, operations: names, ...more },
  };
  return { administered, asked, cluster, ...(await runFaults(cluster, faults, setup)) };
}

test("a named operation runs alone, on the nodes that have it, and its record replays it", async () => {
  const { administered, asked, cluster, records } = await maintained(
    "maintenance:operation=reindex",
  );
  expect(new Set(asked)).toEqual(new Set(["n2 reindex"]));
  const again = maintenance.create({ administered, cluster, seed: 2 });
  expect(await again.invoke("maintenance", records[0].effect)).toMatchObject({
    operation: "reindex",
    description: "reindex on n2 (t1)",
  });
});

test("an operation that never succeeds is listed and appears in stories, and is a gap if it was named", async () => {
  const { history } = await maintained("maintenance");
  const expected = { planned: ["reindex", "vacuum", "rewrite"], named: ["reindex", "vacuum"] };
  expect(maintenanceCoverage(history, expected)).toMatchObject({
    covered: ["maintenance operation reindex"],
    notTested: [
      { message: expect.stringContaining("n2: broken") },
      { subject: "maintenance operation rewrite" },
    ],
    gaps: [{ subject: "maintenance operation vacuum" }],
  });
  expect(failedInjections(history)[0]).toMatchObject({ operation: "vacuum", nodes: ["n2"] });
});

const STEP = {
  fault: "maintenance",
  target: "one",
  options: { operation: "reindex" },
  start: "with",
  delay: 0,
  duration: 0,
};

test.each([
  ["a run", {}],
  ["a hunt", { phases: [{ fromMs: 0, untilMs: 5_000, episodes: [{ name: "", steps: [STEP] }] }] }],
])("in %s, clients get time between two operations", async (_, more) => {
  const { history } = await maintained("maintenance", more);
  const ops = history.nemesisOps.filter(maintenanceEvent).slice(0, 3);
  expect(ops.map((it) => maintenanceEvent(it).phase)).toEqual(["started", "completed", "started"]);
  expect(ops[2].time - ops[1].time).toBeGreaterThanOrEqual(MAINTENANCE_GAP_MS * 1e6);
});
