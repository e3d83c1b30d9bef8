import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { SYSTEMS } from "../../../systems-under-test/registry.ts";
import { History } from "../../core/history/history.ts";
import { withGroups } from "../../core/plans/client-groups.ts";
import { analyze } from "../../run/analyze.ts";
import { ALL_CAPABILITIES, planOf } from "../../run/plan/plan.ts";
import { runFlagsOf } from "../../run/plan/run-request.ts";
import { caseFor } from "../subject.ts";
import { Tally } from "../tally.ts";
import { failuresOf } from "./findings/failures.ts";
import { observe } from "./observe.ts";
import { neverInjected, notTestedOf, verdictOf } from "./outcome.ts";
import { summaryOf } from "./summary.ts";

const system = SYSTEMS.find((it) => it.name === "raft-kv");
const flags = runFlagsOf({
  on: "local",
  faults: "partition,power-loss",
  audit: true,
  timeLimit: 20,
});
const GROUP = { concurrency: 1, rate: 1, keyCount: 1, firstKey: 0, fromMs: 0, untilMs: 20_000 };
const PLAN = withGroups(planOf(flags, 1, new Date(0), ALL_CAPABILITIES, system), [
  { ...GROUP, workload: "register" },
  { ...GROUP, workload: "write-once", isAudited: true },
]);
const failedStart = (why) =>
  `n2 did not start: it exited with status 1.\nIts last lines:\n    ${why}`;

/** A run with a partition, a power loss and an audit, in which these things go wrong. */
function historyWith(symptoms) {
  const has = (symptom) => symptoms.includes(symptom);
  const [ops, acknowledged] = [[], []];
  let [seconds, stored] = [0, null];
  const line = (it) => ops.push({ index: ops.length, time: seconds * 1e9 + ops.length, ...it }) - 1;
  const note = (value, f = value.note) => line({ process: "nemesis", type: "info", f, value });
  const call = (process, f, key, value, isOk = true) => {
    line({ process, type: "invoke", f, key, value: f === "read" ? null : value });
    return line({
      process,
      f,
      key,
      value,
      ...(isOk ? { type: "ok" } : { type: "fail", error: "unavailable" }),
    });
  };
  const round = ({ isWritable = true, isGarbled = false } = {}) => {
    seconds += 4;
    call(0, "write", 0, seconds, isWritable);
    if (isWritable) stored = seconds;
    call(0, "cas", 0, [stored, stored], !has("no cas"));
    call(0, "read", 0, isGarbled ? -1 : stored);
    acknowledged.push(call(1, "write", `once-${seconds}`, seconds));
  };
  const step = (fault, phase, error, evidence = { n2: { state: "seen" } }) => {
    const outcome = error ? "failed" : phase === "start" ? "installed" : "healed";
    const facts = {
      fault,
      phase,
      outcome,
      target: "one",
      nodes: error ? [] : ["n2"],
      description: "n2",
    };
    note(null, `${phase}-${fault}`);
    note({ ...facts, evidence: error ? { n2: { error } } : evidence }, `${phase}-${fault}`);
  };
  round({ isGarbled: has("early garbage") });
  step("partition", "start");
  round();
  step("partition", "stop", has("failed undo") && "iptables is busy", {
    droppedTraffic: has("silent partition") ? 0 : 9,
  });
  step("power-loss", "start", has("failed injection") && "the disk is busy");
  round();
  step("power-loss", "stop", has("no restart") && failedStart("panic: segment 17 is torn"));
  if (has("second attempt")) step("power-loss", "stop");
  if (has("down after a disk error")) {
    const facts = { fault: "disk-error", phase: "stop", outcome: "failed", target: "one" };
    const evidence = { n2: { restart: { error: failedStart("the lock file exists") } } };
    note({ ...facts, nodes: [], description: "n2", evidence }, "stop-disk-error");
  }
  for (let n = 0; n < 5; n++)
    round({ isWritable: !has("read-only"), isGarbled: has("late garbage") });
  if (has("exit"))
    note({
      note: "incident",
      kind: "exited",
      node: "n3",
      message: "n3 exited\n    FATAL no memory",
    });
  if (has("problem")) note({ note: "problem", message: "the cluster did not stop" });
  const sdk = { isAboutIo: false, isLate: false, isProgram: false };
  for (const name of symptoms.filter((it) => it.includes("holds")))
    note({ note: "invariant", name, message: name, node: "n1", sdk });
  note({ note: "final-phase" });
  const range = (state, from, to) => ({
    state,
    first: acknowledged.at(from),
    last: acknowledged.at(to),
  });
  const audit = (node, ...ranges) => note({ note: "audit", node, ranges });
  audit("n1", range("present", 0, -1));
  if (has("down in the audit"))
    note({
      note: "audit",
      node: "n2",
      ranges: [],
      error: failedStart("the lock file exists"),
      isDown: true,
    });
  else audit("n2", range(has("hole") ? "hole" : "present", 0, 1), range("present", 2, -1));
  audit("n3", range(has("empty replica") ? "behind" : "present", 0, -1));
  note({ note: "audit-end" });
  note({ note: "finished", messages: null });
  return new History(ops);
}

