import { describe, expect, test } from "vitest";
import type { History } from "../../core/history/history.ts";
import { type HarnessNote, harnessNotes } from "../../core/history/notes.ts";
import type { Completion, Invocation } from "../../core/history/op.ts";
import { sleep } from "../../core/time/waiting.ts";
import { clients, emitEach, type Generator, limit, nothing } from "../../generator/index.ts";
import { FakeCluster } from "../../nemesis/testing/fake-cluster.ts";
import { Interpreter } from "./interpreter.ts";
import { Journal } from "./journal.ts";
import { type LivenessOptions, requireProgress } from "./liveness.ts";
import { VirtualClock } from "./testing/virtual-clock.ts";
import type { Worker } from "./workers.ts";

type Answer = (op: Invocation, node: string) => Completion;

const OK: Answer = () => ({ type: "ok" });

interface Setting {
  readonly cluster?: FakeCluster;
  /** The node of each client. */
  readonly homes?: readonly string[];
  readonly answer?: Answer;
  readonly liveness?: Partial<LivenessOptions>;
  /** The client operations before the phase starts. */
  readonly before?: Generator;
  readonly onBegin?: () => void;
  /** False: something else ends the run. */
  readonly isWhole?: boolean;
}

/** Runs the phase on five nodes, with client operations that take 10 ms. */
async function requirement(setting: Setting = {}) {
  const { cluster = new FakeCluster(5), answer = OK } = setting;
  const { homes = cluster.nodes } = setting;
  const clock = new VirtualClock();
  const journal = new Journal(clock, () => {});
  const workers = new Map(
    homes.map((node, thread): [number, Worker] => [
      thread,
      {
        async run(op) {
          await sleep(clock, 10);
          return answer(op, node);
        },
        close() {},
      },
    ]),
  );
  const interpreter = new Interpreter({ clock, seed: 1, journal, workers, log: () => {} });
  const { before = nothing, isWhole = true } = setting;
  await clock.runUntil(interpreter.run(before));
  setting.onBegin?.();
  const phase = requireProgress({
    cluster,
    journal,
    homes,
    liveness: {
      seed: 1,
      budgetMs: 1_000,
      voters: cluster.nodes,
      requirements: (client) => [
        { f: "write", key: 0, value: client },
        { f: "read", key: 0, value: null },
      ],
      ...setting.liveness,
    },
    drive: async (generator) => {
      await interpreter.run(generator);
      return isWhole;
    },
  });
  await clock.runUntil(phase);
  return { cluster, history: journal.history() };
}

function noteOf<K extends HarnessNote["note"]>(history: History, kind: K) {
  return harnessNotes(history).find(
    (note): note is Extract<HarnessNote, { note: K }> => note.note === kind,
  );
}

const coreOf = (history: History): readonly string[] => noteOf(history, "liveness")?.core ?? [];

/** The cores chosen by the first few seeds. */
async function coresOf(setting: Setting): Promise<readonly (readonly string[])[]> {
  const cores: (readonly string[])[] = [];
  for (let seed = 0; seed < 30; seed++) {
    const liveness = { ...setting.liveness, seed };
    cores.push(coreOf((await requirement({ ...setting, liveness })).history));
  }
  return cores;
}

test("tutorial: a majority is healed and partitioned from the rest, and its clients complete their operations", async () => {
  const { cluster, history } = await requirement();
  const core = coreOf(history);
  expect(core.length).toBeGreaterThanOrEqual(3);
  for (const node of core) {
    const unheard = cluster.nodes.filter((other) => !core.includes(other));
    expect([...(cluster.grudge.get(node) ?? [])]).toEqual(unheard);
  }
  const done = history.operations.map(({ invoke }) => `${invoke.process} ${invoke.f}`);
  const threads = core.map((node) => cluster.nodes.indexOf(node));
  expect(done.toSorted()).toEqual(threads.flatMap((t) => [`${t} read`, `${t} write`]));
  expect(noteOf(history, "stall")).toBe(undefined);
});

