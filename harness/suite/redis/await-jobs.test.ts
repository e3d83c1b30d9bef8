import { expect, it } from "vitest";
import { manualClock } from "../../core/testing/manual-clock.ts";
import { passing, violating } from "../testing/scripted.ts";
import { awaitJobs } from "./await-jobs.ts";

const JOB = {
  suite: "small",
  runName: "2026-11-20",
  cell: "raft-kv/register/none/sim/3n",
  args: ["run", "raft-kv"],
  seed: 1,
  attempt: 1,
  limitMs: 100_000,
};
const BUDGET_MS = 600_000;
const OPEN = { is: "open" };

/** Simulates a queue, given as a function of the current second, until the job has a result. */
async function play(
  look,
  { finds = () => [], add = async () => {}, abortAtS = Number.POSITIVE_INFINITY } = {},
) {
  const clock = manualClock();
  const second = () => clock.now() / 1e9;
  const said = [];
  const added = [];
  const removed = [];
  const queue = {
    look: () => look(second()),
    finds: async () => finds(second()),
    add: async () => {
      await add(second());
      added.push(second());
    },
    remove: async () => void removed.push(second()),
  };
  const interrupt = new AbortController();
  const run = awaitJobs({ queue, clock, budgetMs: BUDGET_MS, printStatus: (it) => said.push(it) });
  let result = null;
  const end = run(JOB, interrupt.signal).then((it) => {
    result = it;
  });
  while (result === null && second() < 10_000) {
    await new Promise((resolve) => setImmediate(resolve));
    if (result === null) clock.advance(500);
    if (second() >= abortAtS) interrupt.abort();
  }
  await end;
  return { ...result, second: second(), said, added, removed };
}

it("tutorial: a job is queued once and its result is returned", async () => {
  const result = { is: "done", result: passing(JOB) };
  const played = await play(async (s) => (s === 0 ? null : s < 30 ? OPEN : result));
  expect(played).toMatchObject({ outcome: "passed", added: [0], said: [] });
  expect(played.second).toBeLessThan(32);
});

it("queues the job again if Redis restarts empty", async () => {
  const result = { is: "done", result: passing(JOB) };
  const lost = [0, 20];
  const played = await play(async (s) => (lost.includes(s) ? null : s < 60 ? OPEN : result));
  expect(played).toMatchObject({ outcome: "passed", added: lost });
});

it("waits out a Redis restart and reports it once", async () => {
  const played = await play(async (s) => {
    if (s >= 10 && s < 50) throw new Error("Connection is closed.");
    return s < 60 ? OPEN : { is: "done", result: passing(JOB) };
  });
  expect(played.outcome).toBe("passed");
  expect(played.said).toEqual(["Redis error, jobs are waiting: Connection is closed."]);
});

it("gives up after Redis has not responded for a minute", async () => {
  const played = await play(() => new Promise(() => {}));
  expect(played.outcome).toBe("infrastructure");
  expect(played.reason).toContain("no response within 5 s");
  expect(played.second).toBeLessThan(75);
});

it("stops when the budget runs out, if there is no worker or Redis rejects the job", async () => {
  const alone = await play(async () => OPEN);
  expect(alone).toMatchObject({ outcome: "infrastructure", removed: [700] });
  expect(alone.reason).toContain("budget ran out");
  const refuse = async () => {
    throw new Error("OOM command not allowed when used memory > 'maxmemory'.");
  };
  const full = await play(async () => null, { add: refuse });
  expect(full.reason).toContain("OOM command not allowed");
});

it("removes the job from the queue when interrupted", async () => {
  const played = await play(async () => OPEN, { abortAtS: 7 });
  expect(played.second).toBeLessThan(9);
  expect(played.removed).toHaveLength(1);
});

it("rejects a malformed result", async () => {
  const odd = await play(async () => ({ is: "done", result: { outcome: "fine" } }));
  expect(odd.reason).toContain("result is malformed");
});

it.each([{ is: "done", result: passing(JOB) }, { is: "failed", reason: "stalled" }, OPEN])(
  "a violation that a dead worker had reported counts when the job is $is",
  async (state) => {
    const finds = (s) => (s < 3 ? [violating(JOB, "lost")] : []);
    expect((await play(async (s) => (s < 5 ? OPEN : state), { finds })).outcome).toBe("violation");
  },
);