function runWith(symptoms, more = {}) {
  // Only the nodes of a server or a service can have SDK assertions.
  const subject = { system: SYSTEMS.find((it) => it.name === "etcd") };
  return analyze(
    historyWith(symptoms),
    caseFor({ ...PLAN, system: "etcd", settings: {}, ...more }, subject),
  );
}

function huntOf(verdicts, { load = null, ...more } = {}) {
  const tally = new Tally();
  const runs = verdicts.map((it, seed) => ({
    summary: summaryOf(it, 2, load),
    planned: { plan: { seed } },
  }));
  for (const [seed, { summary }] of runs.entries()) tally.add(seed, summary);
  const usual = { ...PLAN, ...more };
  const outcome = {
    tally,
    runs,
    usual,
    skipped: [],
    finds: [],
    search: { faults: new Set(usual.faults) },
  };
  return { ...verdictOf(outcome), notTested: notTestedOf(outcome) };
}

const GAPS = ["no cas", "silent partition"];
const NAMED_DOUBTS = {
  "read-only": "availability/no-recovery: write not served",
  "no restart": "nodes/no-restart: panic: segment * is torn",
  exit: "nodes/exit: FATAL no memory",
  "empty replica": "audit/stuck-replica",
};
const DOUBTS = [...Object.keys(NAMED_DOUBTS), "failed undo", "failed injection"];
const VIOLATIONS = ["early garbage", "late garbage", "hole", "rule 1 holds"];

test("a hunt of one run has the verdict of that run alone", async () => {
  const seen = new Set();
  const symptoms = fc.subarray([...GAPS, ...DOUBTS, ...VIOLATIONS], { maxLength: 3 });
  const known = fc.subarray([
    ...Object.values(NAMED_DOUBTS),
    "linearizable",
    "replica-hole",
    "rule 1 holds",
  ]);
  await fc.assert(
    fc.asyncProperty(
      symptoms,
      known,
      fc.boolean(),
      fc.option(fc.constant(9)),
      async (chosen, knownFailures, areNamed, load) => {
        const plan = { knownFailures, ...(!areNamed && { optionalFaults: PLAN.faults }) };
        const { valid } = await runWith(chosen, plan);
        const inHunt = await runWith(chosen, { ...plan, isOneOfMany: true });
        expect(huntOf([inHunt], { ...plan, load }).valid).toBe(valid);
        seen.add(valid);
      },
    ),
  );
  expect(seen.size).toBe(3);
});

test("a node that did not start is the reason, and not the final values that it leaves unknown", async () => {
  const groups = PLAN.groups.map((it) => ({ ...it, models: ["convergence"] }));
  expect((await runWith(["no restart"], { groups })).reason).toContain("n2 did not start");
});

