import type { Trace, TraceEvent } from "../../core/history/trace.ts";
import { oneLine } from "../../core/text/visible.ts";
import { EVENT_KEYWORDS, eventsById, eventText, exactSeconds } from "./event-text.ts";
import { type LaneState, stateAfter, UNKNOWN_STATE } from "./lane-states.ts";

const LINE_WIDTH = 120;
const TIME_WIDTH = 11;
const COLUMN_WIDTH = 6;
const BAR = " | ";
/** Minimum width of the event column, regardless of the number of nodes. */
const MIN_TEXT_WIDTH = 40;

/**
 * Renders a trace as fixed-width text, modeled on TigerBeetle's short log. Each line has the time, every node's state
 * after the event, and the event. Lines are at most 120 characters for up to nine nodes. A message appears when it is
 * received or lost. Syncs are omitted.
 */
export function renderCausalLog(trace: Trace): string {
  const byId = eventsById(trace);
  const nodes = new Set(trace.nodes);
  const states = new Map<string, LaneState>(trace.nodes.map((node) => [node, UNKNOWN_STATE]));
  const roles = new Map<string, string>();
  const lines: string[] = [];
  for (const event of trace.events) {
    const before = states.get(event.lane);
    if (before) states.set(event.lane, stateAfter(before, event));
    if (event.kind === "state") roles.set(roleLetter(event), event.leader ? "leader" : event.role);
    if (!hasLine(event, nodes)) continue;
    const marks = marksOf(event);
    const columns = trace.nodes.map((node) =>
      nodeColumn(marks.get(node) ?? " ", states.get(node) ?? UNKNOWN_STATE),
    );
    lines.push(lineOf(exactSeconds(event.atUs), columns, eventText(event, byId)));
  }
  const header = lineOf("time s", trace.nodes.map(headingOf), "event");
  return `${[...legend(trace, roles), "", header, ...lines].join("\n")}\n`;
}

/** Omits messages that clients receive, because the operation's `return` line already shows them. */
function hasLine(event: TraceEvent, nodes: ReadonlySet<string>): boolean {
  if (event.kind === "received") return nodes.has(event.lane);
  return event.kind !== "sent" && event.kind !== "synced";
}

function marksOf(event: TraceEvent): ReadonlyMap<string, string> {
  switch (event.kind) {
    case "received":
      return new Map([
        [event.from, ">"],
        [event.lane, "<"],
      ]);
    case "lost":
      return new Map([
        [event.lane, ">"],
        [event.to, "x"],
      ]);
    case "fault":
      return new Map(event.nodes.map((node) => [node, "!"]));
    default:
      return new Map([[event.lane, "*"]]);
  }
}

function nodeColumn(mark: string, { process, role, leader, term }: LaneState): string {
  if (process === "down") return `${mark}--`;
  const roleAndTerm = role === null ? "?" : `${roleLetter({ role, leader })}${term ?? ""}`;
  return `${mark}${roleAndTerm}${process === "paused" ? "=" : ""}`;
}

/** Only leaders get a capital letter, so that they stand out. */
function roleLetter({ role, leader }: { role: string; leader: boolean }): string {
  return leader ? "L" : oneLine(role, 40).slice(0, 1).toLowerCase() || "?";
}

function headingOf(node: string): string {
  return ` ${oneLine(node, 40)}`;
}

function lineOf(time: string, columns: readonly string[], text: string): string {
  const head = `${time.padStart(TIME_WIDTH)}${BAR}${columns.map((column) => padded(column, COLUMN_WIDTH)).join("")}${BAR}`;
  const width = Math.max(MIN_TEXT_WIDTH, LINE_WIDTH - head.length);
  return `${head}${truncate(text, width)}`.trimEnd();
}

/** Pads or truncates to exactly `width` characters, ending with a space. */
function padded(text: string, width: number): string {
  return truncate(text, width - 1).padEnd(width);
}

function truncate(text: string, width: number): string {
  if (text.length <= width) return text;
  return `${text.slice(0, width - 1).replace(/[\ud800-\udbff]$/, "?")}…`;
}

function legend(trace: Trace, roles: ReadonlyMap<string, string>): readonly string[] {
  const letters = [...roles].map(([letter, role]) => `${letter} ${oneLine(role, 30)}`);
  const keywords = EVENT_KEYWORDS.filter(([word]) => word !== "log" || trace.isOfServices);
  const words = keywords.map(([word, meaning]) => `# ${word.padEnd(6)} ${meaning}`);
  const dropped =
    trace.droppedCount > 0 ? [`# The first ${trace.droppedCount} events were dropped.`] : [];
  return [
    "# Each node's column shows its role and term after the event.",
    truncate(`# ${[...letters, "? role unknown", "-- down", "= paused"].join(", ")}`, LINE_WIDTH),
    "# * event on this node, > sender, < receiver, x intended receiver, ! affected by the fault",
    ...words,
    ...dropped,
  ];
}
