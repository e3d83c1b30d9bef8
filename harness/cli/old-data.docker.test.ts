import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { countsByIds } from "../compat/episode-names.ts";
import { unpack } from "./fixtures/releases/unpack.ts";

const read = (...path) => readFileSync(join(...path), "utf8");
/** The watch bugs of Debian's etcd show only in some runs, so these tests accept any verdict. */
const VERDICT_CODES = [0, 1, 2];

test("0b58d5d: the plan of a real hunt replays with its phases, workloads and audit", async () => {
  const { cwd, faultline } = unpack("0b58d5d");
  const file = "etcd-hunt/latest/plan.json";
  const { audit, chains, groups, settings } = JSON.parse(read(cwd, file));
  const { exitCode, stderr } = await faultline("replay", file, "--on", "docker");
  expect(VERDICT_CODES, stderr).toContain(exitCode);
  const replayed = (name) => JSON.parse(read(cwd, "results/latest", name));
  expect(replayed("plan.json")).toMatchObject({ audit, groups, settings });
  const aimsOf = ({ steps }) => steps.map(({ fault, target }) => [fault, target]);
  expect(replayed("plan.json").phases.map((it) => it.episodes.flatMap(aimsOf))).toEqual(
    chains.map(aimsOf),
  );
  const { checkers, nemesis } = replayed("verdict.json");
  expect(nemesis.pause.installed).toBe(1);
  expect(Object.keys(checkers)).toEqual(
    expect.arrayContaining(["watch-streams", "list-append", "linearizable", "audit"]),
  );
});

test("0b58d5d: a hunt continues from the store, and keeps the earlier finds", async () => {
  const { cwd, faultline } = unpack("0b58d5d");
  const stored = (name) => read(cwd, "etcd-hunt/hunts/etcd", name);
  const store = () => JSON.parse(stored("store-1ef7e78d.json"));
  const [finds, { behaviors }] = [stored("finds.jsonl"), store()];
  const hunt = "hunt etcd --set reads=linearizable --on docker --out etcd-hunt";
  const short = "-w register --faults none --run-time 2 --seeds 1 --no-shrink";
  const { exitCode, stderr } = await faultline(...`${hunt} ${short}`.split(" "));
  expect(VERDICT_CODES, stderr).toContain(exitCode);
  expect(store()).toMatchObject({ runs: 2, nextSeed: 3 });
  expect(Object.keys(store().behaviors)).toEqual(expect.arrayContaining(Object.keys(behaviors)));
  expect(stored("finds.jsonl").slice(0, finds.length)).toBe(finds);
});

test("e222b9a: the plan of a real hunt replays with its episodes", async () => {
  const { cwd, faultline } = unpack("e222b9a");
  const file = "etcd-hunt/latest/plan.json";
  const { audit, groups, phases, settings } = JSON.parse(read(cwd, file));
  const { exitCode, stderr } = await faultline("replay", file, "--on", "docker");
  expect(VERDICT_CODES, stderr).toContain(exitCode);
  const replayed = (name) => JSON.parse(read(cwd, "results/latest", name));
  expect(replayed("plan.json")).toMatchObject({ audit, groups, phases, settings });
  // The first episode isolates the leader.
  expect(replayed("verdict.json").nemesis.partition.installed).toBeGreaterThan(0);
});

test("e222b9a: a hunt continues from the store, with its counts", async () => {
  const { cwd, faultline } = unpack("e222b9a");
  const store = () => JSON.parse(read(cwd, "etcd-hunt/hunts/etcd/store-5e9c694f.json"));
  const before = store();
  const hunt =
    "hunt etcd --set reads=serializable --faults partition,kill --on docker --out etcd-hunt";
  const short = "-w register --run-time 3 --seeds 1 --no-shrink";
  const { exitCode, stderr } = await faultline(...`${hunt} ${short}`.split(" "));
  expect(VERDICT_CODES, stderr).toContain(exitCode);
  const after = store();
  expect(after).toMatchObject({ runs: 2, nextSeed: 3 });
  // That release counted episodes by their names.
  const counts = { ...before, choices: countsByIds(before.choices) };
  expect(Object.keys(counts.choices)).toHaveLength(Object.keys(before.choices).length);
  // A fault without effect lowers its count of tries.
  for (const part of ["choices", "behaviors"])
    for (const [name, count] of Object.entries(counts[part]))
      expect(after[part][name], name).toBeGreaterThanOrEqual(
        name.startsWith("tried") ? -Infinity : count,
      );
});
