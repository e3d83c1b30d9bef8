// Histories without a violation that still prove nothing, and similar ones that are fine.
import { expect, test } from "vitest";
import { parseRunFlags } from "../../cli/run-flags.ts";
import { History } from "../../core/history/history.ts";
import { noteOp } from "../../core/history/notes.ts";
import { analyze } from "../analyze.ts";
import { ALL_CAPABILITIES } from "../plan/plan.ts";
import { RUN_DEFAULTS } from "../plan/run-defaults.ts";
import { builtInCase, builtInPlan } from "../testing/built-in.ts";

const given = { json: false, system: "raft-kv", nemesis: "none", nodeCount: 3 };
const PLAN = builtInPlan(
  parseRunFlags({ ...RUN_DEFAULTS, ...given }),
  1,
  new Date(0),
  ALL_CAPABILITIES,
);
const NOTHING = "availability/no-recovery: nothing is served";
const TINY_RUN = { plan: { driver: "sim", isOneOfMany: true } };

/** Each node gets a write and a read per second. `errorOf` returns a request's error, or false if it succeeds. */
function verdictOf(errorOf, { seconds = 30, plan = {}, pause = [], notes = [] } = {}) {
  const lines = [];
  for (let s = 0; s < seconds; s++) {
    const own = pause.includes(s) ? pauseLines(s === pause[0]) : [];
    for (const [process, node] of PLAN.nodes.entries())
      for (const f of ["write", "read"]) {
        const error = errorOf({ s, node, f });
        const op = { process, f, key: f, value: f === "read" ? null : 3 * s + process };
        own.push(
          { ...op, type: "invoke" },
          { ...op, node, type: "ok", ...(error && { type: "fail", error }) },
        );
      }
    lines.push(...own.map((it, at) => ({ ...it, time: s * 1e9 + at * 1e6 })));
  }
  for (const note of [...notes, { note: "finished", messages: null }])
    lines.push({ ...noteOp(note), time: seconds * 1e9 });
  const history = new History(lines.map((it, index) => ({ ...it, index })));
  return analyze(history, builtInCase({ ...PLAN, ...plan }));
}

function pauseLines(isStart) {
  const [phase, outcome] = isStart ? ["start", "installed"] : ["stop", "healed"];
  const value = {
    fault: "pause",
    phase,
    outcome,
    target: "one",
    nodes: ["n1"],
    description: "n1",
    evidence: {},
  };
  const op = { process: "nemesis", f: `${phase}-pause` };
  return [
    { ...op, type: "invoke", value: null },
    { ...op, type: "info", value },
  ];
}

const hangs = ({ s }) => s > 0 && "timeout";
const mostlyTimesOut = ({ s }) => s % 10 !== 9 && "timeout";
const neverResponds = ({ node }) => node === "n3" && "timeout";

test.each([
  ...["local", "docker", "kubernetes", "sim"].map((driver) => [
    `a hang on ${driver}`,
    hangs,
    { plan: { driver } },
    NOTHING,
  ]),
  ["a hang of ten seconds", hangs, { seconds: 11 }, NOTHING],
  [
    "a hang of a leader whose followers refuse",
    (it) => (it.node === "n1" ? hangs(it) : "unavailable"),
    {},
    NOTHING,
  ],
  ["a hang after a recovery", ({ s }) => s > 6 && "timeout", { pause: [2, 4] }, NOTHING],
  [
    "a hang after bad output",
    hangs,
    { notes: [{ note: "incident", kind: "bad-output", node: "n1", message: "?" }] },
    NOTHING,
  ],
  ["losing the leader for good", ({ s }) => s > 0 && "temporarily-unavailable", {}, NOTHING],
  [
    "a hang of all writes",
    (it) => it.f === "write" && hangs(it),
    {},
    "availability/no-recovery: write not served",
  ],
  [
    "a hang of one node",
    (it) => it.node === "n2" && hangs(it),
    {},
    "availability/stuck: a node does not serve",
  ],
])("%s is a failure of the system", async (_, errorOf, options, name) => {
  expect(await verdictOf(errorOf, options)).toMatchObject({
    valid: "unknown",
    unknownBecause: "system-failed",
    doubts: [{ name }],
  });
});

test.each([
  ["a hang for most of a short run", hangs, { seconds: 5 }, "a system that keeps serving"],
  ["mostly timeouts", mostlyTimesOut, {}, "timely responses"],
  ["mostly timeouts, long before a fault", mostlyTimesOut, { pause: [25, 27] }, "timely responses"],
  [
    "mostly the client's own timeouts",
    (it) => mostlyTimesOut(it) && ["crash", "Deadline exceeded"],
    {},
    "timely responses",
  ],
  ["a node that never responds", neverResponds, {}, "responses of all nodes"],
  ["such a node, and a fault", neverResponds, { pause: [1, 4] }, "responses of all nodes"],
])("a test with %s is too weak", async (_, errorOf, options, subject) => {
  const verdict = await verdictOf(errorOf, options);
  expect(verdict).toMatchObject({ valid: "unknown", unknownBecause: "weak-test", doubts: [] });
  expect(verdict.gaps.map((it) => it.subject)).toContain(subject);
  expect((await verdictOf(() => false)).checkers.availability.covered).toContain(subject);
});

test.each([
  ["works", () => false],
  ["hangs", hangs],
])("after a refusal by the simulator, a system that %s is UNKNOWN", async (_, errorOf) => {
  const notes = [{ note: "incident", kind: "refusal", node: "n1", message: "n1 used UDP." }];
  expect(await verdictOf(errorOf, { plan: { driver: "sim" }, notes })).toMatchObject({
    valid: "unknown",
    unknownBecause: "weak-test",
    reason: expect.stringContaining("UDP"),
  });
});

test.each([
  ...["unavailable", "temporarily-unavailable", "crash", "unreachable"].map((error) => [
    `followers that fail with ${error}`,
    ({ node }) => node !== "n1" && error,
    {},
  ]),
  ["a new leader", ({ node, s }) => node !== (s < 5 ? "n1" : "n2") && "unavailable", {}],
  ["conflicts", ({ f, s }) => f === "write" && s > 0 && "txn-conflict", {}],
  [
    "writes that may be refused by design",
    ({ f, s }) => f === "write" && s > 0 && "temporarily-unavailable",
    {},
  ],
  ["an outage that ends", ({ s }) => s > 5 && s < 16 && "timeout", {}],
  ["a hiccup at the end", ({ s }) => s > 26 && "timeout", {}],
  ["a long fault and a slow recovery", ({ s }) => s > 1 && s < 28 && "timeout", { pause: [2, 9] }],
  ["lost packets", mostlyTimesOut, { plan: { lossPpm: 300_000 } }],
  ["an overload", hangs, { plan: { overload: {} } }],
  [
    "a silent node that is no member",
    neverResponds,
    { plan: { settings: { ...PLAN.settings, "initial-members": 2 } } },
  ],
  ["timeouts in one tiny run of a hunt", mostlyTimesOut, TINY_RUN],
])("no alarm for %s", async (_, errorOf, options) => {
  expect((await verdictOf(errorOf, options)).checkers.availability).toMatchObject({ valid: true });
});
