import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { describe, expect, test } from "vitest";
import { claimsOn } from "../../checkers/file/check-options.ts";
import { CHECKERS } from "../../checkers/registry.ts";
import { CONSISTENCY_MODELS } from "../../core/verdicts/consistency.ts";
import { compiledEntry } from "../../node/compiled-entry.ts";
import { PLAN } from "../../report/testing/run-fixture.ts";

const MAIN = compiledEntry("harness/cli/main.js");

/** Writes a history of register 1, and optionally the plan of its run. */
function historyOf(
  actions: readonly (readonly [process: number, f: string, value: number])[],
  plan?: object,
) {
  const folder = mkdtempSync(join(tmpdir(), "faultline-claims-"));
  const lines = actions.flatMap(([process, f, value], at) => {
    const op = { time: at * 1_000, process, f, key: 1 };
    return [
      { index: 2 * at, ...op, type: "invoke", value: f === "read" ? null : value },
      { index: 2 * at + 1, ...op, type: "ok", value },
    ];
  });
  const path = join(folder, "history.jsonl");
  writeFileSync(path, lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
  if (plan !== undefined) writeFileSync(join(folder, "plan.json"), JSON.stringify(plan));
  return path;
}

/** Sequential but not linearizable: another session reads an overwritten value. */
const STALE = [
  [0, "write", 1],
  [0, "write", 2],
  [1, "read", 1],
] as const;

async function check(...args: readonly string[]) {
  const options = { reject: false, stdin: "ignore" } as const;
  return execa(process.execPath, [MAIN, "check", ...args], options);
}

describe("check --checker ladder", () => {
  test("without claims, reports the satisfied models instead of VALID", async () => {
    const path = historyOf(STALE);
    const { exitCode, stdout } = await check(path, "--checker", "ladder");
    expect(stdout).toMatch(/^MEASURED {2}3 operations, strongest satisfied: sequential\n/);
    expect(stdout).toContain("claimed: nothing (use --claims");
    expect(exitCode).toBe(0);
    const json = await check(path, "--checker", "ladder", "--json");
    expect(JSON.parse(json.stdout)).toMatchObject({ valid: true, claims: null });
  });

  test("--claims selects this checker and the required models", async () => {
    const path = historyOf(STALE);
    const kept = await check(path, "--claims", "sequential,causal");
    expect(kept.stdout).toMatch(/^VALID {2}3 operations\n/);
    expect(kept.stdout).toContain("claimed: sequential, causal (--claims)");
    expect(kept.exitCode).toBe(0);
    const broken = await check(path, "--claims", "linearizable", "--json");
    expect(JSON.parse(broken.stdout)).toMatchObject({ valid: false, claims: ["linearizable"] });
    expect(broken.exitCode).toBe(1);
  });

  test("checks a run's history against its system's claims", async () => {
    const path = historyOf(STALE, PLAN);
    const { exitCode, stdout } = await check(path, "--checker", "ladder");
    expect(stdout).toMatch(/^INVALID/);
    expect(stdout).toContain("claimed: linearizable (plan.json)");
    expect(exitCode).toBe(1);
    expect((await check(path, "--claims", "sequential")).exitCode).toBe(0);
  });

  test("rejects an unknown model, and a claim that has no effect", async () => {
    const path = historyOf(STALE);
    const unknown = await check(path, "--claims", "sequential,causl");
    expect(unknown.stderr).toMatch(/Unknown consistency model 'causl'[\s\S]*Did you mean 'causal'/);
    const idle = await check(path, "--checker", "pram", "--claims", "pram");
    expect(idle.stderr).toMatch(
      /the checker pram cannot use this option[\s\S]*ladder, set-full, counter/,
    );
    const lost = await check(path, "--checker", "pram", "--consistency-models", "serializable");
    expect(lost.stderr).toMatch(/the checker pram cannot use this option[\s\S]*list-append/);
    expect([unknown.exitCode, idle.exitCode, lost.exitCode]).toEqual([254, 254, 254]);
  });
});

test("check --checker staleness reports measurements without a verdict", async () => {
  const { exitCode, stdout } = await check(historyOf(STALE), "--checker", "staleness");
  expect(stdout).toMatch(/^MEASURED {2}3 operations\nstaleness: 1 of 1 read was definitely stale/);
  expect(exitCode).toBe(0);
});

test("every consistency model is a checker of that name", () => {
  const names = CHECKERS.map(({ name }) => name);
  for (const model of CONSISTENCY_MODELS) expect(names).toContain(model);
});

test("a history from stdin has no claims", async () => {
  expect(await claimsOn(null, {})).toEqual({ models: null, source: "none" });
});
