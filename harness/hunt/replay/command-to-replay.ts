import { join, relative } from "node:path";
import type { Plan } from "../../core/plans/plan.ts";
import { shellWord } from "../../options/command-line.ts";
import { runPath } from "../../run/folder/run-folder.ts";

/** The replay command, relative to the working directory, for a plan that its seed alone cannot reproduce. */
export function commandToReplay(plan: Plan, out: string): string {
  const path = relative(process.cwd(), join(runPath(out, plan), "plan.json"));
  // Without the flag, a replay usually runs in the simulator.
  const on = plan.driver === "sim" ? "" : ` --on ${plan.driver}`;
  return `npx faultline replay ${shellWord(path)}${on}`;
}
