import { describe, expect, test } from "vitest";
import { corruption } from "../faults/corruption.ts";
import { freeze } from "../faults/freeze.ts";
import { kill } from "../faults/kill.ts";
import { pause } from "../faults/pause.ts";
import { powerLoss } from "../faults/power-loss.ts";
import { terminate } from "../faults/terminate.ts";
import { NodeHolds } from "../node-holds.ts";
import { FakeCluster } from "../testing/fake-cluster.ts";

function lanes(nodeCount: number, seed = 1) {
  const cluster = new FakeCluster(nodeCount);
  const holds = new NodeHolds();
  const means = { cluster, seed, holds };
  return {
    cluster,
    kill: kill.create(means),
    pause: pause.create(means),
    freeze: freeze.create(means),
    terminate: terminate.create(means),
    powerLoss: powerLoss.create(means),
    corruption: corruption.create(means),
  };
}

const downIn = ({ states }: FakeCluster) =>
  [...states].filter(([, state]) => state === "down").map(([node]) => node);

test("nodes are killed, verified as down, and restarted", async () => {
  const { cluster, kill } = lanes(5);

  const killed = await kill.invoke("kill", { target: "minority" });
  expect(killed).toMatchObject({ fault: "kill", phase: "start", outcome: "installed" });
  expect(killed.nodes).toHaveLength(2);
  expect(downIn(cluster)).toEqual(killed.nodes);
  const [first, second] = killed.nodes;
  expect(killed.description).toBe(`killed ${first} ${second}`);
  expect(killed.evidence).toEqual({
    [`${first}`]: { state: "down" },
    [`${second}`]: { state: "down" },
  });

  expect(await kill.invoke("restart", null)).toMatchObject({
    phase: "stop",
    outcome: "healed",
    target: "minority",
    nodes: killed.nodes,
    description: `restarted ${first} ${second}`,
  });
  expect(downIn(cluster)).toEqual([]);
});

test.each([
  ["one", 1],
  ["minority", 2],
  ["majority", 3],
  ["all", 5],
])("the target %s selects %i of five nodes", async (target, count) => {
  const { pause } = lanes(5);
  expect((await pause.invoke("pause", { target })).nodes).toHaveLength(count);
});

test("leaders are the self-reported leaders of the highest term, or all of them if there are no terms", async () => {
  const { cluster, kill, pause } = lanes(5);
  expect(await pause.invoke("pause", { target: "leaders" })).toMatchObject({
    outcome: "skipped",
    description: "no running node reports being the leader",
  });
  cluster.elect("n1");
  cluster.elect("n5");
  expect((await pause.invoke("pause", { target: "leaders" })).nodes).toEqual(["n1", "n5"]);
  cluster.elect("n2", 2);
  cluster.elect("n3", 1);
  expect((await kill.invoke("kill", { target: "leaders" })).nodes).toEqual(["n2"]);
});

test("followers are a minority of the nodes that do not report being the leader", async () => {
  for (let seed = 0; seed < 20; seed++) {
    const { cluster, kill } = lanes(5, seed);
    cluster.elect("n3", 7);
    const { nodes, outcome } = await kill.invoke("kill", { target: "followers" });
    expect(outcome).toBe("installed");
    expect(nodes).toHaveLength(2);
    expect(nodes).not.toContain("n3");
  }
  const { cluster, pause } = lanes(1);
  cluster.elect("n1");
  expect(await pause.invoke("pause", { target: "followers" })).toMatchObject({
    outcome: "skipped",
    description: "no eligible node",
  });
});

test("the n-th choice of nodes depends only on the seed and the fault, not on other lanes", async () => {
  const alone = lanes(9, 4);
  const together = lanes(9, 4);
  for (let n = 0; n < 3; n++) {
    await together.pause.invoke("pause", { target: "one" });
    await together.pause.invoke("resume", null);
    const expected = await alone.kill.invoke("kill", { target: "majority" });
    expect(await together.kill.invoke("kill", { target: "majority" })).toEqual(expected);
    await alone.kill.invoke("restart", null);
    await together.kill.invoke("restart", null);
  }
});

test.each([
  [terminate, "terminated", "restarted", "down", "terminate"],
  [powerLoss, "powered off", "restarted", "down", "lose-power"],
  [corruption, "corrupted", "restarted", "down", "corrupt"],
  [freeze, "frozen", "thawed", "frozen", "freeze"],
] as const)("$name is verified and healed like a kill", async (fault, hit, healed, state, act) => {
  const cluster = new FakeCluster(3);
  const nemesis = fault.create({ cluster, seed: 1, holds: new NodeHolds() });
  const started = await nemesis.invoke(fault.name, { target: "one" });
  const [node = ""] = started.nodes;
  expect(started).toMatchObject({
    fault: fault.name,
    outcome: "installed",
    description: `${hit} ${node}`,
    evidence: { [node]: { state } },
  });
  expect(await nemesis.invoke(fault.stop, null)).toMatchObject({
    fault: fault.name,
    outcome: "healed",
    description: `${healed} ${node}`,
    evidence: { [node]: { state: "running" } },
  });
  expect(cluster.acts[0]).toBe(`${act} ${node}`);
});

