import { faultRecords } from "../../core/faults/faults.ts";
import type { History } from "../../core/history/history.ts";
import { clientLines, linesByType } from "../../core/history/operation-types.ts";
import { NS_PER_S, type TimeNs } from "../../core/ids.ts";
import { unsupportedKinds } from "./unsupported.ts";

/** After this long without a request, it is unknown whether the system was available. */
const IDLE_NS = NS_PER_S;

export interface Outage {
  readonly fromNs: TimeNs;
  readonly toNs: TimeNs;
}

/**
 * Returns the longest period after `fromNs` in which clients sent requests and none succeeded, or null.
 * An outage starts at the last success or, if no request was pending then, at the next request. It ends at the next
 * success, when clients send no request for a second or more, or at the end of the history.
 */
export function longestOutage(
  history: History,
  fromNs: TimeNs,
  { isServed, positions } = clientLines(history),
): Outage | null {
  const { lines } = history;
  let longest: Outage | null = null;
  let sinceNs: TimeNs | null = null;
  let lastNs = fromNs;
  let waiting = 0;
  const endAt = (toNs: TimeNs): void => {
    if (sinceNs === null) return;
    const startNs = Math.max(sinceNs, fromNs);
    sinceNs = null;
    if (toNs - startNs > lengthOf(longest)) longest = { fromNs: startNs, toNs };
  };
  for (let place = 0; place < positions.length; place++) {
    const at = positions[place] as number;
    const time = lines.time(at);
    if (lines.type(at) === "invoke") {
      if (waiting === 0 && time - lastNs > IDLE_NS) endAt(lastNs);
      waiting++;
      sinceNs ??= time;
    } else {
      waiting--;
    }
    if (isServed(at)) {
      endAt(time);
      if (waiting > 0) sinceNs = time;
    }
    lastNs = time;
  }
  endAt(lastNs);
  return longest;
}

/** The longest outage of any operation type, with that type. Null as the type means that nothing succeeded. */
export function worstOutage(
  history: History,
  fromNs: TimeNs,
): (Outage & { readonly type: string | null }) | null {
  const groups = [[null, clientLines(history)] as const, ...linesByType(history)];
  const outages = groups.flatMap(([type, own]) => {
    const outage = longestOutage(history, fromNs, own);
    const isUnsupported = type !== null && unsupportedKinds(history).has(type);
    return outage === null || isUnsupported ? [] : [{ ...outage, type }];
  });
  return outages.sort((a, b) => lengthOf(b) - lengthOf(a))[0] ?? null;
}

/** Faults during which a node's process does not run. */
const STOPPING_FAULTS: readonly string[] = [
  "kill",
  "terminate",
  "pause",
  "freeze",
  "power-loss",
  "crash-point",
];

/** The longest period in which faults had stopped all nodes. That is an outage even if no client sent a request. */
export function longestDowntime(history: History, nodes: readonly string[]): Outage | null {
  const stoppedBy = new Map<string, readonly string[]>();
  let longest: Outage | null = null;
  let sinceNs: TimeNs | null = null;
  for (const { op, record } of faultRecords(history)) {
    const { fault, outcome } = record;
    if (!STOPPING_FAULTS.includes(fault)) continue;
    if (outcome === "installed")
      stoppedBy.set(fault, [...(stoppedBy.get(fault) ?? []), ...record.nodes]);
    if (outcome === "healed") stoppedBy.delete(fault);
    if (sinceNs !== null) longest = longer(longest, { fromNs: sinceNs, toNs: op.time });
    const stopped = [...stoppedBy.values()].flat();
    const isDown = nodes.length > 0 && nodes.every((node) => stopped.includes(node));
    sinceNs = isDown ? (sinceNs ?? op.time) : null;
  }
  return longest;
}

export function longer(first: Outage | null, second: Outage | null): Outage | null {
  return lengthOf(second) > lengthOf(first) ? second : first;
}

function lengthOf(outage: Outage | null): number {
  return outage === null ? 0 : outage.toNs - outage.fromNs;
}
