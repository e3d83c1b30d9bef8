import type { Trace, TraceEvent } from "../../core/history/trace.ts";

/**
 * About `most` events nearest to `targets`. Each comes with its counterpart (send and receive, invocation and
 * completion) and with the earlier events that establish the current node and fault states.
 */
export function eventsAround(trace: Trace, targets: readonly number[], most: number): Trace {
  const { events } = trace;
  const chosen = nearest(events, new Set(targets), most);
  const around: TraceEvent[] = [];
  const states = new SkippedStates();
  for (const event of events) {
    if (!chosen.has(event.id)) states.skip(event);
    else {
      around.push(...states.flush());
      around.push(event);
      states.emit(event);
    }
  }
  const seen = new Set(around.flatMap(lanesOf));
  return { ...trace, nodes: trace.nodes.filter((node) => seen.has(node)), events: around };
}

function nearest(
  events: readonly TraceEvent[],
  targets: ReadonlySet<number>,
  most: number,
): ReadonlySet<number> {
  const others = partnersIn(events);
  const places = events.flatMap(({ id }, place) => (targets.has(id) ? [place] : []));
  const chosen = new Set<number>();
  for (let distance = 0; distance < events.length; distance++) {
    for (const place of places) {
      for (const event of [events[place - distance], events[place + distance]]) {
        if (event === undefined || event.kind === "state") continue;
        for (const id of [event.id, ...(others.get(event.id) ?? [])]) chosen.add(id);
        if (chosen.size >= most) return chosen;
      }
    }
  }
  return chosen;
}

/** Maps each event to its counterparts: send and receive or loss, invocation and completion. */
function partnersIn(events: readonly TraceEvent[]): ReadonlyMap<number, readonly number[]> {
  const partners = new Map<number, number[]>();
  const join = (one: number, other: number): void => {
    partners.set(one, [...(partners.get(one) ?? []), other]);
  };
  for (const event of events) {
    const other =
      event.kind === "received" || event.kind === "lost"
        ? event.sent
        : event.kind === "returned"
          ? event.called
          : null;
    if (other === null) continue;
    join(event.id, other);
    join(other, event.id);
  }
  return partners;
}

function lanesOf(event: TraceEvent): readonly string[] {
  if (event.kind === "received") return [event.lane, event.from];
  return event.kind === "sent" || event.kind === "lost" ? [event.lane, event.to] : [event.lane];
}

/** Tracks node and fault state changes in skipped events, so that they can be emitted later. */
class SkippedStates {
  readonly #emitted = new Map<string, string>();
  readonly #skipped = new Map<string, TraceEvent>();

  skip(event: TraceEvent): void {
    const subject = subjectOf(event);
    if (subject !== null) this.#skipped.set(subject, event);
  }

  emit(event: TraceEvent): void {
    const subject = subjectOf(event);
    if (subject !== null) this.#emitted.set(subject, stateIn(event));
    // A restarted node has no role until it reports one again, even the same one.
    if (event.kind === "started") this.#emitted.delete(`state of ${event.lane}`);
  }

  /** Skipped events, in order, whose state differs from the last emitted one (initially healthy). */
  flush(): readonly TraceEvent[] {
    const changes = [...this.#skipped].filter(
      ([subject, event]) => (this.#emitted.get(subject) ?? "healthy") !== stateIn(event),
    );
    this.#skipped.clear();
    for (const [, event] of changes) this.emit(event);
    return changes.map(([, event]) => event).sort((left, right) => left.id - right.id);
  }
}

function subjectOf(event: TraceEvent): string | null {
  switch (event.kind) {
    case "state":
      return `state of ${event.lane}`;
    case "started":
    case "ended":
    case "paused":
    case "resumed":
      return `process of ${event.lane}`;
    case "power-lost":
      return `power of ${event.lane}`;
    case "fault":
      return event.outcome === "installed" || event.outcome === "healed" ? event.fault : null;
    default:
      return null;
  }
}

function stateIn(event: TraceEvent): string {
  if (event.kind === "state") return `${event.role} ${event.term}`;
  if (event.kind === "power-lost") return String(event.id);
  if (event.kind === "fault") return event.outcome === "healed" ? "healthy" : String(event.id);
  return event.kind === "started" || event.kind === "resumed" ? "healthy" : event.kind;
}
