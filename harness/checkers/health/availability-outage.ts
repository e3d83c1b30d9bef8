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
 * @param downtimes periods in which a whole role was stopped. An outage goes on through them even without requests.
 */
export function longestOutage(
  history: History,
  fromNs: TimeNs,
  own = clientLines(history),
  downtimes: readonly Outage[] = [],
): Outage | null {
  let longest: Outage | null = null;
  forEachOutage(history, { ...own, downtimes, fromNs }, (startNs, toNs) => {
    if (toNs - startNs > lengthOf(longest)) longest = { fromNs: startNs, toNs };
  });
  return longest;
}

interface OutageScope extends ReturnType<typeof clientLines> {
  readonly downtimes?: readonly Outage[];
  readonly fromNs?: TimeNs;
}

/** Visits the outages in order. The wait for each success is one, so a history has too many to list. */
export function forEachOutage(
  { lines }: History,
  { downtimes = [], fromNs = 0, isServed, positions }: OutageScope,
  visit: (fromNs: TimeNs, toNs: TimeNs) => void,
): void {
  let sinceNs: TimeNs | null = null;
  let lastNs = fromNs;
  let waiting = 0;
  const endAt = (toNs: TimeNs): void => {
    if (sinceNs === null) return;
    visit(Math.max(sinceNs, fromNs), toNs);
    sinceNs = null;
  };
  const knownUntil = (): TimeNs =>
    Math.max(lastNs, ...downtimes.filter((it) => it.fromNs <= lastNs).map((it) => it.toNs));
  for (let place = 0; place < positions.length; place++) {
    const at = positions[place] as number;
    const time = lines.time(at);
    if (lines.type(at) === "invoke") {
      if (waiting === 0 && time - lastNs > IDLE_NS && time - knownUntil() > IDLE_NS)
        endAt(knownUntil());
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
  endAt(knownUntil());
}

/** The longest outage of any operation type, with that type. Null as the type means that nothing succeeded. */
export function worstOutage(
  history: History,
  fromNs: TimeNs,
  downtimes: readonly Outage[] = [],
): (Outage & { readonly type: string | null }) | null {
  const groups = [[null, clientLines(history)] as const, ...linesByType(history)];
  const outages = groups.flatMap(([type, own]) => {
    const outage = longestOutage(history, fromNs, own, downtimes);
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

/** The periods in which faults had stopped all these nodes. If they never came back, the last ends with the history. */
export function downtimesOf(history: History, nodes: readonly string[]): readonly Outage[] {
  const stoppedBy = new Map<string, readonly string[]>();
  const downtimes: Outage[] = [];
  let sinceNs: TimeNs | null = null;
  for (const { op, record } of faultRecords(history)) {
    const { fault, outcome } = record;
    if (!STOPPING_FAULTS.includes(fault)) continue;
    if (outcome === "installed")
      stoppedBy.set(fault, [...(stoppedBy.get(fault) ?? []), ...record.nodes]);
    if (outcome === "healed") stoppedBy.delete(fault);
    // A failed heal lists the nodes that did come back.
    if (outcome === "failed" && record.phase === "stop")
      stoppedBy.set(fault, stoppedBy.get(fault)?.filter((it) => !record.nodes.includes(it)) ?? []);
    const stopped = [...stoppedBy.values()].flat();
    const isDown = nodes.length > 0 && nodes.every((node) => stopped.includes(node));
    if (sinceNs !== null && !isDown) downtimes.push({ fromNs: sinceNs, toNs: op.time });
    sinceNs = isDown ? (sinceNs ?? op.time) : null;
  }
  const { lines } = history;
  if (sinceNs !== null) downtimes.push({ fromNs: sinceNs, toNs: lines.time(lines.length - 1) });
  return downtimes;
}

export function longer(first: Outage | null, second: Outage | null): Outage | null {
  return lengthOf(second) > lengthOf(first) ? second : first;
}

function lengthOf(outage: Outage | null): number {
  return outage === null ? 0 : outage.toNs - outage.fromNs;
}
