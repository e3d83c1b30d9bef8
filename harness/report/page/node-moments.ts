import { type FaultWindow, faultWindows } from "../../core/faults/faults.ts";
import type { History } from "../../core/history/history.ts";
import { notedLines } from "../../core/history/notes.ts";
import type { Trace } from "../../core/history/trace.ts";
import { oneLine } from "../../core/text/visible.ts";
import { type LaneState, stateAfter, UNKNOWN_STATE } from "../causal/lane-states.ts";
import { microseconds } from "./encode-table.ts";
import type { NodeMoment } from "./page-facts.ts";

const MAX_MOMENTS = 20_000;
/** A killed node's last log line can be timestamped up to this long after the kill. A restart takes longer. */
const LATE_LOG_US = 20_000;

/** The status shown for a node while each fault is active. */
const FAULT_STATUS: Readonly<Record<string, string>> = {
  kill: "down: killed",
  terminate: "down: terminated",
  "power-loss": "down: power loss",
  corruption: "down: disk corruption",
  pause: "paused",
  freeze: "frozen",
};

/** The time of a node's log line, and the role that the line reports. */
export interface RoleLogEntry {
  readonly atUs: number;
  /** Null if the line does not report a role. */
  readonly role: string | null;
  readonly term: number | null;
}

/**
 * Node states over time for a run on real processes. Roles come from the nodes' logs. Faults come from the history,
 * because a killed node cannot log its own death.
 */
export function recordedMoments(
  history: History,
  logs: readonly { readonly node: string; readonly signs: readonly RoleLogEntry[] }[],
): readonly NodeMoment[] {
  const downtimes = downtimesIn(history);
  const nodes = new Set([...logs.map(({ node }) => node), ...downtimes.map(({ node }) => node)]);
  return inOrder(
    [...nodes].flatMap((node) =>
      momentsOfNode(
        oneLine(node, 40),
        logs.find((log) => log.node === node)?.signs ?? [],
        downtimes.filter((downtime) => downtime.node === node),
      ),
    ),
  );
}

/** Node states over time, from a simulator trace. */
export function tracedMoments({ events, nodes }: Trace): readonly NodeMoment[] {
  const moments: NodeMoment[] = [];
  const states = new Map(nodes.map((node) => [node as string, UNKNOWN_STATE]));
  for (const event of events) {
    const before = states.get(event.lane);
    if (!before) continue;
    const after = stateAfter(before, event);
    if (after === before) continue;
    states.set(event.lane, after);
    moments.push(momentOfState(oneLine(event.lane, 40), event.atUs, after));
  }
  return moments.slice(-MAX_MOMENTS);
}

function momentOfState(node: string, atUs: number, state: LaneState): NodeMoment {
  const { leader, process, role, term } = state;
  if (process === "down") return awayAt(node, atUs, "down", null);
  if (process === "paused") return awayAt(node, atUs, withRole("paused", role), term);
  return { atUs, node, role: oneLine(role ?? "running", 40), leader, isAway: false, term };
}

/** An interval in which a node was down or paused, and the cause. */
interface Downtime {
  readonly node: string;
  readonly why: string;
  readonly isDown: boolean;
  readonly fromUs: number;
  /** The end of the interval, unless the node logs a line earlier. Null if unknown. */
  readonly toUs: number | null;
}

function downtimesIn(history: History): readonly Downtime[] {
  const ends = notedLines(history).flatMap(({ note, op }): Downtime[] => {
    if (note.note !== "incident" || note.kind !== "exited") return [];
    const why = `down: exited ${note.cause === undefined ? "unexpectedly" : `due to ${note.cause}`}`;
    return [{ node: note.node, why, isDown: true, fromUs: microseconds(op.time), toUs: null }];
  });
  return [...faultWindows(history).flatMap(downtimesDuring), ...ends];
}

function downtimesDuring({ fault, fromNs, nodes, toNs }: FaultWindow): readonly Downtime[] {
  const why = FAULT_STATUS[fault];
  if (why === undefined) return [];
  const toUs = toNs === null ? null : microseconds(toNs);
  const isDown = fault !== "pause" && fault !== "freeze";
  return nodes.map((node) => ({ node, why, isDown, fromUs: microseconds(fromNs), toUs }));
}

function momentsOfNode(
  node: string,
  signs: readonly RoleLogEntry[],
  downtimes: readonly Downtime[],
): readonly NodeMoment[] {
  const moments: NodeMoment[] = [];
  let [role, term]: [string | null, number | null] = [null, null];
  let away: Downtime | null = null;
  const present = (atUs: number): void => {
    const shown = role ?? "running";
    moments.push({ atUs, node, role: shown, leader: role === "leader", isAway: false, term });
  };
  const events = [
    ...signs.map((sign) => ({ atUs: sign.atUs, sign })),
    ...downtimes.map((gone) => ({ atUs: gone.fromUs, gone })),
    ...downtimes.flatMap((back) => (back.toUs === null ? [] : [{ atUs: back.toUs, back }])),
  ].sort((left, right) => left.atUs - right.atUs);
  for (const event of events) {
    const { atUs } = event;
    if ("gone" in event) {
      away = event.gone;
      if (away.isDown) [role, term] = [null, null];
      moments.push(awayAt(node, atUs, withRole(away.why, role), term));
    } else if ("back" in event) {
      if (event.back !== away) continue;
      away = null;
      present(atUs);
    } else {
      const isLateLog: boolean = away !== null && atUs - away.fromUs < LATE_LOG_US;
      if (isLateLog || (away === null && event.sign.role === null)) continue;
      away = null;
      if (event.sign.role !== null) ({ role, term } = event.sign);
      present(atUs);
    }
  }
  return moments;
}

function awayAt(node: string, atUs: number, role: string, term: number | null): NodeMoment {
  return { atUs, node, role, leader: false, isAway: true, term };
}

/** Appends the role that a paused node still believes it has. */
function withRole(word: string, role: string | null): string {
  return role === null ? word : `${word} as ${oneLine(role, 40)}`;
}

function inOrder(moments: readonly NodeMoment[]): readonly NodeMoment[] {
  return moments.toSorted((left, right) => left.atUs - right.atUs);
}