/** The nodes that the first corruption affects in a cluster of seven. */
async function hitBy(target: "one" | "minority", seed: number): Promise<readonly string[]> {
  return (await lanes(7, seed).corruption.invoke("corruption", { target })).nodes;
}

describe("corruption", () => {
  test("both kinds of corruption occur, each with its own deterministic seed", async () => {
    const corruptionsOf = async (seed: number) => {
      const { cluster, corruption } = lanes(5, seed);
      for (let n = 0; n < 20; n++) {
        await corruption.invoke("corruption", { target: "one" });
        await corruption.invoke("start-corrupted", null);
      }
      return cluster.corruptions;
    };
    const corruptions = await corruptionsOf(3);
    expect(await corruptionsOf(3)).toEqual(corruptions);
    expect(new Set(corruptions.map(({ kind }) => kind))).toEqual(
      new Set(["bit-flip", "misdirected"]),
    );
    expect(new Set(corruptions.map(({ bound }) => bound))).toEqual(new Set(["found-out"]));
    expect(new Set(corruptions.map(({ seed }) => seed)).size).toBe(20);
  });

  test("only one fixed minority ever loses data, chosen by the seed", async () => {
    const minorities = new Set<string>();
    for (let seed = 0; seed < 30; seed++) {
      const { corruption } = lanes(5, seed);
      const hit = new Set<string>();
      for (let n = 0; n < 10; n++) {
        const target = n % 2 === 0 ? "one" : "minority";
        const { nodes } = await corruption.invoke("corruption", { target });
        for (const node of nodes) hit.add(node);
        await corruption.invoke("start-corrupted", null);
      }
      expect([1, 2]).toContain(hit.size);
      minorities.add([...hit].sort().join());
    }
    expect(minorities.size).toBeGreaterThan(8);
    const { corruption } = lanes(5);
    await expect(corruption.invoke("corruption", { target: "majority" })).rejects.toThrow(
      `{"target":"majority"}`,
    );
    expect(await lanes(2).corruption.invoke("corruption", { target: "one" })).toMatchObject({
      outcome: "skipped",
      description: "no eligible node",
    });
  });

  test("when unbounded, also truncates files, and may corrupt any data on any node", async () => {
    const cluster = new FakeCluster(3);
    const unbounded = corruption.unbounded.create({ cluster, seed: 1, holds: new NodeHolds() });
    const hit = new Set<string>();
    for (let n = 0; n < 10; n++) {
      const { nodes } = await unbounded.invoke("corruption", { target: "majority" });
      expect(nodes).toHaveLength(2);
      for (const node of nodes) hit.add(node);
      await unbounded.invoke("start-corrupted", null);
    }
    expect(hit.size).toBe(3);
    expect(new Set(cluster.corruptions.map(({ kind }) => kind))).toEqual(
      new Set(["bit-flip", "misdirected", "truncate", "wipe"]),
    );
    expect(new Set(cluster.corruptions.map(({ bound }) => bound))).toEqual(new Set(["none"]));
  });

  test("a node with nothing to corrupt is replaced by another from the minority", async () => {
    const counts = { instead: 0, skipped: 0 };
    for (let seed = 0; seed < 20; seed++) {
      const victims = await hitBy("minority", seed);
      const [spared = ""] = await hitBy("one", seed);
      const { cluster, corruption } = lanes(7, seed);
      cluster.failures = { empty: [spared] };
      const record = await corruption.invoke("corruption", { target: "one" });
      expect(record.description).toContain(`nothing to act on: ${spared}`);
      expect(downIn(cluster)).toEqual(record.nodes);
      const others = victims.filter((node) => node !== spared);
      if (others.length === 0) {
        counts.skipped++;
        expect(record).toMatchObject({ outcome: "skipped", nodes: [] });
        expect(record).not.toHaveProperty("effect");
      } else {
        counts.instead++;
        const [instead = ""] = record.nodes;
        expect(others).toContain(instead);
        expect(record).toMatchObject({ outcome: "installed", effect: { nodes: [instead] } });
      }
    }
    expect(Math.min(counts.instead, counts.skipped)).toBeGreaterThan(2);
  });

  test("a node that refuses to start on corrupted data is recorded, but is not a failure to heal", async () => {
    const { cluster, corruption } = lanes(3);
    const [node = ""] = (await corruption.invoke("corruption", { target: "one" })).nodes;
    cluster.failures = { refuse: [node] };
    for (let n = 0; n < 2; n++) {
      expect(await corruption.invoke("start-corrupted", null)).toMatchObject({
        outcome: "healed",
        nodes: [],
        description: `refuses to start on corrupted data: ${node}`,
        evidence: { [node]: { state: "down" } },
      });
    }
    cluster.failures = { restart: [node] };
    expect(await corruption.invoke("start-corrupted", null)).toMatchObject({ outcome: "failed" });
  });
});

