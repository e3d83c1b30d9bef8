import { expect, test } from "vitest";
import { parseHuntFlags } from "../../cli/hunt/hunt-flags.ts";
import { faultRecords } from "../../core/faults/faults.ts";
import type { History } from "../../core/history/history.ts";
import { harnessNotes } from "../../core/history/notes.ts";
import { huntPlans } from "../../hunt/independent-seeds/hunt-plan.ts";
import { scheduleOf } from "../../hunt/replay/schedule-of.ts";
import { simulateBuiltIn } from "../testing/built-in.ts";

function plansOf(nemesis: string, unboundedDamage: boolean) {
  const flags = parseHuntFlags({
    system: "raft-kv",
    nemesis,
    unboundedDamage,
    json: false,
    shrink: false,
    seed: 1,
    seeds: 50,
    jobs: 1,
    timeLimit: undefined,
    keepGoing: false,
    everyBug: false,
    everyConfiguration: false,
  });
  return huntPlans(flags, new Date(0));
}

/** The corrupted nodes, and the descriptions of the heal steps. */
function corruptionIn(history: History) {
  const records = faultRecords(history).filter(({ record }) => record.fault === "corruption");
  const starts = records.filter(({ record }) => record.outcome === "installed");
  return {
    damaged: new Set(starts.flatMap(({ record }) => record.nodes)),
    cures: records.flatMap(({ record }) => (record.phase === "stop" ? [record.description] : [])),
  };
}

/** A seed at which a node that lost committed entries can become leader. */
const BROKEN_SEED = 16;

const SEEDS = process.env.FAULTLINE_NIGHTLY ? 60 : 20;

test("raft-kv survives bounded corruption, and stays available with the remaining nodes", async () => {
  const planFor = plansOf("corruption,kill,partition", false);
  const sum = { damaged: 0, refused: 0, demanded: 0, runs: 0 };
  for (let seed = 1; seed <= SEEDS; seed++) {
    const { history, verdict } = await simulateBuiltIn(planFor(seed));
    expect(verdict.valid, `seed ${seed}: ${verdict.reason}`).toBe(true);
    const { damaged, cures } = corruptionIn(history);
    if (damaged.size === 0) continue;
    sum.runs++;
    sum.damaged += damaged.size;
    if (cures.some((each) => /damaged data|corrupt\w* data/.test(each))) sum.refused++;
    for (const { note } of harnessNotes(history)) if (note === "liveness") sum.demanded++;
  }
  expect(sum.runs).toBeGreaterThan(SEEDS / 3);
  expect(sum.damaged).toBeGreaterThan(sum.runs);
  // Without membership changes, a majority always remains.
  expect(sum.demanded).toBe(sum.runs);
  expect(sum.refused).toBeGreaterThan(SEEDS / 6);
});

test("it also stays safe during membership changes, although no majority may remain", {
  tags: ["nightly"],
}, async () => {
  const planFor = plansOf("corruption,membership,partition", false);
  for (let seed = 1; seed <= 40; seed++) {
    const { verdict } = await simulateBuiltIn(planFor(seed));
    expect(verdict.valid, `seed ${seed}: ${verdict.reason}`).toBe(true);
  }
});

test("unbounded corruption can break Raft, and the run's schedule reproduces the violation", async () => {
  const plan = plansOf("corruption,kill,partition", true)(BROKEN_SEED);
  expect(plan).toMatchObject({ unboundedDamage: true, faultsBeyondClaim: ["corruption"] });
  const { fingerprint, history } = await simulateBuiltIn(plan);
  expect(fingerprint).toBe("invariants/unsafe-election");
  const schedule = scheduleOf(history, plan);
  expect((await simulateBuiltIn({ ...plan, schedule })).fingerprint).toBe(fingerprint);
});
