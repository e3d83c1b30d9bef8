import { expect, test } from "vitest";
import { random } from "../../../core/random.ts";
import { CrashTours } from "./crash-tours.ts";
import { NodeCrashes } from "./node-crashes.ts";

const site = (call, file, running) => ({
  ...{ call, file, nodes: ["n1"], crashes: 0 },
  calls: { firstStart: 1, restart: 0, running },
});
const SITES = [
  site("write", "log", 20),
  site("fsync", "log", 20),
  site("unlink", "*.tmp", 0),
  site("rename", "rare", 1),
];
const RUNNING = { withinMs: 3_000 };

/** A running node writes and syncs, and a starting one also unlinks. It never renames again. */
function setUp({ failsToStart = false } = {}) {
  const [hit, crashTours] = [[], new CrashTours(60_000)];
  let [state, nowNs] = ["running", 0];
  const inject = async (_, { points, startsNode }) => {
    nowNs += 1e9;
    if (startsNode && failsToStart)
      return { holds: false, evidence: { error: "n1 did not start" } };
    const calls = startsNode ? /unlink|write|fsync/ : /write|fsync/;
    const point = points.find(({ at }) => calls.test(at));
    state = point ? "down" : "running";
    if (!point) return { holds: false, evidence: null, unsupported: "not reached" };
    hit.push(`${startsNode ? "restart" : "running"} ${point.at} ${point.file}`);
    return { holds: true, evidence: { ...point, call: "call()" } };
  };
  const losePower = async () => {
    state = "down";
    return { holds: true, evidence: { lostWrites: 2, oldestLostMs: 7 } };
  };
  const processes = { state: () => state, losePower };
  const cluster = { isStepped: true, ioSites: () => SITES, nodeFaults: { inject }, processes };
  const crashes = new NodeCrashes({ cluster, crashTours }, { now: () => nowNs });
  return { crashes, crashTours, hit, processes };
}

test("each site gets a crash before and after its call, also in a recovery, and the run is extended until then", async () => {
  const { crashes, crashTours, hit, processes } = setUp();
  for (let seed = 1; seed <= 7; seed++) {
    const { holds } = await crashes.crash("n1", seed, { again: "any" }, RUNNING);
    expect([holds, processes.state()]).toEqual([true, "down"]);
  }
  const both = (phase, ...sites) =>
    sites.flatMap((it) => [`${phase} before-${it}`, `${phase} after-${it}`]);
  const wanted = [
    ...both("running", "write log", "fsync log"),
    ...both("restart", "write log", "fsync log", "unlink *.tmp"),
  ];
  expect(hit).toEqual(expect.arrayContaining(wanted));
  const { extensionMs } = crashTours;
  expect(extensionMs).toBe(12_000);
  await crashes.crash("n1", 8, { again: "any" }, RUNNING);
  expect(crashTours.extensionMs).toBe(extensionMs);
});

test("a record has the points that were reached, so a schedule needs no tour", async () => {
  const { crashes, hit } = setUp();
  const { evidence } = await crashes.crash("n1", 1, { again: "any" }, RUNNING);
  const record = {
    evidence: { n1: evidence },
    effect: { nodes: ["n1"], options: { again: "any" } },
  };
  const { again, againFile, at, file } = crashes.withReachedPoints(record).effect.options;
  expect([`running ${at} ${file}`, `restart ${again} ${againFile}`]).toEqual(hit);
});

test("a node whose recovery misses the second point loses power, and that loss counts", async () => {
  const { crashes, processes } = setUp();
  const { evidence } = await crashes.crash("n1", 1, { again: "after-rename" }, RUNNING);
  expect([processes.state(), evidence.lostWrites, evidence.oldestLostMs]).toEqual(["down", 2, 7]);
});

test("a restart that fails between two crashes is the result of the next heal", async () => {
  const { crashes } = setUp({ failsToStart: true });
  expect((await crashes.crash("n1", 1, { again: "any" }, RUNNING)).holds).toBe(true);
  expect(crashes.takeFailedStart("n1")).toMatchObject({ evidence: { error: "n1 did not start" } });
  expect(crashes.takeFailedStart("n1")).toBeUndefined();
});

test("a sync that follows a rare call has turns of its own, and in a hunt a head start", () => {
  const sites = [{ ...site("fsync", "db", 500), follows: ["truncate"] }];
  const { headStartMs, running } = new CrashTours(0, true);
  const next = (seed, ms) => running.next(sites, random(seed), ms);
  const following = () => next(1).filter((it) => it.follows);
  expect(following()).toHaveLength(2);
  running.record(next(1), following()[0]);
  expect(following()).toEqual([{ at: "after-fsync", file: "db", follows: "truncate", nth: 1 }]);
  const waits = [1, 2, 3, 4, 5, 6].map((seed) => next(seed, headStartMs).at(-1).afterMs);
  expect(new Set(waits)).toEqual(new Set([undefined, headStartMs]));
});
