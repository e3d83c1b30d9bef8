import type { Op } from "../../core/history/op.ts";
import type { Trace, TraceEvent } from "../../core/history/trace.ts";
import { countOf } from "../../core/text/numbers.ts";
import { Notes, Section } from "../html/parts.tsx";
import type { RunData } from "../run-data.ts";
import { nodeOf } from "../text/operations.ts";
import { CausalDrawing } from "./causal-drawing.tsx";
import { renderCausalLog } from "./causal-log.ts";
import { causalTargets } from "./causal-targets.ts";
import { eventsAround } from "./events-around.ts";
import { MessageLegend } from "./message-legend.tsx";
import { messageNames } from "./message-names.ts";

/** Maximum number of events to draw, regardless of the run's length. */
const MAX_EVENTS = 240;

interface MessagesSectionProps {
  readonly data: RunData;
  readonly messages: Trace;
}

/** Messages between nodes, services and clients around the time of the failure. */
export function MessagesSection({ data, messages }: MessagesSectionProps) {
  const { what, targets } = focusOf(messages, data);
  const events = messages.events.filter(({ kind }) => kind !== "local");
  const around = eventsAround({ ...messages, events }, targets, MAX_EVENTS);
  const names = messageNames(around);
  const logged = { ...around, events: around.events.filter(({ kind }) => kind !== "state") };
  return (
    <Section id="messages" title="Messages">
      <p>
        {what}. The axis shows event order, not elapsed time. Hover over an element for details.
      </p>
      <MessageLegend names={names} />
      <CausalDrawing
        trace={around}
        names={names}
        maxColumns={around.events.length}
        marked={new Set(targets)}
      />
      <Notes notes={notesOf(messages, around)} />
      <details>
        <summary>Event log</summary>
        <pre class="causal-log">{renderCausalLog(logged)}</pre>
      </details>
    </Section>
  );
}

interface Focus {
  readonly what: string;
  readonly targets: readonly number[];
}

function focusOf(messages: Trace, { verdict }: RunData): Focus {
  if (verdict.valid === false)
    return {
      what: "Messages around the counterexample's operations, which are highlighted",
      targets: causalTargets(messages, verdict),
    };
  const end = messages.events.find((event) => event.kind === "ended" && event.why !== null);
  if (end !== undefined) return { what: "Messages around the first node crash", targets: [end.id] };
  const [stuck] = messages.stacks ?? [];
  const isOwn = (op: Op) => (nodeOf({ invoke: op, completion: op }) ?? stuck?.node) === stuck?.node;
  const success =
    stuck &&
    messages.events.findLast((it) => it.kind === "returned" && it.op.type === "ok" && isOwn(it.op));
  if (success)
    return { what: `Messages around the last success of ${stuck.node}`, targets: [success.id] };
  return {
    what: "The first messages of the run",
    targets: messages.events.slice(0, 1).map(({ id }) => id),
  };
}

function notesOf(messages: Trace, around: Trace): readonly string[] {
  const { droppedCount, events, unwrittenCount = 0 } = messages;
  const shown = around.events.filter(isMessage).length;
  const all = events.filter(isMessage).length;
  const notes = ["A cross marks a lost message. Its label gives the cause."];
  if (messages.isOfServices)
    notes.push(
      "The lane client has the requests of all clients. A cross on a node's lane marks a crash or a power loss. Below the lane, ticks mark completed disk syncs, and italic text is its console output.",
    );
  if (shown < all) notes.push(`Showing ${shown} of ${countOf(all, "message")}.`);
  if (unwrittenCount > 0)
    notes.push(
      `${countOf(unwrittenCount, "more message")} arrived too fast to be recorded, so the diagram may have gaps.`,
    );
  if (droppedCount > 0)
    notes.push(`The trace omits the first ${countOf(droppedCount, "event")} of the run.`);
  return notes;
}

function isMessage({ kind }: TraceEvent): boolean {
  return kind === "received" || kind === "lost";
}
