import type { Trace, TraceEvent } from "../../core/history/trace.ts";
import { oneLine } from "../../core/text/visible.ts";
import { eventText, exactSeconds } from "../causal/event-text.ts";
import { localText, messageText } from "./program-steps.ts";
import { framesText } from "./step.ts";
import { TraceIndex } from "./trace-index.ts";

const TEXT_CHARS = 500;

/** An event as `replay --trace` shows it. */
export interface TraceRow {
  readonly event: number;
  readonly atUs: number;
  readonly node: string;
  readonly kind: string;
  readonly text: string;
  /** The lines that say most about the event: the user's, and then a package's. */
  readonly source: readonly string[];
  /** All known lines, innermost first. */
  readonly stack: readonly string[];
}

export interface TraceFilter {
  /** Default: all. */
  readonly nodes?: readonly string[] | undefined;
  readonly fromUs: number;
  readonly toUs: number;
}

export function traceRows(trace: Trace, { fromUs, nodes, toUs }: TraceFilter): readonly TraceRow[] {
  const index = new TraceIndex(trace);
  const isWanted = (event: TraceEvent): boolean => {
    const involved = event.kind === "fault" ? [event.lane, ...event.nodes] : [event.lane];
    // Programs report no state. Their one `state` event only colors their lane in the report.
    if (event.atUs < fromUs || event.atUs > toUs || (trace.isOfServices && event.kind === "state"))
      return false;
    return nodes === undefined || involved.some((node) => nodes.includes(node));
  };
  return trace.events.filter(isWanted).map((event) => {
    const { atUs, id, lane: node } = event;
    const crash = event.kind === "ended" ? event.crash : undefined;
    const { frames, stack } = index.codeOf(crash?.created?.stack ?? crash?.stack ?? event.stack);
    const [kind = "", ...words] = eventText(event, index.byId).split(/ +/);
    const text = textOf(event) ?? words.slice(words[0] === node ? 1 : 0).join(" ");
    const [source, all] = [frames, stack].map((some) => some.map((it) => framesText([it])));
    return { event: id, atUs, node, kind, text, source: source ?? [], stack: all ?? [] };
  });
}

/** Unlike the report's event log, a trace shows the whole of each message. */
function textOf(event: TraceEvent): string | null {
  if (event.kind === "local") return oneLine(localText(event), TEXT_CHARS);
  if (event.kind === "sent") return oneLine(`to ${event.to}: ${messageText(event)}`, TEXT_CHARS);
  return event.kind === "received"
    ? oneLine(`from ${event.from}: ${messageText(event)}`, TEXT_CHARS)
    : null;
}

export function traceLine({ atUs, event, kind, node, source, text }: TraceRow): string {
  const head = `${`#${event}`.padStart(7)} ${exactSeconds(atUs).padStart(11)} s`;
  const cells = [head, oneLine(node, 40).padEnd(9), kind.padEnd(6), text.padEnd(60)];
  return `${cells.join("  ")}  ${oneLine(source.join(" via "), 300)}`.trimEnd();
}
