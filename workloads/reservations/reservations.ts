import { defineChecker, type Violation } from "../../harness/checkers/define-checker.ts";
import { UsageError } from "../../harness/core/errors.ts";
import { groupBy, type History, type Operation } from "../../harness/core/history/history.ts";
import type { Process } from "../../harness/core/ids.ts";
import { unknownName } from "../../harness/core/unknown-name.ts";
import { membersOf } from "../../harness/core/values/json.ts";
import { plural } from "../../harness/core/values/plural.ts";
import type { Checker } from "../../harness/core/verdicts/checker.ts";
import { opRefs, text } from "../../harness/core/verdicts/text.ts";
import { clients, emitEach } from "../../harness/generator/index.ts";
import type { WorkloadCalling } from "../workload.ts";
import { openReservationsClient } from "./client.ts";

/** The options of {@link reservations}. */
export interface ReservationsOptions {
  /** Default: `reservations`. */
  readonly name?: string;
  /** How often each item may be granted. */
  readonly capacity: number;
}

const OPTIONS = ["name", "capacity"];
/** Each item gets this many requests beyond its capacity. */
const EXTRA_REQUESTS = 3;
/** Keeps the items of the liveness check apart from the others. */
const FIRST_LIVENESS_ITEM = 1_000_000_000;

/**
 * A workload that calls `reserve(item, id)` concurrently, and checks that no item is granted more than `capacity` times.
 * If the client has `stock(item, capacity)`, that is called first for each item.
 * @throws UsageError for an invalid option.
 */
export function reservations(options: ReservationsOptions): WorkloadCalling<"reserve"> {
  const unknown = Object.keys(options ?? {}).find((option) => !OPTIONS.includes(option));
  if (unknown !== undefined) throw unknownName("option of reservations", unknown, OPTIONS);
  const { capacity, name = "reservations" } = options ?? {};
  if (!Number.isInteger(capacity) || capacity < 1)
    throw new UsageError(`reservations: capacity is ${capacity}: expected a positive integer`, {
      hint: "For example: reservations({ capacity: 2 }).",
    });
  const itemOf = (count: number): number => Math.floor(count / (capacity + EXTRA_REQUESTS)) + 1;
  return {
    name,
    aliases: [],
    summary: `no item is granted more often than its capacity of ${capacity}`,
    requests: ["reserve"],
    generator: () =>
      clients(
        emitEach((count) => ({ f: "reserve", key: itemOf(count), value: { id: count + 1 } })),
      ),
    finalGenerator: () => null,
    requiredOperations(client, { concurrency }, attempt) {
      const id = FIRST_LIVENESS_ITEM + attempt * concurrency + client;
      return [{ f: "reserve", key: id, value: { id } }];
    },
    openClient: (session, home, given) => openReservationsClient(session, home, given, capacity),
    checkers: () => [reservationsChecker(capacity)],
  };
}

function reservationsChecker(capacity: number): Checker {
  const checker = defineChecker({
    name: "reservations",
    anomalies: { oversold: "An item was granted more often than its capacity allows." },
    *violations(history): Iterable<Violation> {
      const late = lateGrants(history);
      const lateLineOf = ({ completion }: Operation) =>
        completion?.type === "info" ? late.get(completion.process) : undefined;
      for (const requests of requestsByItem(history)) {
        const grants = requests.filter((it) => isGrant(it) || lateLineOf(it) !== undefined);
        if (grants.length <= capacity) continue;
        const lines = opRefs(grants.map((it) => lateLineOf(it) ?? it.completion?.index ?? 0));
        const lateCount = grants.filter((it) => !isGrant(it)).length;
        const remark =
          lateCount === 0
            ? ""
            : `. ${plural(lateCount, "grant")} arrived after the client's timeout`;
        const message = text`Item ${String(grants[0]?.invoke.key)} has a capacity of ${capacity}, but was granted ${grants.length} times, at ${lines}${remark}`;
        yield { anomaly: "oversold", message, operations: grants };
      }
    },
  });
  return {
    ...checker,
    async check(history, budget) {
      const result = await checker.check(history, budget);
      const reason = result.valid === true ? whyUntested(requestsByItem(history), capacity) : null;
      return reason === null ? result : { valid: "unknown", reason, details: { isIdle: true } };
    },
  };
}

function whyUntested(items: readonly (readonly Operation[])[], capacity: number): string | null {
  // An item that was never granted may not have been stocked, so its requests test nothing.
  const granted = items.filter((requests) => requests.some(isGrant));
  if (granted.length === 0)
    return "No reservation was granted, so nothing was tested. If items must exist first, give the client a method stock(item, capacity). If httpClient calls the responses ambiguous, give the request a result function.";
  if (granted.some((requests) => requests.length > capacity)) return null;
  return `No granted item got more than ${plural(capacity, "request")}, so none could be oversold. Run longer, or lower the capacity.`;
}

function requestsByItem({ operations }: History): readonly (readonly Operation[])[] {
  return [...groupBy(operations, ({ invoke }) => String(invoke.key)).values()];
}

function isGrant({ completion }: Operation): boolean {
  return completion?.type === "ok" && membersOf(completion.value).granted === true;
}

/** The line of each grant that arrived after its timeout, by process. */
function lateGrants(history: History): ReadonlyMap<Process, number> {
  const lines = new Map<Process, number>();
  for (const op of history.nemesisOps) {
    const { note, process, request, value } = membersOf(op.value);
    if (note === "late-response" && request === "reserve" && value === true)
      lines.set(Number(process), op.index);
  }
  return lines;
}
