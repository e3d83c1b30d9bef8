import { copyFileSync, mkdtempSync, readdirSync, readFileSync, realpathSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, test } from "vitest";
import { faultline, faultlineIn } from "./testing/command-line.ts";

const FIXTURES = fileURLToPath(new URL("fixtures/", import.meta.url));

test("tutorial: a program in any language, from start to report", async () => {
  const program = join(FIXTURES, "lin-kv.mjs");
  const { exitCode, stdout, cwd } = await faultline(
    "run",
    "--bin",
    process.execPath,
    "-w",
    "lin-kv",
    "--node-count",
    "1",
    "--rate",
    "200",
    "--time-limit",
    "2",
    "--seed",
    "7",
    "--json",
    "--",
    program,
  );
  const verdict = JSON.parse(stdout);
  expect(verdict).toMatchObject({ valid: true, seed: 7, workload: "register", driver: "local" });
  expect(exitCode).toBe(0);
  expect(verdict.ops.total.ok).toBeGreaterThan(100);
  const latest = join(cwd, "results", "latest");
  expect(JSON.parse(readFileSync(join(latest, "verdict.json"), "utf8"))).toEqual(verdict);
  expect(JSON.parse(readFileSync(join(latest, "plan.json"), "utf8"))).toMatchObject({ seed: 7 });
  expect(readFileSync(join(latest, "report.html"), "utf8")).toContain("<!doctype html>");
  expect(readFileSync(join(latest, "junit.xml"), "utf8")).toContain("<testsuite");

  const again = await faultlineIn(cwd, "check", "results/latest", "--json");
  expect(again.exitCode).toBe(0);
  expect(JSON.parse(again.stdout)).toMatchObject({ valid: true, ops: verdict.ops });
  const format = await faultlineIn(cwd, "check", "results/latest", "--format", "edn");
  expect(format.exitCode).toBe(254);
  expect(format.stderr).toMatch(/--format: results\/latest is a run[\s\S]*--checker/);
});

test("a program that loses writes is INVALID, and the command that repeats the run is printed", async () => {
  const { exitCode, stdout } = await faultline(
    "run",
    "--bin",
    process.execPath,
    "-w",
    "lin-kv",
    "--node-count",
    "1",
    "--rate",
    "200",
    "--time-limit",
    "2",
    "--seed",
    "7",
    "--",
    join(FIXTURES, "lin-kv.mjs"),
    "--wrong",
  );
  expect(exitCode).toBe(1);
  expect(stdout).toMatch(/faultline run --bin .* -w lin-kv .*--seed 7 -- .*lin-kv\.mjs --wrong/);
});

test("echo: program arguments can be paths relative to the working directory", async () => {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), "faultline-cli-")));
  copyFileSync(join(FIXTURES, "lin-kv.mjs"), join(cwd, "own.mjs"));
  const { exitCode, stdout } = await faultlineIn(
    cwd,
    "run",
    "--bin",
    process.execPath,
    "-w",
    "echo",
    "--node-count",
    "2",
    "--rate",
    "50",
    "--time-limit",
    "1",
    "--json",
    "--",
    "own.mjs",
  );
  expect(exitCode).toBe(0);
  expect(JSON.parse(stdout).checkers.echo).toMatchObject({ valid: true });
});

test("echo: a wrong response is INVALID, and the report shows the finding", async () => {
  const { exitCode, stdout, cwd } = await faultline(
    "run",
    "--bin",
    process.execPath,
    "-w",
    "echo",
    "--node-count",
    "1",
    "--rate",
    "50",
    "--time-limit",
    "1",
    "--json",
    "--",
    join(FIXTURES, "lin-kv.mjs"),
    "--wrong",
  );
  expect(exitCode).toBe(1);
  const { valid, findings } = JSON.parse(stdout).checkers.echo;
  expect(valid).toBe(false);
  expect(findings[0]).toMatchObject({ anomaly: "wrong-echo" });
  expect(findings[0].message).toMatch(/process \d+ .*null/i);
  const html = readFileSync(join(cwd, "results/latest/report.html"), "utf8");
  expect(html).toMatch(/<title>INVALID/);
  expect(html).toMatch(/Wrong echo: process \d+ .*null/);
});

describe("programs that fail to start", () => {
  const start = (...args: readonly string[]) =>
    faultline("run", "--node-count", "1", "--time-limit", "2", ...args);

  test("a program that does not exist", async () => {
    const { cwd, exitCode, stderr } = await start("--bin", "./nowhere");
    expect(readdirSync(join(cwd, "results"))).toEqual([]);
    expect(stderr).toMatch(/nowhere/);
    expect(stderr).toContain("Hint: ");
    expect(exitCode).toBe(254);
  });

  test("a program that exits immediately: the error has the node, the status and the end of stderr", async () => {
    const { exitCode, stderr } = await start(
      "--bin",
      process.execPath,
      "--",
      join(FIXTURES, "exits.mjs"),
    );
    expect(stderr).toMatch(/n0/);
    expect(stderr).toMatch(/3/);
    expect(stderr).toMatch(/cannot open database/);
    expect(exitCode).toBe(255);
  });

  test("a program that prints something other than a message: the error has the node and the text", async () => {
    const { exitCode, stderr } = await start(
      "--bin",
      process.execPath,
      "--",
      join(FIXTURES, "garbage.mjs"),
    );
    expect(stderr).toMatch(/n0/);
    expect(stderr).toMatch(/Listening on port 8080/);
    expect(exitCode).toBe(255);
  });
});