describe("a hunt", () => {
  const healthy = async () => new Array(19).fill(await runWith([]));

  test.each(GAPS)("is UNKNOWN with the gap '%s' until another run closes it", async (gap) => {
    const open = await runWith([gap]);
    expect(open).toMatchObject({ violations: [], doubts: [], gaps: [{}] });
    expect(huntOf([open, open]).valid).toBe("unknown");
    const other = await runWith(GAPS.filter((it) => it !== gap));
    expect(huntOf([open, other])).toMatchObject({ valid: true, notTested: [] });
  });

  test.each([...DOUBTS, "problem"])(
    "does not excuse '%s' by other runs, or by lack of CPU",
    async (doubt) => {
      expect(huntOf([...(await healthy()), await runWith([doubt])], { load: 9 }).valid).toBe(
        "unknown",
      );
    },
  );

  test("excuses an undecided checker only by measured load, and in a tenth of the runs", async () => {
    const others = await healthy();
    const checkers = { linearizable: { valid: "unknown", reason: "timed out" } };
    const slow = { ...others[0], valid: "unknown", checkers, doubts: [{ reason: "timed out" }] };
    expect(huntOf([...others, slow], { load: 9 }).valid).toBe(true);
    expect(huntOf([...others, slow]).valid).toBe("unknown");
    expect(huntOf([...others, slow, slow, slow], { load: 9 }).valid).toBe("unknown");
  });

  test("excuses one overloaded run among the few runs of a short hunt", async () => {
    const good = await runWith([]);
    const checkers = { linearizable: { valid: "unknown", reason: "timed out" } };
    const slow = { ...good, valid: "unknown", checkers, doubts: [{ reason: "timed out" }] };
    const validOf = (...runs) => huntOf(runs, { load: 9 }).valid;
    expect(validOf(good, good, slow)).toBe(true);
    expect(validOf(good, slow)).toBe("unknown");
    expect(validOf(good, good, good, slow, slow)).toBe("unknown");
  });

  test("counts a verified fault after which the system never served again", async () => {
    const lines = historyWith([]).nemesisOps.filter(({ f }) => f.endsWith("-partition"));
    const write = (index, time, type) => [
      { index, time, process: 0, type: "invoke", f: "write", key: 0, value: index },
      { index: index + 1, time: time + 1, process: 0, type, f: "write", key: 0, value: index },
    ];
    const during = write(lines[1].index + 1, lines[1].time + 1e9, "fail");
    const history = new History(
      [...write(0, 0, "ok"), ...lines, ...during].sort((a, b) => a.index - b.index),
    );
    const observation = observe(history, null, PLAN);
    expect(observation.faults).toMatchObject([{ fault: "partition" }]);
    const outcome = { runs: [{ observation }], search: { faults: new Set(PLAN.faults) } };
    expect(neverInjected(outcome)).toEqual(["power-loss"]);
    expect(observe(historyWith(["silent partition"]), null, PLAN).faults).toMatchObject([
      { fault: "power-loss" },
    ]);
  });

  test("needs a fault that no run tried only if the user named it", async () => {
    const faults = [...PLAN.faults, "clock"];
    expect(huntOf(await healthy(), { faults }).valid).toBe("unknown");
    expect(huntOf(await healthy(), { faults, optionalFaults: faults }).valid).toBe(true);
  });

  test("lists what its runs did not test", async () => {
    const run = await runWith([], { audit: { ...PLAN.audit, restarts: false } });
    expect(huntOf([run, run])).toMatchObject({
      valid: true,
      notTested: [{ kind: "audit", runs: 2 }],
    });
  });
});

