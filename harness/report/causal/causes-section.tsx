import type { Trace } from "../../core/history/trace.ts";
import { countOf } from "../../core/text/numbers.ts";
import { Notes, Section } from "../html/parts.tsx";
import type { RunData } from "../run-data.ts";
import { CausalDrawing } from "./causal-drawing.tsx";
import { renderCausalLog } from "./causal-log.ts";
import { causalSlice } from "./causal-slice.ts";
import { causalTargets } from "./causal-targets.ts";
import { MessageLegend } from "./message-legend.tsx";
import { messageNames } from "./message-names.ts";

const MAX_COLUMNS = 300;
const MAX_LOG_EVENTS = 2_000;

interface CausesSectionProps {
  readonly data: RunData;
  readonly trace: Trace;
}

/** The events that led to the violation, as a Lamport diagram and as a log. */
export function CausesSection({ data, trace }: CausesSectionProps) {
  const slice = causalSlice(trace, causalTargets(trace, data.verdict));
  const names = messageNames(slice);
  const logged = { ...slice, events: slice.events.slice(-MAX_LOG_EVENTS) };
  return (
    <Section id="causes" title="Causal trace">
      <p>
        This Lamport diagram shows only the events that could have led to the violation. The axis
        shows event order, not elapsed time. Hover over an element for details.
      </p>
      <MessageLegend names={names} />
      <CausalDrawing trace={slice} names={names} maxColumns={MAX_COLUMNS} />
      <Notes notes={notesOf(trace, slice)} />
      <details>
        <summary>Event log</summary>
        <pre class="causal-log">{renderCausalLog(logged)}</pre>
      </details>
    </Section>
  );
}

function notesOf(trace: Trace, slice: Trace): readonly string[] {
  const notes = [
    "A cross marks a node going down or a lost message. Ticks below a lane mark completed disk syncs.",
  ];
  const hidden = receiptCount(trace) - receiptCount(slice);
  if (hidden > 0)
    notes.push(`${countOf(hidden, "unrelated message")} ${hidden === 1 ? "is" : "are"} omitted.`);
  if (slice.events.length > MAX_LOG_EVENTS)
    notes.push(
      `The log shows the last ${MAX_LOG_EVENTS} of ${countOf(slice.events.length, "event")}.`,
    );
  const columns = slice.events.filter(({ kind }) => kind !== "synced" && kind !== "state").length;
  if (columns > MAX_COLUMNS)
    notes.push(`The diagram shows the last ${MAX_COLUMNS} of ${countOf(columns, "event")}.`);
  if (trace.droppedCount > 0)
    notes.push(`The trace omits the first ${countOf(trace.droppedCount, "event")} of the run.`);
  return notes;
}

function receiptCount({ events }: Trace): number {
  return events.filter(({ kind }) => kind === "received").length;
}
