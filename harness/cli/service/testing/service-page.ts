import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished } from "vitest";
import { type OwnProject, ownProject } from "./own-project.ts";

export const CONFIG = "faultline.config.ts";
const PAGE = readFileSync(
  fileURLToPath(new URL("../../../../docs/test-your-own-service.md", import.meta.url)),
  "utf8",
);
/** The files on the page. Each is a file name on its own line, followed by a code block. */
export const files = new Map(
  [...PAGE.matchAll(/^`([\w.]+)`\n\n```\w+\n([\s\S]*?)^```$/gm)].map(
    ([, name = "", content = ""]) => [name, content],
  ),
);
/** The commands on the page, in order. */
const commands = [...PAGE.matchAll(/^ {4}npx faultline (.*)$/gm)].map(([, args = ""]) =>
  args.split(" "),
);
export const [listed = [], wrongHere = [], wrongInContainers = [], right = [], plan = []] =
  commands;

/** Creates a project with the page's files, which is removed when the test ends. */
export function projectOfPage(change: (config: string) => string = (it) => it): OwnProject {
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
  const verdictOfRun = async () => {
    const { exitCode, stderr } = await own.faultline(...args);
    expect([0, 1], stderr).toContain(exitCode);
    return JSON.parse(readFileSync(join(run, "verdict.json"), "utf8"));
  };
  let verdict = await verdictOfRun();
  for (let runs = 1; runs < MAX_RUNS && !verdict.checkers.staleness.details.stale; runs++)
    verdict = await verdictOfRun();
  expect(verdict).toMatchObject({ valid: false });
  expect(readFileSync(join(run, "plan.json"), "utf8")).toContain(`"driver": "${driver}"`);
  const report = readFileSync(join(run, "report.html"), "utf8");
  expect(verdict.checkers.staleness.details.stale).toBeGreaterThan(0);
  expect(verdict.checkers.ladder.valid).toBe(false);
  expect(report).toMatch(/<title>INVALID/);
  expect(readFileSync(join(run, "nodes", "n1", "stderr.log"), "utf8")).toContain("n1 listens");
}
