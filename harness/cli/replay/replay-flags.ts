import type { Argv } from "yargs";
import { z } from "zod";
import { UsageError } from "../../core/errors.ts";
import { MOST } from "../../core/plans/limits.ts";
import { SERVICE_SHRINK_BUDGET, SHRINK_BUDGET } from "../../hunt/shrink/shrink-run.ts";
import { KUBERNETES_FLAG_SCHEMAS } from "../../run/plan/run-request.ts";
import { declareFlagGroups, invalidFlags, SHARED_FLAGS, toggle, valued } from "../flags.ts";

export const LIVE_SHRINK_SECONDS = 300;
/** A week. Timers cannot wait much longer than three. */
const MOST_SHRINK_SECONDS = 604_800;

/** Declares the flags of `replay`. Values are checked by {@link parseReplayFlags}. */
export function declareReplayFlags(yargs: Argv): Argv {
  declareFlagGroups(yargs, {
    System: {
      on: valued(
        "driver: sim, or local, docker or kubernetes to repeat the operations and faults on real nodes",
        { default: "sim" },
      ),
      context: SHARED_FLAGS.context,
      registry: SHARED_FLAGS.registry,
    },
    Shrinking: {
      shrink: toggle("reduce the run to the smallest run with the same violation"),
      "shrink-events": valued(
        `maximum number of simulated events to spend on shrinking ${budget("events")}`,
      ),
      "shrink-time": valued(
        `maximum number of seconds to spend on shrinking on real nodes [default: ${LIVE_SHRINK_SECONDS}]`,
      ),
      "shrink-runs": valued(`maximum number of runs to spend on shrinking ${budget("runs")}`),
      jobs: valued("number of simulator processes [default: one per core]", { alias: "j" }),
    },
    Output: { out: SHARED_FLAGS.out, json: toggle("print the result as JSON on stdout") },
  });
  return yargs
    .positional("run", { describe: "a run folder (results/latest) or a plan.json", type: "string" })
    .example("$0 replay results/latest", "repeat the latest run and compare the result")
    .example("$0 replay results/latest --shrink", "find the smallest run with the same violation")
    .example("$0 replay plan.json --on local", "inject the same faults into real processes")
    .example("$0 replay results/latest --shrink --on docker", "shrink a run in containers");
}

function budget(limit: "events" | "runs"): string {
  return `[default: ${SHRINK_BUDGET[limit]}; ${SERVICE_SHRINK_BUDGET[limit]} for Node.js services]`;
}

const replayFlagsSchema = z.object({
  run: z.string(),
  on: z.enum(["sim", "local", "docker", "kubernetes"]),
  ...KUBERNETES_FLAG_SCHEMAS,
  shrink: z.boolean(),
  shrinkEvents: z.coerce.number().int().positive().optional(),
  shrinkRuns: z.coerce.number().int().positive().optional(),
  jobs: z.coerce.number().int().positive().max(MOST.jobs).optional(),
  shrinkTime: z.coerce.number().int().positive().max(MOST_SHRINK_SECONDS).optional(),
  out: z.string(),
  json: z.boolean(),
});
export type ReplayFlags = z.infer<typeof replayFlagsSchema>;

/** @throws UsageError naming each bad flag, its value and what was expected. */
export function parseReplayFlags(argv: Readonly<Record<string, unknown>>): ReplayFlags {
  const parsed = replayFlagsSchema.safeParse(argv);
  if (!parsed.success) throw invalidFlags("replay", parsed.error, argv);
  const { on, shrink, shrinkEvents, shrinkTime } = parsed.data;
  if (on !== "sim" && shrinkEvents !== undefined)
    throw new UsageError(`--shrink-events does not work with --on ${on}`, {
      hint: "On real nodes, limit shrinking with --shrink-time SECONDS or --shrink-runs.",
    });
  if (shrinkTime !== undefined && (on === "sim" || !shrink))
    throw new UsageError("--shrink-time applies only to shrinking on real nodes", {
      hint: "Pass --shrink with --on local or --on docker. In the simulator, use --shrink-runs.",
    });
  return parsed.data;
}
