import { UsageError } from "../../harness/core/errors.ts";
import type { MockRequest } from "../../harness/core/history/mock-calls.ts";
import { type Duration, millisecondsOf } from "../../harness/core/time/duration.ts";
import { unknownName } from "../../harness/core/unknown-name.ts";
import { clients, emit, emitEach } from "../../harness/generator/index.ts";
import type { WorkloadCalling } from "../workload.ts";
import { DELIVERIES, type Delivery, SETTLE, tasksChecker } from "./checker.ts";
import { openTasksClient } from "./client.ts";

/** The options of {@link tasks}. */
export interface TasksOptions<Effects extends string = string> {
  /** Default: `tasks`. */
  readonly name?: string;
  /** The role of a `mockService`, or a client method that lists the id of each finished task, once for each time it ran. */
  readonly effects: Effects;
  /** For a mock: reads the task's id from a call. Return undefined for calls that belong to no task. */
  readonly idOf?: (request: MockRequest) => unknown;
  /** Default: `at-least-once`. */
  readonly delivery?: Delivery;
  /** A client method that lists the ids of the tasks that the application gave up on. Default: `deadLetters`, if it exists. */
  readonly deadLetters?: string;
  /** A task is lost when no task has finished for this long. Default: 2 minutes, and 10 minutes in the simulator. */
  readonly within?: Duration;
  /** For `exactly-once`: how long to watch for duplicates after the last task. Default: 10 s, and 90 s in the simulator. */
  readonly watchFor?: Duration;
}

const OPTIONS = ["name", "effects", "idOf", "delivery", "deadLetters", "within", "watchFor"];
/** Background work is slower than requests, and the run has to wait for the backlog. */
const SUBMISSIONS_PER_SECOND = 10;
/** Keeps the ids of the liveness check apart from the others. */
const FIRST_LIVENESS_ID = 1_000_000_000;

/**
 * A workload that calls `submit(id)` with unique numbers, and checks that every accepted task has its effect.
 * @throws UsageError for an invalid option.
 */
export function tasks<const Effects extends string>(
  options: TasksOptions<Effects>,
): WorkloadCalling<"submit", Effects> {
  assertValid(options);
  const { deadLetters, delivery = "at-least-once", effects, idOf, name = "tasks" } = options;
  const msOf = (option: "within" | "watchFor"): number | undefined =>
    options[option] === undefined ? undefined : millisecondsOf(`tasks: ${option}`, options[option]);
  const settings = {
    effects,
    delivery,
    deadLetters,
    withinMs: msOf("within"),
    watchMs: msOf("watchFor"),
  };
  return {
    name,
    aliases: [],
    summary: `every accepted task has its effect ${delivery.replaceAll("-", " ")}`,
    requests: ["submit", ...(deadLetters === undefined ? [] : [deadLetters])],
    effects: { source: effects, idOf },
    rate: SUBMISSIONS_PER_SECOND,
    waitingOperations: [SETTLE],
    generator: () => clients(emitEach((count) => ({ f: "submit", value: count + 1 }))),
    finalGenerator: () => clients(emit({ f: SETTLE })),
    requiredOperations: (client, { concurrency }, attempt) => [
      { f: "submit", value: FIRST_LIVENESS_ID + attempt * concurrency + client },
    ],
    openClient: (session, home, given) => openTasksClient(session, home, given, settings),
    checkers: () => [tasksChecker(effects, delivery)],
  };
}

function assertValid(options: TasksOptions): void {
  const unknown = Object.keys(options ?? {}).find((option) => !OPTIONS.includes(option));
  if (unknown !== undefined) throw unknownName("option of tasks", unknown, OPTIONS);
  if (typeof options?.effects !== "string")
    throw new UsageError("tasks needs the option effects", {
      hint: 'Name a mockService role, or a client method that lists the finished ids: tasks({ effects: "sent" }).',
    });
  const { delivery } = options;
  if (delivery !== undefined && !DELIVERIES.includes(delivery))
    throw unknownName("delivery of tasks", String(delivery), DELIVERIES);
}