describe("a known failure", () => {
  test.each(Object.entries(NAMED_DOUBTS))("can be the doubt '%s'", async (symptom, name) => {
    expect((await runWith([symptom])).doubts).toMatchObject([{ name }]);
    expect(await runWith([symptom], { knownFailures: [name] })).toMatchObject({
      valid: true,
      knownFailures: [name],
    });
  });

  test.each([...GAPS, ...DOUBTS])("does not excuse '%s'", async (symptom) => {
    const knownFailures = ["audit/replica-hole", "rule 1 holds"];
    const run = await runWith(["hole", "rule 1 holds", symptom], { knownFailures });
    expect(huntOf([run, ...(GAPS.includes(symptom) ? [] : [await runWith([])])]).valid).toBe(
      "unknown",
    );
  });

  test("covers the outage that follows from it, but an outage does not cover its cause", async () => {
    const namesLeft = async (...knownFailures) =>
      (await runWith(["down in the audit", "read-only"], { knownFailures })).doubts.map(
        (it) => it.name,
      );
    expect(await namesLeft()).toHaveLength(2);
    expect(await namesLeft("nodes/exit: the lock file exists, needs a disk fault")).toEqual([]);
    expect(await namesLeft("nodes/exit: the lock file exists, needs merge")).toHaveLength(2);
    expect(await namesLeft("availability/no-recovery")).toEqual([
      "nodes/no-restart: the lock file exists",
    ]);
  });

  test("that ends a run leaves its audit to other runs", async () => {
    const knownFailures = [NAMED_DOUBTS["no restart"]];
    const run = await runWith(["no restart"], { knownFailures });
    const cut = (reason) => ({ ...run, valid: "unknown", doubts: [{ reason }] });
    const [unaudited, whole] = [cut("The replicas were not all audited."), await runWith([])];
    expect(huntOf([unaudited, whole]).valid).toBe(true);
    expect(huntOf([unaudited]).reason).toContain("a known failure ended every run");
    expect(huntOf([cut("Undecided: timed out"), whole]).valid).toBe("unknown");
  });

  const MESSAGES = [
    "rule 1 holds",
    "rule 2 holds",
    "rule 1 holds again",
    "rule * holds",
    "[a] holds [b]",
  ];
  test.each(MESSAGES)("accepts only the assertion '%s' by its name", async (message) => {
    const { violations } = await runWith(MESSAGES, { knownFailures: [`invariants/${message}`] });
    expect(violations).toEqual(
      MESSAGES.filter((it) => it !== message).map((it) => `invariants/${it}`),
    );
  });

  test("still matches under the name of an earlier release, with a warning if it accepts several", async () => {
    const long = `it holds ${"x".repeat(200)}`;
    const knownFailures = ["invariants/rule * holds", `invariants/${long.slice(0, 120)}`];
    const { reason, valid } = await runWith(["rule 1 holds", "rule 2 holds", long], {
      knownFailures,
    });
    expect(valid).toBe(true);
    expect(reason.match(/'[^']*' accepts \d/g)).toEqual(["'invariants/rule * holds' accepts 2"]);
  });
});

describe("Faultline's own failure", () => {
  test("comes first, with its error, and the system is not blamed for what follows", async () => {
    const symptoms = ["failed injection", "no restart", "exit", "late garbage", "hole"];
    const { doubts, reason, valid } = await runWith(symptoms);
    expect(valid).toBe("unknown");
    expect(reason).toMatch(/^Faultline could not inject .*the disk is busy/);
    expect(doubts.filter((it) => it.name)).toEqual([]);
  });

  test("cannot be a known failure", async () => {
    expect((await runWith(["failed undo"], { knownFailures: ["*"] })).valid).toBe("unknown");
  });

  test.each([
    ["failed injection", "early garbage"],
    ["failed undo", "late garbage"],
  ])("'%s' does not hide '%s', which it cannot cause", async (...symptoms) => {
    expect(await runWith(symptoms)).toMatchObject({
      valid: false,
      reason: expect.stringMatching(/^Faultline could not/),
    });
  });
});

describe("a node that does not start again", () => {
  test.each(["no restart", "down after a disk error", "down in the audit"])(
    "is named with its log: %s",
    async (symptom) => {
      const nodeLogs = ["n1", "n2"].map((node) => ({
        node,
        name: "stderr.log",
        tail: `the log of ${node}`,
      }));
      const verdict = await runWith([symptom]);
      const failures = failuresOf({
        plan: PLAN,
        history: historyWith([symptom]),
        verdict,
        nodeLogs,
      });
      expect(failures).toMatchObject([{ fingerprint: "nodes/no-restart", isViolation: false }]);
      expect(failures[0].storyLines.join()).toContain(
        symptom === "no restart" ? "segment 17 is torn" : "the log of n2",
      );
    },
  );

  test("is no failure if it starts at the second attempt", async () => {
    expect((await runWith(["no restart", "second attempt"])).valid).toBe(true);
  });
});
