import { execFileSync } from "node:child_process";
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { collectCoverage, placeOf, RunCode, tableOfBinary } from "../code/code.ts";
import { runAlone } from "./probe.ts";
import { CHECKED_FLAGS, compileScenarios, newFolder } from "./testing/scenarios.ts";

const project = compileScenarios("sites", "-O2");
const library = compileScenarios("sites", "-O2", "-shared", "-fPIC");
copyFileSync(join(library, "program"), join(project, "library.so"));

const STALLS = {
  at: "line",
  isOwnCodeOnly: false,
  isBackgroundOnly: false,
  budgetPercent: 80,
  gapUs: 2_000,
  armedPercent: 100,
  skipOdds: 2,
  maxSkips: 3,
  firstRunOdds: 4,
  shortestUs: 2_000,
  longestUs: 8_000,
};

beforeEach(() => void vi.stubEnv("FAULTLINE_STEPPER_CFLAGS", CHECKED_FLAGS));
afterEach(() => vi.unstubAllEnvs());

function run(scenario, sites, given = { project, env: {} }) {
  const code = sites && new RunCode(sites);
  const command = { command: ["./program", scenario, "/data"], ...given };
  const { ending, hash, output, problems } = runAlone(command, 1, {}, undefined, undefined, code);
  expect([ending?.how, problems], output).toEqual(["exited with status 0", []]);
  return { hash, output, stalls: code?.stalls ?? [] };
}

/** Returns the functions of a file that have run since. */
function covering() {
  const all = new Map();
  onTestFinished(
    collectCoverage((table) => {
      if (!all.has(table.name)) all.set(table.name, [table, new Uint8Array(table.kinds.length)]);
      return all.get(table.name)[1];
    }),
  );
  return (name) => {
    const [table, covered] = all.get(name);
    return [...covered.keys()].flatMap((it) => (covered[it] ? placeOf(table, it).function : []));
  };
}

test("coverage sees a child process and its library, and does not change the run", () => {
  const plain = run("race_in_library_of_child");
  const functionsOf = covering();
  expect(run("race_in_library_of_child", {})).toEqual(plain);
  expect(functionsOf("library.so")).toContain("count_in_two_steps");
  expect(functionsOf("program")).toContain("race_in_library_of_child");
  expect(functionsOf("program")).not.toContain("count_in_two_steps");
});

test("breakpoints leave a program its mask and its handler for SIGTRAP", () => {
  covering();
  expect(run("own_handler", {}).output).toBe(run("own_handler").output);
});

test("stalls expose a race without a call, whatever earlier runs have covered", () => {
  const sites = { stalls: { ...STALLS, at: "sync" } };
  expect(run("race_in_library_of_child").output).not.toContain("overtaken");
  const stalled = run("race_in_library_of_child", sites);
  expect(stalled.output).toMatch(/overtaken\nstatus_of\(-1\): 0\n$/);
  covering();
  for (const _ of [1, 2]) expect(run("race_in_library_of_child", sites)).toEqual(stalled);
});

test("goroutines overtake a stalled one on one processor, while the collector runs", (context) => {
  const given = { project: newFolder(), env: { GOGC: "20", GODEBUG: "clobberfree=1" } };
  const [program, source] = [join(given.project, "program"), "fixtures/goroutines.go"];
  execFileSync("go", ["build", "-o", program, fileURLToPath(new URL(source, import.meta.url))]);
  if (tableOfBinary(program).parking === null) context.skip("this Go stalls only threads");
  const { output, stalls } = run("", { stalls: STALLS }, given);
  expect(output).toBe("4000 rounds, overtaken: true\n");
  expect(stalls.filter(({ unit }) => unit === "goroutine").length).toBeGreaterThan(100);
});
