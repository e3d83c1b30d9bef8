import type { Trace } from "../../core/history/trace.ts";

const MAX_NAME_CHARS = 18;

/**
 * A unique abbreviation for each message type in a trace, such as `AE` for `append_entries`. The requests of a service
 * keep their names, such as `POST /orders`, if they are short.
 */
export function messageNames({ events, isOfServices }: Trace): ReadonlyMap<string, string> {
  const names = new Map<string, string>();
  const taken = new Set<string>();
  for (const event of events) {
    if (event.kind !== "received" && event.kind !== "lost") continue;
    if (names.has(event.type)) continue;
    const isShort = isOfServices && event.type.length <= MAX_NAME_CHARS;
    const name = isShort ? event.type : freeName(initials(event.type), taken);
    names.set(event.type, name);
    taken.add(name);
  }
  return names;
}

function initials(type: string): string {
  const words = type.match(/[a-zA-Z0-9]+/g) ?? ["?"];
  return words
    .map((word) => word.slice(0, 1).toUpperCase())
    .join("")
    .slice(0, 5);
}

function freeName(name: string, taken: ReadonlySet<string>): string {
  for (let number = 1; ; number++) {
    const candidate = number === 1 ? name : `${name}${number}`;
    if (!taken.has(candidate)) return candidate;
  }
}
