import { expect, test } from "vitest";
import { NEMESIS } from "../../core/ids.ts";
import { ThreadTable } from "../../generator/context.ts";
import { emitEach } from "../../generator/index.ts";
import { paced } from "./pace.ts";
import { Volleys } from "./volleys.ts";

const nemesis = (value) => ({ process: NEMESIS, type: "info", f: "kill", value });
const record = { fault: "kill", phase: "start", target: "one", description: "", evidence: null };
const KILLED = nemesis({ ...record, outcome: "installed", nodes: ["n1"] });
const episode = (at) => nemesis({ episode: { number: at + 1, name: "", planned: [0, at] } });
const burst = { firstKey: 0, operations: 50, rate: 200 };
const episodes = [{ burst }, { burst: { ...burst, firstKey: 1 } }, { burst }, {}];
const PLAN = { noiseSeed: 1, latency: { meanMs: 2 }, phases: [{ episodes }] };

/** @param ops by their millisecond. @returns a function that counts the operations of a period. */
function sent(perVolley, gapMs, ops, volleys = new Volleys(PLAN, { gapMs })) {
  const table = new ThreadTable([0]);
  const reads = emitEach(() => ({ f: "read" }));
  let g = paced({ volleys, firstKey: 0, perVolley, seed: 1 }, reads);
  const times = [];
  for (let ms = 0; ms < 4_000; ms++) {
    if (ops[ms]) volleys.onOp({ ...ops[ms], time: ms * 1e6 });
    const next = g.next(table.context(ms * 1e6));
    if (next.kind === "op") times.push(ms);
    g = next.rest;
  }
  return (from, to) => times.filter((ms) => from <= ms && ms < to).length;
}

test("a volley follows each fault and election, and nothing is sent in between", () => {
  const between = sent(8, 60_000, { 1000: KILLED, 2000: nemesis({ note: "leader" }) });
  for (const ms of [0, 1_000, 2_000]) {
    expect(between(ms, ms + 60)).toBeGreaterThan(1);
    expect(between(ms + 60, ms + 1_000)).toBe(0);
  }
});

test("volleys go on without any event", () => {
  expect(sent(8, 200, {})(3_000, 4_000)).toBeGreaterThan(16);
});

const WRITTEN = { process: 0, type: "ok", f: "write", value: 1 };

test("an outage gets fewer volleys, and one as soon as a write succeeds again", () => {
  const [stalled, serving] = [3_500, 200].map((ms) => sent(8, 100, { 100: KILLED, [ms]: WRITTEN }));
  expect(stalled(1_500, 3_500)).toBeLessThan(serving(1_500, 3_500) / 2);
  expect(stalled(3_500, 3_540)).toBeGreaterThan(sent(8, 100, { 100: KILLED })(3_500, 3_540));
});

test("volleys are smaller while all writes fail, except after an election", () => {
  const volleys = new Volleys(PLAN, { gapMs: 100 });
  const events = [KILLED, null, KILLED, nemesis({ note: "leader" }), KILLED, null, WRITTEN, null];
  const areFull = events.map((op, second) => {
    if (op) volleys.onOp({ ...op, time: second * 1e9 });
    return volleys.at(second * 1e9).share === 1;
  });
  expect(areFull).toEqual([true, false, false, true, true, false, true, true]);
});

test("no volley starts while the replicas are compared", () => {
  const volleys = new Volleys(PLAN, { gapMs: 100 });
  const gate = { isComparing: true };
  volleys.after(gate);
  expect(volleys.at(1e9).startNs).toBeLessThan(0);
  gate.isComparing = false;
  expect(volleys.at(2e9).startNs).toBe(2e9);
});

test.each([true, undefined])(
  "an episode with startsIdle: %s holds the volleys back",
  (startsIdle) => {
    const volleys = new Volleys(
      { ...PLAN, phases: [{ episodes: [{ startsIdle }] }] },
      { gapMs: 100 },
    );
    volleys.after({ heldUntilNs: () => null }).heldUntilNs(1e9);
    volleys.onOp({ ...nemesis({ note: "leader" }), time: 1.1e9 });
    volleys.onOp({ ...KILLED, time: 1.3e9 });
    expect(volleys.at(1.35e9).startNs < 0).toBe(startsIdle === true);
    expect(volleys.at(1.6e9).startNs).toBe(1.6e9);
  },
);

test("a burst belongs to one group, and ends after its operations or with its episode", () => {
  const between = sent(0, 200, {
    100: episode(0),
    1000: episode(1),
    2000: episode(2),
    2050: episode(3),
  });
  const counts = [
    between(0, 100),
    between(100, 1_000),
    between(1_000, 2_000),
    between(2_050, 4_000),
  ];
  expect(counts).toEqual([0, 50, 0, 0]);
  expect(between(2_000, 2_050)).toBeGreaterThan(3);
});

test("an episode waits for the recovery, and most then start during a volley", () => {
  const volleys = new Volleys(PLAN, { gapMs: 1e6 });
  const loaded = Array.from({ length: 40 }).filter((_, at) => {
    const openNs = (at + 1) * 1e9;
    const gate = volleys.after({ heldUntilNs: (ns) => (ns < openNs ? openNs : null) });
    let nowNs = openNs - 1e8;
    for (let next = nowNs; next !== null; next = gate.heldUntilNs(nowNs)) nowNs = next;
    const { startNs, widthNs } = volleys.at(nowNs);
    expect(nowNs).toBeGreaterThan(openNs);
    volleys.onOp({ ...episode(at), time: nowNs });
    return startNs === openNs && nowNs - startNs >= widthNs / 3;
  });
  expect(loaded.length).toBeGreaterThan(24);
  expect(loaded.length).toBeLessThan(40);
});

const withBurst = (own) =>
  new Volleys(
    { ...PLAN, phases: [{ episodes: [{ burst: { ...burst, ...own } }] }] },
    { gapMs: 400 },
  );

test("the first burst waits until a write has succeeded", () => {
  const between = sent(
    0,
    0,
    { 900: WRITTEN },
    new Volleys(PLAN, { gapMs: 400, firstBurst: burst }),
  );
  expect([between(0, 900), between(900, 4_000)]).toEqual([0, 50]);
});

test("a burst for a crash ends with that crash", () => {
  const between = sent(0, 0, { 0: episode(0), 100: KILLED }, withBurst({ endsAtCrash: true }));
  expect([between(0, 100) > 0, between(100, 4_000)]).toEqual([true, 0]);
});

test("the episode after a lag waits for its volleys, which come quickly", () => {
  const volleys = withBurst({ volleysAfter: 10 });
  const gate = volleys.after({ heldUntilNs: () => null });
  volleys.onOp({ ...episode(0), time: 0 });
  let ms = 0;
  while (ms < 9_000 && gate.heldUntilNs(ms * 1e6) !== null) ms++;
  expect(ms).toBeGreaterThan(500);
  expect(ms).toBeLessThan(2_000);
});
