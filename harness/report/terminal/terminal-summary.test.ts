import { stripVTControlCharacters } from "node:util";
import { describe, expect, it } from "vitest";
import type { Op } from "../../core/history/op.ts";
import { CONSISTENCY_MODELS } from "../../core/verdicts/consistency.ts";
import { LADDER_CHECKER, ladderDetails } from "../../core/verdicts/ladder.ts";
import type { RunData } from "../run-data.ts";
import { bigRun, failingRun, interruptedRun, passingRun, unknownRun } from "../testing/fixtures.ts";
import { HOSTILE_TEXTS, hostileRun } from "../testing/hostile.ts";
import { renderTerminalSummary } from "./terminal-summary.ts";

const PLAIN = { color: false, width: 100, reportPath: "results/latest/report.html" };

describe("renderTerminalSummary", () => {
  it("shows a failed run's verdict, counterexample, coverage and reproduce command", () => {
    expect(renderTerminalSummary(failingRun(), PLAIN)).toMatchInlineSnapshot(`
      "✗ INVALID  raft-kv / register on local · seed 42 · 19.8 s · bug stale-read
        reason          Key k9 is not linearizable: 4 operations cannot be ordered.
        line 1810       p10@n2 write k9 70 → ok  (8.902 s – 8.917 s)
        line 2116       p11@n3 write k9 71 → ok  (10.402 s – 10.481 s)
        line 2218       p12@n5 read k9 → 71  (10.911 s – 10.930 s)
        line 2281       p13@n2 read k9 → 70  (11.212 s – 11.215 s)
        explanation     p11's write of 71 to k9 completed at 10.481 s, so later reads must return 71 or a
                        newer value.
                        (more in the report)
                        No operation wrote 70 after 71, so these operations have no valid order.
        fault timing    The last operation started 1.92 s into partition ({n2} | {n1 n3 n4 n5}).
        faults          partition 3, pause 2, kill 2: all verified and healed
        operations      2,004: 1,630 ok, 276 failed, 98 indeterminate (4.9%)
        availability    86.1% ok · longest outage 812 ms · recovery median 212 ms · recovery max 904 ms
        incidents       1, first: n3 bad-output: line 12: not JSON: 'hello'
        report          results/latest/report.html
        reproduce       npx faultline run raft-kv --bug stale-read --seed 42"
    `);
  });

  it("shows a passing run's coverage", () => {
    expect(renderTerminalSummary(passingRun(), PLAIN)).toMatchInlineSnapshot(`
      "✓ VALID  raft-kv / register on local · seed 42 · 19.8 s
        reason          No violation found in 2,000 operations under partition, kill and pause.
        faults          partition 3, pause 2, kill 2: all verified and healed
        operations      2,000: 1,626 ok, 276 failed, 98 indeterminate (4.9%)
        availability    86.1% ok · longest outage 812 ms · recovery median 212 ms · recovery max 904 ms
        report          results/latest/report.html
        reproduce       npx faultline run raft-kv --seed 42"
    `);
  });

  it("notes a violation under a fault that the system does not claim to tolerate", () => {
    const beyond = (data: RunData): RunData => ({
      ...data,
      plan: data.plan && { ...data.plan, faultsBeyondClaim: ["membership"] },
    });
    const line = "raft-kv does not claim to tolerate membership";
    expect(renderTerminalSummary(beyond(failingRun()), PLAIN)).toContain(line);
    expect(renderTerminalSummary(beyond(passingRun()), PLAIN)).not.toContain("does not claim");
  });

  it("says why a run is unknown", () => {
    expect(renderTerminalSummary(unknownRun(), PLAIN)).toMatchInlineSnapshot(`
      "? UNKNOWN  raft-kv / register on local · seed 42 · 19.2 s
        reason          The run is inconclusive. No kill fault was verified.
        Not tested      The fault 'kill' was never verified to be active. See the fault log.
        ? linearizable  Timed out after 60 s on key k2.
        ? nemesis       No kill fault was verified.
        faults          partition 3, pause 2: all verified and healed
                        kill 0 of 2 verified, 0 healed, 2 failed
        operations      400: 313 ok, 64 failed, 23 indeterminate (5.8%)
        availability    86.1% ok · longest outage 812 ms · recovery median 212 ms · recovery max 904 ms
        harness errors  1, first: stopping n2 took longer than 5 s
        report          results/latest/report.html
        reproduce       npx faultline run raft-kv --seed 42"
    `);
  });

  it("does not report a fault as healed if it was never injected", () => {
    const { verdict, ...rest } = passingRun();
    const none = { planned: 0, installed: 0, verified: 0, healed: 0, skipped: 0, failed: 0 };
    const nemesis = { ...verdict.nemesis, corruption: none };
    const summary = renderTerminalSummary({ ...rest, verdict: { ...verdict, nemesis } }, PLAIN);
    expect(summary).toContain("corruption never injected");
    expect(summary).not.toMatch(/corruption 0/);
  });

  it("never says that faults were healed if the system did not recover", () => {
    const { verdict, ...rest } = passingRun();
    const byF = {
      read: { longestOutageMs: 5, recoveryMaxMs: 8 },
      write: { longestOutageMs: 29_000 },
    };
    const details = { didNotRecover: ["write"], byF };
    const checkers = { availability: { valid: "unknown", details } } as const;
    const summary = renderTerminalSummary({ ...rest, verdict: { ...verdict, checkers } }, PLAIN);
    expect(summary).toContain("kill 2: verified, but the system did not recover");
    expect(summary).toContain("outage: read 5 ms, write 29 s");
    expect(summary).toContain("recovery: read 8 ms, write never");
  });

  it("groups nodes by role", () => {
    const data = passingRun();
    const roles = { db: ["n5"], api: ["n1", "n2", "n3", "n4"] };
    expect(renderTerminalSummary({ ...data, plan: { ...data.plan, roles } }, PLAIN)).toContain(
      "db: n5 · api: n1, n2, n3, n4",
    );
  });

  it("summarizes an empty run", () => {
    expect(
      renderTerminalSummary(interruptedRun(), { color: false, width: 80 }),
    ).toMatchInlineSnapshot(`
      "? UNKNOWN  raft-kv / register on local · seed 42 · 0 s · INTERRUPTED
        reason          Interrupted before any operation was recorded.
        faults          none
        operations      0: 0 ok, 0 failed, 0 indeterminate (–)
        availability    – ok
        reproduce       npx faultline run raft-kv --seed 42"
    `);
  });

  it("uses color only on request, with the same text", () => {
    const colored = renderTerminalSummary(failingRun(), { ...PLAIN, color: true });
    expect(colored).toContain("\u001b[31m");
    const trimmed = stripVTControlCharacters(colored).replace(/ +$/gm, "");
    expect(trimmed).toBe(renderTerminalSummary(failingRun(), PLAIN));
  });

  it.each([40, 80, 200])(
    "fits in %i columns and 25 lines, except for paths and commands",
    (width) => {
      for (const data of [
        failingRun(),
        unknownRun(),
        interruptedRun(),
        bigRun(2_000),
        hostileRun("x".repeat(1e6)),
      ]) {
        const lines = renderTerminalSummary(data, { color: false, width }).split("\n");
        expect(lines.length).toBeLessThanOrEqual(25);
        for (const line of lines.slice(0, -1)) expect(line.length).toBeLessThanOrEqual(width);
        expect(lines.at(-1)).toMatch(/^ {2}reproduce/);
      }
    },
  );

  it("stays within 25 lines when every section overflows", () => {
    const { verdict, ...rest } = failingRun();
    const long = "many words ".repeat(50);
    const ops = rest.history.ops.filter(({ process }) => process === 0).map(({ index }) => index);
    const message = `first ${long}\nthen ${long}\nlast ${long}`;
    const finding = { anomaly: "lost", message, ops };
    const counts = { planned: 3, installed: 2, verified: 2, healed: 1, skipped: 1, failed: 0 };
    const many = <T>(value: T) =>
      Object.fromEntries([...Array(9)].map((_, i) => [`name${i}`, value]));
    const summary = renderTerminalSummary(
      {
        ...rest,
        verdict: {
          ...verdict,
          reason: long,
          checkers: {
            ...many({ valid: false as const, reason: `${long}!`, findings: [finding] }),
          },
          nemesis: many(counts),
          problems: [long, long],
          hash: "0".repeat(64),
        },
      },
      { ...PLAIN, width: 60 },
    );
    expect(summary.split("\n").length).toBeLessThanOrEqual(25);
    expect(summary).toContain("5 more fault types in the report");
  });

  it("never truncates the list of models", () => {
    const { verdict, ...rest } = passingRun();
    const rungs = CONSISTENCY_MODELS.map((model) => ({
      model,
      holds: false,
      isClaimed: false,
      reason: "",
      proof: null,
      ops: [],
    }));
    const details = ladderDetails({ rungs, strongest: [] });
    const checkers = { [LADDER_CHECKER]: { valid: true, details } } as const;
    const summary = renderTerminalSummary(
      { ...rest, verdict: { ...verdict, checkers } },
      { ...PLAIN, width: 80 },
    );
    for (const model of CONSISTENCY_MODELS) expect(summary).toContain(model);
    expect(summary).not.toContain("…");
  });

  it("shows both steps of a transaction cycle and names the transactions", () => {
    const { verdict, ...rest } = failingRun();
    const steps = ["T1 comes before T2: it wrote.", "T2 comes before T1: it read. A cycle."];
    const message = `G2-item:\n  T1 = [w 1 2]\nThen:\n  ${steps.join("\n  ")}`;
    const [{ index }] = rest.history.operations.map(({ invoke }) => invoke) as [Op];
    const node = { name: "T1", process: 0, index, completedIndex: null, outcome: "info", ops: [] };
    const edges = [
      { from: "T1", to: "T2", kind: "ww", key: 1, value: 2, reason: "it wrote" },
      { from: "T2", to: "T1", kind: "rw", key: 1, value: 2, reason: "it read" },
    ];
    const proof = { anomaly: "G2-item", nodes: [node], edges, contradiction: "A cycle.", dot: "" };
    const findings = [{ anomaly: "G2-item", message, ops: [index] }];
    const details = { proofs: [proof] };
    const checkers = { "list-append": { valid: false, findings, details } } as const;
    const summary = renderTerminalSummary({ ...rest, verdict: { ...verdict, checkers } }, PLAIN);
    expect(summary).toMatch(new RegExp(`^  T1 line ${index + 1} `, "m"));
    expect(summary).toContain(`explanation     ${steps[0]}\n                  ${steps[1]}\n`);
  });

  it("shows INTERRUPTED even with a long list of planted bugs", () => {
    const { verdict, ...rest } = interruptedRun();
    const bugs = [...Array(20)].map((_, i) => `bug-number-${i}`);
    const summary = renderTerminalSummary({ ...rest, verdict: { ...verdict, bugs } }, PLAIN);
    expect(summary).toContain("INTERRUPTED · bug bug-number-0");
  });

  it.each(HOSTILE_TEXTS)("emits no control characters from hostile input: %j", (text) => {
    const summary = renderTerminalSummary(hostileRun(text), { ...PLAIN, reportPath: text });
    expect(summary.replaceAll("\n", "")).not.toMatch(/[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/u);
    expect(summary.split("\n").length).toBeLessThanOrEqual(25);
  });
});