test("each retry gets its own attempt number", async () => {
  let refusals = 5;
  const { history } = await requirement({
    answer: () => ({ type: refusals-- > 0 ? "info" : "ok" }),
    homes: ["n1"],
    liveness: { requirements: (_, attempt) => [{ f: "write", key: 0, value: attempt }] },
  });
  const written = history.operations.map(({ invoke }) => invoke.value);
  expect(written).toHaveLength(6);
  expect(new Set(written).size).toBe(6);
});

test("the core is a majority of the voters, and every size and node occurs", async () => {
  const cores = await coresOf({});
  expect(new Set(cores.map(({ length }) => length))).toEqual(new Set([3, 4, 5]));
  expect(new Set(cores.flat())).toEqual(new Set(["n1", "n2", "n3", "n4", "n5"]));
});

test("non-voting nodes are not in the core, and are isolated", async () => {
  const { cluster, history } = await requirement({ liveness: { voters: ["n1", "n2", "n3"] } });
  expect(coreOf(history).filter((node) => !["n1", "n2", "n3"].includes(node))).toEqual([]);
  expect(cluster.grudge.get("n5")?.size).toBe(4);
});

test("at least one node of the core has a client", async () => {
  for (const core of await coresOf({ homes: ["n4"] })) expect(core).toContain("n4");
});

test("core nodes are restored from any state, and their node faults are healed", async () => {
  const cluster = new FakeCluster(3);
  cluster.states.set("n1", "down").set("n2", "paused").set("n3", "frozen");
  for (const node of cluster.nodes)
    await cluster.nodeFaults.inject(node, { kind: "cpu", percent: 10 });
  const { history } = await requirement({ cluster });
  const core = coreOf(history);
  for (const node of core) expect([node, cluster.states.get(node)]).toEqual([node, "running"]);
  const left = cluster.nodes.filter((node) => cluster.injected.has(`${node} cpu`));
  expect(left).toEqual(cluster.nodes.filter((node) => !core.includes(node)));
});

test("faults on the other nodes stay active", async () => {
  const cluster = new FakeCluster(5);
  for (const node of cluster.nodes) cluster.states.set(node, "down");
  const { history } = await requirement({ cluster, liveness: { seed: 2 } });
  const core = coreOf(history);
  const running = cluster.nodes.filter((node) => cluster.states.get(node) === "running");
  expect(running).toEqual(core);
});

describe("nodes that can no longer start", () => {
  test("are never in the core, and the others must make progress without them", async () => {
    const damaged = (): FakeCluster => {
      const cluster = new FakeCluster(5);
      cluster.failures = { refuse: ["n1", "n4"] };
      return cluster;
    };
    for (let seed = 0; seed < 10; seed++) {
      const { history } = await requirement({ cluster: damaged(), liveness: { seed } });
      expect(coreOf(history)).toEqual(["n2", "n3", "n5"]);
    }
    const stalled = await requirement({ cluster: damaged(), answer: () => ({ type: "fail" }) });
    expect(noteOf(stalled.history, "stall")).not.toBe(undefined);
  });

  test("waive progress if no majority is left, which the history records", async () => {
    const cluster = new FakeCluster(5);
    cluster.failures = { refuse: ["n1", "n2"] };
    const { history } = await requirement({
      cluster,
      liveness: { voters: ["n1", "n2", "n3"] },
      answer: () => ({ type: "fail" }),
    });
    expect(harnessNotes(history)).toEqual([{ note: "liveness-not-owed", damaged: ["n1", "n2"] }]);
  });

  test("waive progress if the other nodes report needing them for a quorum", async () => {
    const cluster = new FakeCluster(5);
    cluster.failures = { refuse: ["n4", "n5"] };
    for (const node of cluster.nodes) cluster.views.set(node, { role: "voter", leader: false });
    const quorumsIn = () => [["n3", "n4", "n5"]];
    const { history } = await requirement({ cluster, liveness: { quorumsIn } });
    expect(harnessNotes(history).map(({ note }) => note)).toEqual(["liveness-not-owed"]);
  });
});

