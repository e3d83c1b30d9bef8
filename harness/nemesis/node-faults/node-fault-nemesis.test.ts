import { describe, expect, test } from "vitest";
import { NODE_FAULTS } from "../../core/faults/fault-types.ts";
import { kill } from "../faults/kill.ts";
import { pause } from "../faults/pause.ts";
import { FAULTS } from "../faults/registry.ts";
import { NodeHolds } from "../node-holds.ts";
import { FakeCluster } from "../testing/fake-cluster.ts";

function lanes(nodeCount: number, seed = 1) {
  const cluster = new FakeCluster(nodeCount);
  const holds = new NodeHolds();
  return {
    cluster,
    of: (name) => faultNamed(name).create({ cluster, seed, holds }),
    kill: kill.create({ cluster, seed, holds }),
    pause: pause.create({ cluster, seed, holds }),
  };
}

const NAMES = NODE_FAULTS;
const faultNamed = (name) => FAULTS.find((fault) => fault.name === name);

test("a node fault is generated on injection, verified on each node, and healed", async () => {
  const { cluster, of } = lanes(5);
  const packet = of("packet");

  const started = await packet.invoke("start-packet", { target: "minority" });
  expect(started).toMatchObject({ fault: "packet", phase: "start", outcome: "installed" });
  const [first, second] = started.nodes;
  expect(started.description).toBe(
    `${first} ${second}: 31 ms delay (exponential), 8 % loss, 8 % duplicates, 23 % reordered`,
  );
  expect(started.evidence).toEqual({
    [`${first}`]: { isInjected: true },
    [`${second}`]: { isInjected: true },
  });
  expect([...cluster.injected.keys()]).toEqual([`${first} packet`, `${second} packet`]);

  expect(await packet.invoke("stop-packet", null)).toMatchObject({
    phase: "stop",
    outcome: "healed",
    target: "minority",
    nodes: started.nodes,
    description: `healed on ${first} ${second}`,
  });
  expect(cluster.injected.size).toBe(0);
});

test.each(NAMES)(
  "%s affects the nodes that its target selects, deterministically for a seed",
  async (name) => {
    const sizes = { one: 1, minority: 2, followers: 2, majority: 3, all: 5, leader: 1 };
    for (const target of faultNamed(name).targets) {
      const record = async (seed: number) => {
        const { cluster, of } = lanes(5, seed);
        cluster.elect("n3", 2);
        return of(name).invoke(`start-${name}`, { target });
      };
      const first = await record(4);
      expect(first).toMatchObject({ fault: name, outcome: "installed", target });
      // At most one of five nodes may be Byzantine.
      expect(first.nodes).toHaveLength(name === "byzantine" ? 1 : sizes[target]);
      expect(await record(4)).toEqual(first);
      if (target === "leader") expect(first.nodes).toEqual(["n3"]);
      if (target === "followers") expect(first.nodes).not.toContain("n3");
    }
  },
);

test("a fault that can crash nodes affects at most a minority, even if all report being the leader", async () => {
  const { cluster, of } = lanes(5);
  for (const node of cluster.nodes) cluster.elect(node);
  const memory = of("memory");
  expect((await memory.invoke("start-memory", { target: "leaders" })).nodes).toHaveLength(2);
  await expect(memory.invoke("start-memory", { target: "majority" })).rejects.toThrow("majority");
});

test("each clock gets its own skew, while other severities are the same on all nodes", async () => {
  const { cluster, of } = lanes(5);
  const started = await of("clock").invoke("start-clock", { target: "all" });
  expect(started.description.split("; n")).toHaveLength(5);
  const offsets = [...cluster.injected.values()].map((each) =>
    each.kind === "clock" ? each.offsetMs : 0,
  );
  expect(new Set(offsets).size).toBe(5);

  await of("cpu").invoke("start-cpu", { target: "all" });
  const shares = [...cluster.injected.values()].flatMap((each) =>
    each.kind === "cpu" ? [each.percent] : [],
  );
  expect(new Set(shares).size).toBe(1);
});

describe("drivers whose actions have no effect", () => {
  test("a node fault that is unverified on one node fails, and is healed on all nodes", async () => {
    const { cluster, of } = lanes(3);
    cluster.failures = { inject: ["n2"] };
    const cpu = of("cpu");
    expect(await cpu.invoke("start-cpu", { target: "all" })).toMatchObject({
      outcome: "failed",
      nodes: ["n1", "n3"],
      description: expect.stringMatching(
        /^n1 n3: at most \d+ % of a core; not verified \(n1 n2 n3: at most \d+ % of a core\): n2$/,
      ),
      evidence: { n2: { isInjected: false } },
    });
    expect((await cpu.invoke("stop-cpu", null)).nodes).toEqual(["n1", "n2", "n3"]);
  });

  test("an injection that throws fails, with the error as evidence", async () => {
    const { cluster, of } = lanes(1);
    cluster.failures = { throws: ["n1"] };
    expect(await of("reset").invoke("start-reset", { target: "one" })).toMatchObject({
      outcome: "failed",
      nodes: [],
      evidence: { n1: { error: "inject of n1 was refused" } },
    });
  });

  test("a heal that is not verified is repeated", async () => {
    const { cluster, of } = lanes(2);
    const disk = of("disk-full");
    const [node = ""] = (await disk.invoke("start-disk-full", { target: "one" })).nodes;
    cluster.failures = { healNode: [node] };
    expect(await disk.invoke("stop-disk-full", null)).toMatchObject({
      outcome: "failed",
      description: `not verified as healed: ${node}`,
    });
    cluster.failures = {};
    expect(await disk.invoke("stop-disk-full", null)).toMatchObject({
      outcome: "healed",
      target: "one",
      nodes: [node],
    });
    expect(await disk.invoke("stop-disk-full", null)).toMatchObject({
      outcome: "healed",
      target: "none",
      description: "nothing to heal",
    });
  });
});

