import { describe, expect, test } from "vitest";
import { parseRunFlags } from "../cli/run-flags.ts";
import { needsBackOff } from "../client/outcomes.ts";
import { harnessNotes } from "../core/history/notes.ts";
import { NS_PER_MS } from "../core/ids.ts";
import type { Plan } from "../core/plans/plan.ts";
import { RUN_DEFAULTS } from "../run/plan/run-defaults.ts";
import { builtInPlan, simulateBuiltIn } from "../run/testing/built-in.ts";
import { SIM_CAPABILITIES } from "../simulator/cluster/sim-node-faults.ts";
import type { SimObserver } from "../simulator/programs/observer.ts";

/** Three seconds of raft-kv, followed by a liveness check of a majority. */
function planWith(flags: object, more: Partial<Plan> = {}): Plan {
  const given = { system: "raft-kv", on: "sim", timeLimit: 3, faultInterval: 1, json: false };
  const parsed = parseRunFlags({ ...RUN_DEFAULTS, ...given, ...flags });
  const plan = builtInPlan(parsed, parsed.seed ?? 7, new Date(0), SIM_CAPABILITIES);
  return { ...plan, livenessMs: 10_000, isOneOfMany: true, ...more };
}

test("tutorial: a plan gives a checked history, and the same one every time", async () => {
  const first = await simulateBuiltIn(planWith({}));
  expect(first).toMatchObject({ fingerprint: null, breach: null, trace: null });
  expect(first.verdict).toMatchObject({ valid: true, hash: first.hash, problems: [] });
  expect(first.marks.get("leader")).toBeGreaterThan(0);
  const second = await simulateBuiltIn(planWith({}));
  expect(second.hash).toBe(first.hash);
  expect(second.history.ops).toEqual(first.history.ops);
  expect((await simulateBuiltIn(planWith({ seed: 8 }))).hash).not.toBe(first.hash);
});

test("a client backs off after a rejected request", async () => {
  const plan = planWith({ nemesis: "kill", seed: 3 });
  const { history } = await simulateBuiltIn(plan);
  const backoffUntil = new Map<number, number>();
  let refusals = 0;
  for (const { invoke, completion } of history.operations) {
    const client = Number(invoke.process) % plan.concurrency;
    // The final operations of a run do not back off.
    if (invoke.time > (plan.timeLimitMs - 100) * NS_PER_MS) break;
    expect(invoke.time).toBeGreaterThanOrEqual(backoffUntil.get(client) ?? 0);
    if (completion === null || !needsBackOff(completion)) continue;
    backoffUntil.set(client, completion.time + 100 * NS_PER_MS);
    refusals++;
  }
  expect(refusals).toBeGreaterThan(10);
});

test("tracing does not change the run", async () => {
  const traced = await simulateBuiltIn(planWith({}), { trace: true });
  expect(traced.hash).toBe((await simulateBuiltIn(planWith({}))).hash);
  expect(traced.trace?.events.length).toBeGreaterThan(1_000);
});

test("an observer sees every event in the trace", async () => {
  const seen = { sent: 0, lost: 0, synced: 0 };
  const handled = new Set<string>();
  const look = (): SimObserver => ({
    onSent: () => seen.sent++,
    onLost: () => seen.lost++,
    onSynced: () => seen.synced++,
    onHandled: ({ id }) => handled.add(id),
  });
  const { trace } = await simulateBuiltIn(planWith({ loss: 5 }), { look, trace: true });
  const count = (kind: string) => trace?.events.filter((event) => event.kind === kind).length;
  expect(trace?.droppedCount).toBe(0);
  expect(seen).toEqual({ sent: count("sent"), lost: count("lost"), synced: count("synced") });
  expect(seen.lost).toBeGreaterThan(0);
  expect([...handled].sort()).toEqual(trace?.nodes);
});

test("a violated invariant ends the run immediately", async () => {
  const plans = Array.from({ length: 10 }, (_, seed) =>
    planWith({ bug: ["ack-rejected"], seed, loss: 5, nemesis: "partition,kill" }),
  );
  for (const plan of plans) {
    const { breach, fingerprint, history, verdict } = await simulateBuiltIn(plan);
    if (breach === null) continue;
    expect(fingerprint).toBe(`invariants/${breach.name}`);
    expect(verdict.reason).toContain(breach.message);
    expect((await simulateBuiltIn(plan, { onlyInvariants: true })).fingerprint).toBe(fingerprint);
    const notes = harnessNotes(history).map(({ note }) => note);
    expect(notes.slice(notes.indexOf("invariant"))).toEqual(["invariant", "finished"]);
    return;
  }
  expect.fail("no seed broke an invariant");
});

describe("liveness", () => {
  test("a majority is healed and makes progress while the other faults stay active", async () => {
    const { history, verdict } = await simulateBuiltIn(
      planWith({ nemesis: "partition,kill,pause" }),
    );
    const notes = harnessNotes(history);
    expect(notes.map(({ note }) => note)).toEqual(["liveness", "finished"]);
    expect(notes[0]?.note === "liveness" && notes[0].core.length).toBeGreaterThanOrEqual(3);
    expect(verdict.checkers.availability?.valid).toBe(true);
  });

  test("a majority that makes no progress is a stall, reported with each node's status", async () => {
    // No leader can be elected if every message arrives after the election has timed out.
    const latency = { kind: "constant", meanMs: 5_000 } as const;
    const plan = planWith({ nemesis: "none" }, { latency, livenessMs: 2_000 });
    const { fingerprint, verdict } = await simulateBuiltIn(plan);
    expect(fingerprint).toBe("availability/stall");
    expect(verdict.reason).toMatch(/n\d \S+ \(term \d+/);
    expect(verdict.reason).toMatch(/client on n\d .*'read'.* key 0/);
  });
});