describe("drivers whose actions have no effect", () => {
  test("a kill that is unverified on any node fails, and lists the nodes where it took effect", async () => {
    const { cluster, kill } = lanes(3);
    cluster.failures = { kill: ["n2"] };
    expect(await kill.invoke("kill", { target: "all" })).toMatchObject({
      outcome: "failed",
      nodes: ["n1", "n3"],
      description: "killed n1 n3; not verified as killed: n2",
      evidence: { n2: { state: "running" } },
    });
    expect(await kill.invoke("restart", null)).toMatchObject({
      outcome: "healed",
      description: "restarted n1 n3; no longer down: n2",
    });
  });

  test("a kill that throws fails, with the error as evidence", async () => {
    const { cluster, pause } = lanes(1);
    cluster.failures = { throws: ["n1"] };
    expect(await pause.invoke("pause", { target: "one" })).toMatchObject({
      outcome: "failed",
      nodes: [],
      evidence: { n1: { error: "pause of n1 was refused" } },
    });
  });

  test("a pause that takes effect after verification is still resumed", async () => {
    const { cluster, pause } = lanes(1);
    cluster.failures = { pause: ["n1"] };
    await pause.invoke("pause", { target: "one" });
    cluster.states.set("n1", "paused");
    expect(await pause.invoke("resume", null)).toMatchObject({ outcome: "healed", nodes: ["n1"] });
    expect(cluster.processes.state("n1")).toBe("running");
  });

  test("an unverified resume fails and is retried", async () => {
    const { cluster, pause } = lanes(2);
    await pause.invoke("pause", { target: "all" });
    cluster.failures = { resume: ["n1"] };
    expect(await pause.invoke("resume", null)).toMatchObject({
      outcome: "failed",
      description: "resumed n2; not verified as resumed: n1",
    });
    cluster.failures = {};
    expect(await pause.invoke("resume", null)).toMatchObject({
      outcome: "healed",
      description: "resumed n1",
    });
  });

  test("a node that restarted but never responded is killed before it is started again", async () => {
    const { cluster, kill } = lanes(1);
    await kill.invoke("kill", { target: "one" });
    cluster.failures = { restart: ["n1"] };
    expect(await kill.invoke("restart", null)).toMatchObject({ outcome: "failed" });
    cluster.failures = {};
    expect(await kill.invoke("restart", null)).toMatchObject({ outcome: "healed", nodes: ["n1"] });
    expect(cluster.acts).toEqual(["kill n1", "restart n1", "kill n1", "restart n1"]);
  });
});

describe("two lanes on the same nodes", () => {
  test("a node that is down is not paused", async () => {
    const { kill, pause } = lanes(2);
    const [down] = (await kill.invoke("kill", { target: "one" })).nodes;
    const paused = await pause.invoke("pause", { target: "all" });
    expect(paused).toMatchObject({ outcome: "installed" });
    expect(paused.nodes).not.toContain(down);
    expect(paused.description).toBe(`paused ${paused.nodes[0]}; only 1 of 2 nodes were eligible`);
  });

  test("with no eligible node, the fault is skipped with a reason", async () => {
    const { kill, pause } = lanes(2);
    await kill.invoke("kill", { target: "all" });
    for (const skipped of [
      await pause.invoke("pause", { target: "one" }),
      await kill.invoke("kill", { target: "one" }),
    ])
      expect(skipped).toMatchObject({
        outcome: "skipped",
        description: "no eligible node",
      });
  });

  test("a paused node that was killed needs no resume, nor one that was restarted since", async () => {
    const { cluster, kill, pause } = lanes(2);
    await pause.invoke("pause", { target: "all" });
    await kill.invoke("kill", { target: "all" });
    expect(await pause.invoke("resume", null)).toMatchObject({
      outcome: "healed",
      nodes: [],
      description: "no longer paused: n1 n2",
      evidence: { n1: { state: "down" }, n2: { state: "down" } },
    });
    expect(downIn(cluster)).toEqual(["n1", "n2"]);
  });

  test("a node killed while being paused does not make the pause fail", async () => {
    const { cluster, pause } = lanes(2);
    cluster.meanwhile = () => cluster.states.set("n2", "down");
    expect(await pause.invoke("pause", { target: "all" })).toMatchObject({
      outcome: "installed",
      nodes: ["n1"],
      description: "paused n1; went down in the meantime: n2",
    });
    expect(await pause.invoke("resume", null)).toMatchObject({ outcome: "healed" });
  });

  test("a node killed while being resumed does not make the resume fail", async () => {
    const { cluster, pause } = lanes(1);
    await pause.invoke("pause", { target: "all" });
    cluster.meanwhile = () => cluster.states.set("n1", "down");
    expect(await pause.invoke("resume", null)).toMatchObject({
      outcome: "healed",
      description: "no longer paused: n1",
    });
  });

  test("a restarting node is not paused", async () => {
    const { cluster, kill, pause } = lanes(1);
    await kill.invoke("kill", { target: "all" });
    const whileRestarting: Promise<unknown>[] = [];
    cluster.meanwhile = () => {
      cluster.meanwhile = () => {};
      cluster.states.set("n1", "running");
      whileRestarting.push(pause.invoke("pause", { target: "all" }));
    };
    expect(await kill.invoke("restart", null)).toMatchObject({ outcome: "healed" });
    expect(await Promise.all(whileRestarting)).toMatchObject([{ outcome: "skipped" }]);
    expect(cluster.acts).toEqual(["kill n1", "restart n1"]);
  });
});

