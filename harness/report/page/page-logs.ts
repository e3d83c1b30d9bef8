import { z } from "zod";
import type { History } from "../../core/history/history.ts";
import { harnessNotes, notedLines } from "../../core/history/notes.ts";
import type { Trace } from "../../core/history/trace.ts";
import { oneLine } from "../../core/text/visible.ts";
import { tryParseJson } from "../../core/values/json.ts";
import { eventsById, eventText } from "../causal/event-text.ts";
import type { NodeLog, RunData, TimedLogLine } from "../run-data.ts";
import { microseconds } from "./encode-table.ts";
import { type RoleLogEntry, recordedMoments, tracedMoments } from "./node-moments.ts";
import type { NodeMoment, PageLog } from "./page-facts.ts";

const LINE_CHARS = 160;
const MAX_LINES = 2_000;

export interface PageLogs {
  readonly logs: readonly PageLog[];
  readonly moments: readonly NodeMoment[];
}

/**
 * Node logs on the run's time axis. A simulated run uses its trace. Other runs use the times at which the lines of
 * servers appeared, or the wall-clock timestamps of built-in nodes, provided that the history records the start time. If there are too many lines, keeps those nearest
 * `aroundUs`, or else the last ones.
 */
export function pageLogs(data: RunData, aroundUs: number | null): PageLogs {
  const { history, messages, nodeLogs } = data;
  const logLines = [...(data.logLines ?? []), ...failedAssertions(history)].sort(
    (a, b) => a.time - b.time,
  );
  const kindOf = kindsIn(history);
  const trace = messages?.isOfServices ? messages : data.trace;
  if (trace !== null)
    return { logs: traceLogs(trace, aroundUs, kindOf), moments: tracedMoments(trace) };
  const began = harnessNotes(history).find((note) => note.note === "began");
  if (began?.note !== "began") return { logs: [], moments: [] };
  const logs = nodeLogs.map((log) => ({
    node: log.node,
    lines: timedLines(log).map((line) => ({
      line,
      atUs: Math.round((line.realtimeMs - began.realtimeMs) * 1_000),
    })),
  }));
  const noted = logs.map(({ node, lines }) => ({
    node: oneLine(node, 40),
    lines: lines.map(({ atUs, line }) => ({ atUs, text: textOf(line) })),
  }));
  return {
    logs: logLines.length > 0 ? printedLogs(logLines, aroundUs, kindOf) : noted,
    moments: recordedMoments(
      history,
      logs.map(({ node, lines }) => ({
        node,
        signs: lines.map(({ atUs, line }) => ({ atUs, ...roleIn(line) })),
      })),
    ),
  };
}

/** They appear among the log lines of their node or program. */
function failedAssertions(history: History): readonly TimedLogLine[] {
  return notedLines(history).flatMap(({ note, op: { time } }) =>
    note.note === "invariant" && note.sdk ? { node: note.node, text: note.message, time } : [],
  );
}

type KindOf = (node: string, text: string) => "output" | "match";

function kindsIn(history: History): KindOf {
  const matches = [
    ...harnessNotes(history).filter((it) => it.note === "log"),
    ...failedAssertions(history).map(({ node, text }) => ({ node, line: text })),
  ];
  return (node, text) =>
    matches.some(
      (it) => it.node === node && it.line.slice(0, LINE_CHARS) === text.slice(0, LINE_CHARS),
    )
      ? "match"
      : "output";
}

function printedLogs(
  logLines: readonly TimedLogLine[],
  aroundUs: number | null,
  kindOf: KindOf,
): readonly PageLog[] {
  return [...new Set(logLines.map(({ node }) => node))].sort().map((node) => {
    const own = logLines.flatMap(({ text, time, ...line }) =>
      line.node === node ? { atUs: microseconds(time), text } : [],
    );
    return {
      node: oneLine(node, 40),
      lines: nearest(own, aroundUs).map(({ atUs, text }) => ({
        atUs,
        text: oneLine(text, LINE_CHARS),
        kind: kindOf(node, text),
      })),
    };
  });
}

function traceLogs(trace: Trace, aroundUs: number | null, kindOf: KindOf): readonly PageLog[] {
  const byId = eventsById(trace);
  return trace.nodes.map((node) => ({
    node: oneLine(node, 40),
    lines: nearest(
      trace.events.filter(
        ({ lane, kind }) => lane === node && kind !== "sent" && kind !== "synced",
      ),
      aroundUs,
    ).map((event) => ({
      atUs: event.atUs,
      text: oneLine(eventText(event, byId), LINE_CHARS),
      ...(event.kind === "output" && { kind: kindOf(node, event.text) }),
    })),
  }));
}

/** At most `MAX_LINES` lines, centered on `aroundUs`. */
function nearest<T extends { readonly atUs: number }>(
  lines: readonly T[],
  aroundUs: number | null,
): readonly T[] {
  const after = aroundUs === null ? -1 : lines.findIndex(({ atUs }) => atUs > aroundUs);
  const middle = after < 0 ? lines.length : after;
  const from = Math.max(0, Math.min(middle - MAX_LINES / 2, lines.length - MAX_LINES));
  return lines.slice(from, from + MAX_LINES);
}

/** The log line that the process host writes for each note of a node. */
const lineSchema = z.object({
  realtimeMs: z.number(),
  event: z.string(),
  detail: z.unknown(),
});
type TimedLine = z.infer<typeof lineSchema>;

function timedLines({ tail }: NodeLog): readonly TimedLine[] {
  const lines = tail.split("\n").flatMap((line) => {
    if (!line.startsWith("{")) return [];
    return lineSchema.safeParse(tryParseJson(line)).data ?? [];
  });
  return lines.slice(-MAX_LINES);
}

function textOf({ event, detail }: TimedLine): string {
  return oneLine(`${event} ${detailText(detail)}`.trimEnd(), LINE_CHARS);
}

/** `term 3, leader n2` for an object, JSON for anything else. */
function detailText(detail: unknown): string {
  if (detail === undefined || detail === null) return "";
  if (typeof detail !== "object" || Array.isArray(detail)) return JSON.stringify(detail);
  return Object.entries(detail)
    .map(([name, value]) => `${name} ${typeof value === "string" ? value : JSON.stringify(value)}`)
    .join(", ");
}

const ROLES = ["follower", "candidate", "pre-candidate", "leader"];
const detailSchema = z.object({ term: z.number() });

/** Extracts the role and term from a note that is named after a role. */
function roleIn({ event, detail }: TimedLine): Pick<RoleLogEntry, "role" | "term"> {
  const term = detailSchema.safeParse(detail).data?.term;
  const isRole = ROLES.includes(event) && term !== undefined;
  return isRole ? { role: event, term } : { role: null, term: null };
}
