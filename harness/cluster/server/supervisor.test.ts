import { expect, test } from "vitest";
import { NS_PER_MS } from "../../core/ids.ts";
import { Supervisor } from "./supervisor.ts";

const server = { roles: { db: {}, worker: { dependsOn: ["db"], restartOnExit: true } } };
const settled = () => new Promise(setImmediate);

function supervised() {
  const down = new Set();
  const restarts = [];
  let timers = [];
  let now = 0;
  let report = () => {};
  const clock = {
    now: () => now,
    schedule(_, action) {
      timers.push(action);
      return () => {};
    },
  };
  const cluster = {
    nodes: ["db1", "worker1"],
    onIncident: (listener) => {
      report = listener;
    },
    processes: {
      state: (node) => (down.has(node) ? "down" : "running"),
      kill: async (node) => down.add(node),
      async restart(node) {
        await settled();
        restarts.push(node);
        return { holds: down.delete(node), evidence: {} };
      },
    },
  };
  return {
    supervisor: new Supervisor(cluster, server, clock, () => {}, { driver: "local" }),
    cluster,
    restarts,
    exit(node) {
      down.add(node);
      report({ node, kind: "exited", message: "boom" });
    },
    async wait(ms) {
      now += ms * NS_PER_MS;
      const due = timers;
      timers = [];
      for (const action of due) action();
      await settled();
      await settled();
    },
  };
}

test("nodes that restart together wait for their dependencies", async () => {
  const { restarts, supervisor } = supervised();
  const { processes } = supervisor;
  await Promise.all(["worker1", "db1"].map(processes.kill));
  await Promise.all(["worker1", "db1"].map(processes.restart));
  expect(restarts).toEqual(["db1", "worker1"]);
});

test("only a role with restartOnExit is restarted, and not while a fault holds it down", async () => {
  const { exit, restarts, supervisor, wait } = supervised();
  exit("db1");
  exit("worker1");
  await wait(200);
  expect(restarts).toEqual(["worker1"]);
  exit("worker1");
  await supervisor.processes.kill("worker1");
  await wait(200);
  expect(restarts).toEqual(["worker1"]);
  expect(supervisor.incidents().map(({ node }) => node)).toEqual(["db1"]);
});

/** The worker exits every 200 ms: `before` times, then a fault is healed, `after` times, then the run ends, and `later` times. */
test.each([
  { before: 0, after: 3, later: 0, isLoop: false },
  { before: 20, after: 2, later: 2, isLoop: false },
  { before: 0, after: 3, later: 3, isLoop: true },
  { before: 0, after: 6, later: 0, isLoop: true },
])("$before, $after and $later exits are a crash loop: $isLoop", async (exits) => {
  const { exit, supervisor, wait } = supervised();
  const exitOften = async (count) => {
    for (let done = 0; done < count; done++) {
      exit("worker1");
      await wait(200);
    }
  };
  await exitOften(exits.before);
  supervisor.onHealed();
  await exitOften(exits.after);
  const closing = supervisor.close();
  await exitOften(exits.later);
  await wait(2_000);
  await closing;
  expect(supervisor.incidents()).toHaveLength(Number(exits.isLoop));
});

test("a crash loop that ended earlier in the run is no incident", async () => {
  const { exit, supervisor, wait } = supervised();
  for (const ms of [...Array(9).fill(200), 5_000]) {
    exit("worker1");
    await wait(ms);
  }
  await supervisor.close();
  expect(supervisor.incidents()).toEqual([]);
});

test("an error of the driver during a supervised restart is not an exit of the node", async () => {
  const { cluster, exit, supervisor, wait } = supervised();
  cluster.processes.restart = () => Promise.reject(new Error("cannot mount"));
  exit("worker1");
  await wait(200);
  expect(supervisor.incidents()).toMatchObject([
    { kind: "infrastructure", message: expect.stringContaining("cannot mount") },
  ]);
});
