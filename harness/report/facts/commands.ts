import { shellWord } from "../../core/text/shell-word.ts";
import { oneLine } from "../../core/text/visible.ts";
import type { RunData } from "../run-data.ts";

/** Far beyond what a shell is given in practice. */
const COMMAND_CHARS = 8_000;

/** Follow-up commands for a run. They contain no hidden characters or line breaks. */
export interface Commands {
  /** Starts a new run with the same options and seed. */
  readonly reproduce: string;
  /** Replays the same operations and faults at the same times. Null if that is impossible. */
  readonly replay: string | null;
  /** Checks the recorded history again, without a cluster. */
  readonly check: string;
  /** False if `replay` and `check` must be run inside the run folder. */
  readonly fromAnywhere: boolean;
}

export function commandsOf(data: RunData): Commands {
  const { verdict, plan, runFolder } = data;
  const how = replayOf(data);
  const reproduce = oneLine(verdict.reproduce, COMMAND_CHARS);
  const program = /^(npx )?faultline(?= )/.exec(reproduce)?.[0] ?? "faultline";
  const folder = runFolder === undefined ? "." : oneLine(shellWord(runFolder), COMMAND_CHARS);
  return {
    reproduce,
    replay:
      how === "impossible"
        ? null
        : `${program} replay ${folder}${how === "simulated" ? "" : ` --on ${plan?.driver}`}`,
    check: `${program} check ${folder}`,
    fromAnywhere: runFolder !== undefined,
  };
}

/** Replay uses the simulator by default, which cannot run external programs, so they need `--on`. */
export function replayOf({ plan, replay }: RunData): NonNullable<RunData["replay"]> {
  if (plan === null) return "impossible";
  return replay ?? (plan.binary === null ? "simulated" : "same-driver");
}
