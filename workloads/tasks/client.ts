import type { Client, Session } from "../../harness/client/client.ts";
import { directRoute, perform, type Route } from "../../harness/client/exchange.ts";
import { isUnusable } from "../../harness/client/outcomes.ts";
import { clockSpreadMs } from "../../harness/core/faults/fault-bands.ts";
import { faultWindows } from "../../harness/core/faults/faults.ts";
import { mockCalls } from "../../harness/core/history/mock-calls.ts";
import { type Completion, errorName } from "../../harness/core/history/op.ts";
import type { NodeId } from "../../harness/core/ids.ts";
import { plural } from "../../harness/core/values/plural.ts";
import { poll, runningTest } from "../waiting.ts";
import type { RunningTest, WorkloadOptions } from "../workload.ts";
import { type Delivery, SETTLE, type Settlement, taskIdOf } from "./checker.ts";

export interface TasksSettings {
  readonly effects: string;
  readonly delivery: Delivery;
  readonly deadLetters: string | undefined;
  readonly withinMs: number | undefined;
  readonly watchMs: number | undefined;
}

/** Queues take this long to notice a dead worker: BullMQ up to a minute, and Celery on Redis about 100 s. */
const DEFAULTS = {
  real: { withinMs: 120_000, watchMs: 10_000 },
  simulated: { withinMs: 600_000, watchMs: 90_000 },
};
/** Without a fault, nothing waits for a timeout before it runs a task again. */
const WATCH_WITHOUT_FAULTS_MS = 2_000;

/** Submits tasks to the home node, and at the end waits for their effects. */
export function openTasksClient(
  session: Session,
  home: NodeId,
  options: WorkloadOptions,
  settings: TasksSettings,
): Client {
  const route = directRoute(session, home, options.callTimeoutMs);
  return {
    invoke: ({ f, value }) =>
      f === SETTLE
        ? settle(route, runningTest(options), settings)
        : perform(route, { request: { type: f, value }, changesState: true }),
    close: () => session.close(),
  };
}

/** Waits while tasks keep finishing, so that a long backlog is never taken for a loss. */
async function settle(
  route: Route,
  run: RunningTest,
  settings: TasksSettings,
): Promise<Completion> {
  const { withinMs, watchMs } = limitsOf(run, settings);
  const submissions = run.history().operations.filter(({ invoke }) => invoke.f === "submit");
  const submitted = new Set(submissions.map(taskIdOf));
  const accepted = submissions.filter(({ completion }) => completion?.type === "ok").map(taskIdOf);
  let result: Completion = { type: "fail", error: "interrupted" };
  let fewestMissing = Number.POSITIVE_INFINITY;
  let progressAtMs = 0;
  await poll(run, async (waitedMs) => {
    const seen = await observe(route, run, settings);
    if ("type" in seen) {
      if (!isUnusable(seen) && waitedMs - progressAtMs < withinMs)
        return `a response to '${settings.effects}'`;
      result = seen;
      return null;
    }
    const finished = new Set([...seen.effects, ...seen.deadLetters]);
    const missing = accepted.filter((id) => !finished.has(id)).length;
    if (missing < fewestMissing) [fewestMissing, progressAtMs] = [missing, waitedMs];
    const idleMs = waitedMs - progressAtMs;
    // A duplicate does not end this wait: it can be a known failure, and must not hide a lost task.
    if (missing > 0 && idleMs < withinMs) return `${missing} of ${plural(accepted.length, "task")}`;
    if (missing === 0 && idleMs < watchMs && !hasDuplicate(seen.effects, submitted))
      return "late duplicates";
    const value: Settlement = {
      // The history already has the calls of a mock.
      ...(run.effectsAt(settings.effects) === undefined && { effects: seen.effects }),
      deadLetters: seen.deadLetters,
      gaveUpAfterMs: missing > 0 ? withinMs : null,
    };
    result = { type: "ok", value, node: route.node };
    return null;
  });
  return result;
}

/** Other ids can repeat freely, such as the one that `idOf` reads from a health check. */
function hasDuplicate(effects: readonly string[], submitted: ReadonlySet<string>): boolean {
  const ofTasks = effects.filter((id) => submitted.has(id));
  return new Set(ofTasks).size < ofTasks.length;
}

function limitsOf(
  run: RunningTest,
  settings: TasksSettings,
): { withinMs: number; watchMs: number } {
  const defaults = DEFAULTS[run.isSimulated ? "simulated" : "real"];
  const history = run.history();
  const hadFaults =
    faultWindows(history).length > 0 || mockCalls(history).some(({ call }) => call.fault);
  const watchMs = settings.watchMs ?? (hadFaults ? defaults.watchMs : WATCH_WITHOUT_FAULTS_MS);
  return {
    withinMs: (settings.withinMs ?? defaults.withinMs) + clockSpreadMs(history),
    watchMs: settings.delivery === "exactly-once" ? watchMs : 0,
  };
}

/** The ids that have had an effect or were given up, or the failure of the request that lists them. */
async function observe(
  route: Route,
  run: RunningTest,
  settings: TasksSettings,
): Promise<{ effects: readonly string[]; deadLetters: readonly string[] } | Completion> {
  const effects = run.effectsAt(settings.effects) ?? (await idsFrom(route, settings.effects));
  if ("type" in effects) return effects;
  const deadLetters = await idsFrom(route, settings.deadLetters ?? "deadLetters");
  if (!("type" in deadLetters)) return { effects, deadLetters };
  const isAbsent = settings.deadLetters === undefined && errorName(deadLetters) === "not-supported";
  return isAbsent ? { effects, deadLetters: [] } : deadLetters;
}

async function idsFrom(route: Route, method: string): Promise<readonly string[] | Completion> {
  const completion = await perform(route, {
    request: { type: method, arguments: [] },
    changesState: false,
    result: ({ value }) =>
      Array.isArray(value) && value.every((id) => typeof id === "string" || typeof id === "number")
        ? value.map(String)
        : undefined,
  });
  return completion.type === "ok" ? (completion.value as readonly string[]) : completion;
}