describe("alongside other faults", () => {
  test("nodes that are down or paused by another fault are not chosen", async () => {
    const { cluster, of, pause } = lanes(3);
    cluster.states.set("n1", "down");
    const [paused] = (await pause.invoke("pause", { target: "one" })).nodes;
    const started = await of("packet").invoke("start-packet", { target: "all" });
    expect(started.outcome).toBe("installed");
    expect(started.nodes).toHaveLength(1);
    expect(started.nodes).not.toContain(paused);
    expect(started.description).toMatch(/; only 1 of 3 nodes were eligible$/);
  });

  test("a restarting node is not chosen, and with no eligible node the fault is skipped", async () => {
    const { cluster, of, kill } = lanes(1);
    await kill.invoke("kill", { target: "all" });
    const whileRestarting: Promise<unknown>[] = [];
    cluster.meanwhile = () => {
      cluster.meanwhile = () => {};
      cluster.states.set("n1", "running");
      whileRestarting.push(of("clock").invoke("start-clock", { target: "all" }));
    };
    await kill.invoke("restart", null);
    expect(await Promise.all(whileRestarting)).toMatchObject([
      { outcome: "skipped", description: "no eligible node" },
    ]);
  });

  test("a node killed during injection is not a failure, and its node fault is removed", async () => {
    const { cluster, of } = lanes(2);
    cluster.failures = { inject: ["n2"] };
    cluster.meanwhile = () => cluster.states.set("n2", "down");
    const reset = of("reset");
    expect(await reset.invoke("start-reset", { target: "majority" })).toMatchObject({
      outcome: "installed",
      nodes: ["n1"],
      description: "n1: connections reset; affected by another fault in the meantime: n2",
    });
    expect(cluster.acts.at(-1)).toBe("healNode n2 reset");
    expect((await reset.invoke("stop-reset", null)).nodes).toEqual(["n1"]);
  });

  test("a node that no probe could reach is not reported as disturbed", async () => {
    const { cluster, of } = lanes(2);
    const { nodeFaults } = cluster;
    const inject = nodeFaults.inject.bind(nodeFaults);
    nodeFaults.inject = async (node, nodeFault) => {
      const proof = await inject(node, nodeFault);
      return node === "n2" ? { holds: true, evidence: { probes: 0 } } : proof;
    };
    const started = await of("packet").invoke("start-packet", { target: "all" });
    expect(started).toMatchObject({ outcome: "installed", nodes: ["n1"] });
    expect(started.description).toContain("affected by another fault in the meantime: n2");
    expect([...cluster.injected.keys()]).toEqual(["n1 packet"]);
  });

  test("a slowed node can be killed, and its node fault is still healed", async () => {
    const { cluster, of, kill } = lanes(2);
    const bandwidth = of("bandwidth");
    await bandwidth.invoke("start-bandwidth", { target: "all" });
    expect((await kill.invoke("kill", { target: "all" })).nodes).toHaveLength(2);
    expect(await bandwidth.invoke("stop-bandwidth", null)).toMatchObject({ outcome: "healed" });
    expect(cluster.injected.size).toBe(0);
    expect(cluster.processes.state("n1")).toBe("down");
  });

  test.each(["memory", "disk-full"] as const)(
    "%s protects its nodes from kills, and restarts those that it crashed",
    async (name) => {
      const { cluster, of, kill } = lanes(3);
      const nemesis = of(name);
      const [node = ""] = (await nemesis.invoke(`start-${name}`, { target: "one" })).nodes;
      const killed = await kill.invoke("kill", { target: "all" });
      expect(killed.nodes).toHaveLength(2);
      expect(killed.nodes).not.toContain(node);
      cluster.states.set(node, "down");
      cluster.endedBy.set(node, name);
      expect(await nemesis.invoke(`stop-${name}`, null)).toMatchObject({
        outcome: "healed",
        nodes: [node],
      });
      expect(cluster.processes.state(node)).toBe("running");
      await kill.invoke("restart", null);
      expect((await kill.invoke("kill", { target: "all" })).nodes).toHaveLength(3);
    },
  );
});

test("unknown operations and values are rejected", async () => {
  const { of } = lanes(3);
  await expect(of("cpu").invoke("start-memory", { target: "one" })).rejects.toThrow(
    "no operation 'start-memory'",
  );
  await expect(of("reset").invoke("start-reset", { target: "all" })).rejects.toThrow(
    `has an invalid value: {"target":"all"}`,
  );
});
