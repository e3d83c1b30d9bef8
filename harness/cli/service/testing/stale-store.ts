import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { type OwnProject, ownProject } from "./own-project.ts";

export const CONFIG = "faultline.config.ts";
/** A small HTTP store whose replicas serve stale reads. */
export const files = new Map(
  ["server.mjs", "Dockerfile", CONFIG].map((name) => [
    name,
    readFileSync(new URL(`../fixtures/stale-store/${name}`, import.meta.url), "utf8"),
  ]),
);
const RUN = "run my-kv -w sessions --node-count 3";
export const listed = ["list", "systems"];
export const wrongHere = `${RUN} --time-limit 8 --faults none`.split(" ");
export const wrongInContainers =
  `${RUN} --on docker --time-limit 12 --faults partition --fault-interval 3`.split(" ");
export const right = [...wrongHere, "--set", "reads=primary"];
export const plan = ["suite", "plan", "nightly"];

/** Creates a project with the store's files, which is removed when the test ends. */
export function storeProject(change: (config: string) => string = (it) => it): OwnProject {
  const own = ownProject(new Map([...files, [CONFIG, change(files.get(CONFIG) ?? "")]]));
  onTestFinished(() => own.remove());
  return own;
}

/** On a busy machine a run may find no violation, or only one among reads concurrent with a write: not stale. */
const MAX_RUNS = 3;

export async function expectStaleRead(
  own: OwnProject,
  args: readonly string[],
  driver: string,
): Promise<void> {
  const run = join(own.cwd, "results", "latest");
  const verdictOfRun = async (seed: number) => {
    const { exitCode, stderr } = await own.faultline(...args, "--seed", String(seed));
    expect([0, 1], stderr).toContain(exitCode);
    return JSON.parse(readFileSync(join(run, "verdict.json"), "utf8"));
  };
  let verdict = await verdictOfRun(1);
  for (let runs = 1; runs < MAX_RUNS && !verdict.checkers.staleness.details.stale; runs++)
    verdict = await verdictOfRun(runs + 1);
  expect(verdict).toMatchObject({ valid: false });
  expect(readFileSync(join(run, "plan.json"), "utf8")).toContain(`"driver": "${driver}"`);
  const report = readFileSync(join(run, "report.html"), "utf8");
  expect(verdict.checkers.staleness.details.stale).toBeGreaterThan(0);
  expect(verdict.checkers.ladder.valid).toBe(false);
  expect(report).toMatch(/<title>INVALID/);
  expect(readFileSync(join(run, "nodes", "n1", "stderr.log"), "utf8")).toContain("n1 listens");
}