test("a refused operation is retried until the time runs out", async () => {
  let refusals = 0;
  const { history } = await requirement({
    answer: ({ f }) => (f === "write" && refusals++ < 9 ? { type: "fail" } : { type: "ok" }),
  });
  expect(refusals).toBeGreaterThan(9);
  expect(noteOf(history, "stall")).toBe(undefined);
});

test("clients without progress are a stall, reported with their pending operations and the node states", async () => {
  const cluster = new FakeCluster(3);
  const voters = ["n1", "n2"];
  cluster.elect("n1", 4);
  cluster.views.set("n2", { role: "candidate", leader: false, term: 9 });
  const { history } = await requirement({
    cluster,
    liveness: { voters },
    answer: ({ f }, node) => ({ type: f === "write" && node === "n2" ? "info" : "ok" }),
  });
  expect(noteOf(history, "stall")?.waitingFor).toBe(
    "the core n1 n2 is led by n1: n1 leader (term 4), n2 candidate (term 9); " +
      "the client on n2 is waiting for 'write' of key 0 (1)",
  );
});

test("a stall without a leader reports that, along with the state of unresponsive nodes", async () => {
  const cluster = new FakeCluster(1);
  const { history } = await requirement({ cluster, answer: () => ({ type: "fail" }) });
  expect(noteOf(history, "stall")?.waitingFor).toBe(
    "the core n1 has no leader: n1 is running; the client on n1 is waiting for 'write' of key 0 (0)",
  );
});

test("operations completed before the phase do not count", async () => {
  let isBefore = true;
  const { history } = await requirement({
    before: clients(
      limit(
        50,
        emitEach(() => ({ f: "write", key: 0, value: 1 })),
      ),
    ),
    onBegin: () => {
      isBefore = false;
    },
    answer: () => ({ type: isBefore ? "ok" : "fail" }),
  });
  expect(noteOf(history, "stall")?.waitingFor).toContain("is waiting for 'write' of key 0");
});

test("a phase that was ended by something else reports no stall", async () => {
  const { history } = await requirement({ answer: () => ({ type: "fail" }), isWhole: false });
  expect(harnessNotes(history).map(({ note }) => note)).toEqual(["liveness"]);
});

describe("when no core node is in every node's configuration", () => {
  const others: Readonly<Record<string, readonly string[]>> = {
    n1: ["n2", "n3"],
    n2: ["n1", "n3"],
    n3: ["n1", "n2"],
  };

  /**
   * Three nodes whose configurations each contain only the other two, until `agrees` is true and all have all three.
   */
  function settling(agrees: () => boolean) {
    const cluster = new FakeCluster(3);
    for (const node of cluster.nodes)
      cluster.views.set(node, { role: "follower", leader: false, term: 1, node });
    const quorumsIn: LivenessOptions["quorumsIn"] = ({ node }) => [
      agrees() ? cluster.nodes : (others[String(node)] ?? []),
    ];
    return { cluster, liveness: { quorumsIn } };
  }

  test("all clients try first, and the nodes that are members afterward must make progress", async () => {
    let tries = 0;
    const { history } = await requirement({
      ...settling(() => tries > 20),
      answer: () => ({ type: tries++ > 20 ? "ok" : "fail" }),
    });
    const served = history.operations.filter(({ completion }) => completion?.type === "ok");
    expect(new Set(served.map(({ invoke }) => invoke.process))).toEqual(new Set([0, 1, 2]));
    expect(tries).toBeGreaterThan(20);
    expect(noteOf(history, "stall")).toBe(undefined);
  });

  test("a node that ends up as a member and makes no progress is a stall", async () => {
    let tries = 0;
    const { history } = await requirement({
      ...settling(() => tries > 20),
      answer: () => {
        tries++;
        return { type: "fail" };
      },
    });
    expect(noteOf(history, "stall")?.waitingFor).toContain(
      "the client on n1 is waiting for 'write'",
    );
  });

  test("no progress is required if the nodes never agree", async () => {
    const { history } = await requirement({
      ...settling(() => false),
      answer: () => ({ type: "fail" }),
    });
    expect(history.operations.length).toBeGreaterThan(0);
    expect(noteOf(history, "stall")).toBe(undefined);
  });
});
