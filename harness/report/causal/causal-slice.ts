import type { MessageLost, MessageReceived, Trace, TraceEvent } from "../../core/history/trace.ts";
import { causalPast, directCauses } from "./causal-past.ts";

/**
 * Reduces a trace to the events that explain `targets`. Later events are dropped. The slice keeps:
 *
 * - Messages in the causal past that changed the receiver's reported state or directly led to a target. A heartbeat
 *   that changed nothing is dropped unless it triggered a target.
 * - Operations that contain a target or sent a kept message, together with their responses.
 * - All faults, crashes, starts, pauses and role or term changes, because a missing response is also a cause and
 *   leaves no message. Other state changes and syncs are kept only if they are in the causal past.
 * - The first of consecutive messages lost on the same link for the same reason, with a count of the others.
 */
export function causalSlice(trace: Trace, targets: readonly number[]): Trace {
  const last = Math.max(...targets, -1);
  const events = trace.events.filter(({ id }) => id <= last);
  const before: Trace = { ...trace, events };
  const past = causalPast(before, targets);
  const path = directCauses(before, targets);
  const messages = keptMessages(before, past, path);
  const calls = keptCalls(before, messages, path);
  const kept = new Set(messages);
  for (const response of responsesTo(before, calls)) kept.add(response.id);
  for (const event of events) {
    if (event.kind === "received" && kept.has(event.id) && event.sent !== null)
      kept.add(event.sent);
  }
  const losses = new Map(lossRuns(events).map((loss) => [loss.id, loss]));
  for (const { sent } of losses.values()) if (sent !== null) kept.add(sent);
  const slice = events
    .filter(
      (event) => kept.has(event.id) || losses.has(event.id) || isKeptOnItsOwn(event, past, calls),
    )
    .map((event) => losses.get(event.id) ?? event);
  return { ...trace, events: slice };
}

/** IDs of the kept events in which a node receives a message. */
function keptMessages(
  { events, nodes }: Trace,
  past: ReadonlySet<number>,
  path: ReadonlySet<number>,
): ReadonlySet<number> {
  const isNode = new Set(nodes);
  return new Set(
    events.flatMap((event) => {
      if (event.kind !== "received" || !isNode.has(event.lane) || !past.has(event.id)) return [];
      return event.changed || path.has(event.id) ? [event.id] : [];
    }),
  );
}

/** IDs of the invocation events of the kept operations. */
function keptCalls(
  { events }: Trace,
  messages: ReadonlySet<number>,
  path: ReadonlySet<number>,
): ReadonlySet<number> {
  const sends = new Set(
    events.flatMap((event) =>
      event.kind === "received" && messages.has(event.id) ? [event.sent] : [],
    ),
  );
  const calls = new Set<number>();
  for (const event of events) {
    if (event.kind === "called" && path.has(event.id)) calls.add(event.id);
    if (event.kind === "sent" && event.cause !== null && sends.has(event.id))
      calls.add(event.cause);
  }
  return new Set(
    events.filter(({ id, kind }) => kind === "called" && calls.has(id)).map(({ id }) => id),
  );
}

/** The responses that completed these invocations. */
function responsesTo({ events }: Trace, calls: ReadonlySet<number>): readonly MessageReceived[] {
  const ids = new Set(
    events.flatMap((event) =>
      event.kind === "returned" && calls.has(event.called ?? -1) ? [event.cause] : [],
    ),
  );
  return events.filter(
    (event): event is MessageReceived => event.kind === "received" && ids.has(event.id),
  );
}

function isKeptOnItsOwn(
  event: TraceEvent,
  past: ReadonlySet<number>,
  calls: ReadonlySet<number>,
): boolean {
  switch (event.kind) {
    case "sent":
    case "received":
    case "lost":
      return false;
    case "called":
      return calls.has(event.id);
    case "returned":
      return event.called !== null && calls.has(event.called);
    case "synced":
      return past.has(event.id);
    case "state":
      return past.has(event.id) || event.changes.some(({ name }) => isRoleOrTerm(name));
    default:
      return true;
  }
}

function isRoleOrTerm(name: string): boolean {
  return name === "role" || name === "term";
}

/** Merges consecutive losses on a link, until a message is delivered or lost for a different reason. */
function lossRuns(events: readonly TraceEvent[]): readonly MessageLost[] {
  const runs: MessageLost[] = [];
  /** For each link, the index of its open sequence of losses in `runs`. */
  const open = new Map<string, number>();
  for (const event of events) {
    if (event.kind === "received") open.delete(`${event.from}\n${event.lane}`);
    if (event.kind !== "lost") continue;
    const link = `${event.lane}\n${event.to}`;
    const place = open.get(link);
    const run = place === undefined ? undefined : runs[place];
    if (place !== undefined && run?.why === event.why) {
      const times = run.times + event.times;
      runs[place] = { ...run, times, untilUs: event.untilUs };
    } else {
      open.set(link, runs.length);
      runs.push(event);
    }
  }
  return runs;
}
