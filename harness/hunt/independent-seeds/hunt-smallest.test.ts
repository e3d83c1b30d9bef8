import { expect, test } from "vitest";
import { parseHuntFlags } from "../../cli/hunt/hunt-flags.ts";
import type { HuntFlags } from "../hunt-request.ts";
import { Tally } from "../tally.ts";
import type { SavedViolation } from "./hunt-report.ts";
import { huntForSmallest } from "./hunt-smallest.ts";
import type { HuntOutcome } from "./search-seeds.ts";

const FLAGS: HuntFlags = parseHuntFlags({
  system: "raft-kv",
  bug: [],
  set: [],
  nemesis: "all",
  checkerTimeout: 20,
  out: "results",
  json: false,
  timeLimit: 60,
  everyBug: false,
  everyConfiguration: false,
  keepGoing: false,
  shrink: true,
});

/** A fake hunt. Each search takes 100 seeds and 10 s, and shrinks to the given counts (null: not shrunk). */
async function huntEndingWith(
  faultCounts: readonly (number | null)[],
  flags = FLAGS,
  operationCounts: readonly number[] = [],
) {
  const asked: HuntFlags[] = [];
  const hunted = await huntForSmallest(flags, async (each) => {
    const faults = faultCounts[asked.length] ?? null;
    const operations = operationCounts[asked.length] ?? 1;
    asked.push(each);
    return searchedWith(faults, operations);
  });
  const [found] = hunted.catches;
  const left = found?.shrunk?.kind === "shrunk" ? found.shrunk.shrunk.faults : null;
  return { left, asked };
}

function searchedWith(faults: number | null, operations: number): HuntOutcome {
  const tally = new Tally();
  tally.seeds = 100;
  const shrunk =
    faults === null
      ? { kind: "failed", why: "" }
      : { kind: "shrunk", shrunk: { faults, operations }, run: { plan: { faults: ["kill"] } } };
  const result = { tally, finds: [], elapsedMs: 10_000 };
  const plan = { faults: ["kill", "packet"] };
  const found = { shrunk, run: { plan } } as unknown as SavedViolation;
  return { result, catches: [found], isInterrupted: false };
}

test("a small violation ends the hunt", async () => {
  expect(await huntEndingWith([5])).toMatchObject({ left: 5, asked: [FLAGS] });
});

test("a large violation triggers more searches with the remaining seeds and time, and the smallest wins", async () => {
  const { left, asked } = await huntEndingWith([null, 8, 3]);
  expect(left).toBe(3);
  expect(asked.map(({ firstSeed, timeLimitMs }) => [firstSeed, timeLimitMs])).toEqual([
    [1, 60_000],
    [101, 50_000],
    [201, 40_000],
  ]);
});

test("later searches use short runs and the fault types that remained", async () => {
  const { asked } = await huntEndingWith([null, 8, 3]);
  expect(asked.map(({ run, runTimeMs }) => [run.faults, runTimeMs])).toEqual([
    ["all", null],
    ["kill,packet", 2_500],
    ["kill", 2_500],
  ]);
  const brief = await huntEndingWith([8, 3], { ...FLAGS, runTimeMs: 1_000 });
  expect(brief.asked[1]?.runTimeMs).toBe(1_000);
});

test("a run with few faults but hundreds of operations is not small", async () => {
  const { left, asked } = await huntEndingWith([2, 4], FLAGS, [323, 8]);
  expect([left, asked.length]).toEqual([4, 2]);
});

test("a later run that is larger or does not shrink is discarded", async () => {
  expect((await huntEndingWith([6, 9, null, 7])).left).toBe(6);
});

test("a hunt stops after four searches, or at its time or seed limit", async () => {
  expect((await huntEndingWith([9, 8, 7, 6, 5])).left).toBe(6);
  const short = await huntEndingWith([9, 1], { ...FLAGS, timeLimitMs: 10_000 });
  expect(short).toMatchObject({ left: 9, asked: { length: 1 } });
  const few = await huntEndingWith([9, 1], { ...FLAGS, timeLimitMs: null, seedCount: 100 });
  expect(few).toMatchObject({ left: 9, asked: { length: 1 } });
});

test("with --keep-going or --no-shrink there is only one search", async () => {
  expect((await huntEndingWith([9, 1], { ...FLAGS, keepGoing: true })).asked).toHaveLength(1);
  expect((await huntEndingWith([null, 1], { ...FLAGS, shrink: false })).asked).toHaveLength(1);
});
