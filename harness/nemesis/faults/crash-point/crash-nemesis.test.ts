import { expect, test } from "vitest";
import { checkAim } from "../../aim/aim.ts";
import { faultText, parseFaultList } from "../../aim/fault-list.ts";
import { NodeHolds } from "../../node-holds.ts";
import { nemesisOf } from "../../packages.ts";
import { FakeCluster } from "../../testing/fake-cluster.ts";
import { faultNamed } from "../registry.ts";

/** Three nodes that n1 leads. Every wait ends in the next turn of the event loop. */
function setUp(name = "crash-point") {
  const cluster = Object.assign(new FakeCluster(3), { driver: "docker", ioSites: () => [] });
  cluster.elect("n1");
  const schedule = (_, run) => {
    const timer = setImmediate(run);
    return () => clearImmediate(timer);
  };
  const fault = faultNamed(name);
  const nemesis = nemesisOf(fault, {
    clock: { now: () => 0, schedule },
    cluster,
    holds: new NodeHolds(),
    seed: 1,
  });
  return {
    cluster,
    inject: (value) => nemesis.invoke(fault.start, value),
    heal: () => nemesis.invoke(fault.stop, null),
  };
}

test.each([
  [{ with: "leader" }, "kill n1, crash-at n2, restart n2, restart n1"],
  [{ during: "start" }, "kill n2, crash-at n2, restart n2"],
  [
    { during: "failover", with: "all" },
    "kill n2, kill n1, kill n3, crash-at n2, restart n2, restart n1, restart n3",
  ],
])("%o records every node that it takes down, and its effect repeats it", async (options, acts) => {
  let value = { target: "n2", options };
  for (const { cluster, heal, inject } of [setUp(), setUp()]) {
    const { effect, nodes, outcome } = await inject(value);
    const down = cluster.nodes.filter((node) => cluster.processes.state(node) === "down");
    expect([outcome, nodes.toSorted()]).toEqual(["installed", down]);
    expect(await heal()).toMatchObject({ outcome: "healed", nodes });
    expect(cluster.acts.join(", ")).toBe(acts);
    value = effect;
  }
});

test("the nodes of `with` stay down until the crashed node is ready", async () => {
  const { cluster, heal, inject } = setUp();
  await inject({ target: "n2", options: { with: "n3" } });
  const states = [];
  const { restart } = cluster.processes;
  cluster.processes.restart = (node) => {
    states.push(cluster.processes.state("n2"));
    return restart(node);
  };
  await heal();
  expect(states).toEqual(["down", "running"]);
});

test("a point that is not reached leaves all nodes running", async () => {
  const { cluster, inject } = setUp();
  cluster.failures.empty = ["n2"];
  const record = await inject({ target: "n2", options: { during: "failover", with: "all" } });
  expect(record).toMatchObject({ outcome: "skipped", nodes: [] });
  expect(new Set(cluster.states.values())).toEqual(new Set(["running"]));
});

test.each([
  ["crash-point", "stall"],
  ["corruption", "data"],
])("%s records the %s that it chose, and adds none to a stored schedule", async (name, option) => {
  const { heal, inject } = setUp(name);
  const chosen = async (value) => {
    const names = new Set();
    for (let n = 0; n < 5; n++, await heal())
      for (const key of Object.keys((await inject(value)).effect.options ?? {})) names.add(key);
    return [...names];
  };
  expect(await chosen({ target: "one" })).toEqual([option]);
  expect(await chosen({ nodes: ["n2"], seeds: { n2: 7 } })).toEqual([]);
});

test.each([
  [{ with: ["n1", "n9"] }, {}, "with cannot be 'n9'"],
  [{ with: "leader", during: "failover" }, {}, "next leader"],
  [{ during: "failover" }, { hasLeaders: false }, "does not report a leader"],
  [{ stall: "1s" }, { ioSites: false }, "I/O sites"],
  [{ fault: "corruption", file: "log" }, { isOpaque: false }, "only servers"],
])("rejects %o for %o", (options, system, problem) => {
  const [aim] = parseFaultList(faultText({ fault: "crash-point", ...options }));
  expect(() => checkAim(faultNamed(aim.fault), aim, { nodes: ["n1"], ...system })).toThrow(problem);
});