describe("faults that would undo each other's work", () => {
  test("two faults that kill at the same time choose different nodes", async () => {
    for (let seed = 0; seed < 20; seed++) {
      const { kill, terminate, powerLoss, corruption } = lanes(5, seed);
      const records = await Promise.all([
        kill.invoke("kill", { target: "one" }),
        terminate.invoke("terminate", { target: "one" }),
        powerLoss.invoke("power-loss", { target: "leaders" }),
        powerLoss.invoke("power-loss", { target: "minority" }),
        corruption.invoke("corruption", { target: "one" }),
      ]);
      const hit = records.flatMap(({ nodes }) => nodes);
      expect(hit.length).toBeGreaterThanOrEqual(4);
      expect(new Set(hit).size).toBe(hit.length);
    }
  });

  test("two faults that pause also choose different nodes", async () => {
    const { pause, freeze } = lanes(3);
    const [paused, frozen] = await Promise.all([
      pause.invoke("pause", { target: "minority" }),
      freeze.invoke("freeze", { target: "all" }),
    ]);
    expect(frozen?.nodes).toHaveLength(2);
    expect(frozen?.nodes).not.toContain(paused?.nodes[0]);
  });

  test("a paused node can be killed or lose power but not be terminated, and a frozen node is left alone", async () => {
    const { pause, terminate, powerLoss } = lanes(2);
    await pause.invoke("pause", { target: "all" });
    expect((await terminate.invoke("terminate", { target: "all" })).outcome).toBe("skipped");
    expect((await powerLoss.invoke("power-loss", { target: "all" })).nodes).toHaveLength(2);

    const { freeze, kill } = lanes(2);
    await freeze.invoke("freeze", { target: "all" });
    expect((await kill.invoke("kill", { target: "all" })).outcome).toBe("skipped");
  });

  test("a node is restarted only by the lane that killed it", async () => {
    const { cluster, kill, terminate } = lanes(2);
    await kill.invoke("kill", { target: "one" });
    await terminate.invoke("terminate", { target: "one" });
    await terminate.invoke("start-terminated", null);
    expect(downIn(cluster)).toHaveLength(1);
    await kill.invoke("restart", null);
    expect(cluster.acts.filter((act) => act.startsWith("restart"))).toHaveLength(2);
    expect(downIn(cluster)).toEqual([]);
  });
});

test("a heal with nothing to heal does nothing and reports that", async () => {
  const { cluster, kill } = lanes(3);
  cluster.states.set("n2", "down");
  expect(await kill.invoke("restart", null)).toEqual({
    fault: "kill",
    phase: "stop",
    outcome: "healed",
    target: "none",
    nodes: [],
    description: "no node to be restarted",
    evidence: {},
  });
  expect(downIn(cluster)).toEqual(["n2"]);
});

test("unknown operations and values are rejected", async () => {
  const { kill } = lanes(3);
  await expect(kill.invoke("pause", { target: "one" })).rejects.toThrow("no operation 'pause'");
  await expect(kill.invoke("kill", null)).rejects.toThrow("has an invalid value: null");
});

test("with three nodes, the target one prefers a node that no majority needs", async () => {
  for (let seed = 1; seed <= 10; seed++) {
    const means = { cluster: new FakeCluster(3), seed, holds: new NodeHolds(), endangered: ["n2"] };
    expect((await kill.create(means).invoke("kill", { target: "one" })).nodes).toEqual(["n2"]);
  }
});
