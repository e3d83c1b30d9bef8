import type { Trace, TraceEvent } from "../../core/history/trace.ts";
import { countOf } from "../../core/text/numbers.ts";
import { oneLine } from "../../core/text/visible.ts";
import { type CausalFrame, causalFrame } from "./causal-frame.ts";
import { ClientLane } from "./client-lane.tsx";
import { eventsById, eventText, exactSeconds } from "./event-text.ts";
import { FaultRows } from "./fault-rows.tsx";
import { MessageArrows } from "./message-arrows.tsx";
import { NodeLane } from "./node-lane.tsx";

const AXIS_HEIGHT = 26;
/** Columns between axis labels, enough to fit a timestamp. */
const COLUMNS_PER_TICK = 4;
const COLUMNS_PER_NAME = 10;

interface CausalDrawingProps {
  readonly trace: Trace;
  readonly names: ReadonlyMap<string, string>;
  readonly maxColumns: number;
  /** IDs of invocation or completion events whose operations are highlighted. Default: none. */
  readonly marked?: ReadonlySet<number>;
}

const NONE: ReadonlySet<number> = new Set();

/** A Lamport diagram: one lane per node and client, with messages as arrows, in event order. */
export function CausalDrawing({ trace, names, maxColumns, marked = NONE }: CausalDrawingProps) {
  const frame = causalFrame(trace, maxColumns);
  const byId = eventsById(trace);
  const height = frame.bottom + AXIS_HEIGHT;
  const label = `${countOf(frame.nodes.length, "node")} and ${countOf(frame.clients.length, "client")} over ${countOf(frame.columns.length, "event")}. The event log below has the same data.`;
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: scrollable regions must be keyboard-accessible
    <section class="drawing causal" tabIndex={0} aria-label="Lamport diagram">
      <svg
        viewBox={`0 0 ${frame.width} ${height}`}
        width={frame.width}
        height={height}
        role="img"
        aria-label={label}
      >
        <title>{label}</title>
        <FaultRows trace={trace} frame={frame} />
        <OrderAxis frame={frame} />
        {[...frame.clients, ...frame.nodes].map((lane) => (
          <LaneName key={lane} frame={frame} lane={lane} />
        ))}
        {frame.clients.map((lane) => (
          <ClientLane
            key={lane}
            trace={trace}
            frame={frame}
            lane={lane}
            byId={byId}
            marked={marked}
          />
        ))}
        {frame.nodes.map((node) => (
          <NodeLane key={node} trace={trace} frame={frame} node={node} byId={byId} />
        ))}
        {frame.nodes.map((node) => (
          <NamesBetween key={node} frame={frame} lane={node} />
        ))}
        <MessageArrows trace={trace} frame={frame} names={names} byId={byId} />
        {trace.events.map((event) =>
          event.kind === "violation" ? (
            <Violation key={event.id} frame={frame} event={event} what={eventText(event, byId)} />
          ) : null,
        )}
      </svg>
    </section>
  );
}

/** Labels a lane at both ends, because the diagram is usually wider than the screen. */
function LaneName({ frame, lane }: { readonly frame: CausalFrame; readonly lane: string }) {
  const y = (frame.y(lane) ?? 0) + 4;
  const name = oneLine(lane, 9);
  return (
    <>
      <text class="tick strong" x={frame.left - 10} y={y} text-anchor="end">
        {name}
      </text>
      <text class="tick strong" x={frame.right + 10} y={y}>
        {name}
      </text>
    </>
  );
}

/** Repeats the label along the lane, because on a phone both ends can be off screen. */
function NamesBetween({ frame, lane }: { readonly frame: CausalFrame; readonly lane: string }) {
  const y = (frame.y(lane) ?? 0) + 4;
  const places = frame.columns.filter((_, i) => i % COLUMNS_PER_NAME === COLUMNS_PER_NAME - 1);
  return (
    <>
      {places.map((event) => (
        <text key={event.id} class="causal-name" x={frame.x(event) + 4} y={y}>
          {oneLine(lane, 9)}
        </text>
      ))}
    </>
  );
}

function OrderAxis({ frame }: { readonly frame: CausalFrame }) {
  const ticks = frame.columns.filter((_, i) => i % COLUMNS_PER_TICK === 0);
  return (
    <g>
      <line class="axis" x1={frame.left} x2={frame.right} y1={frame.bottom} y2={frame.bottom} />
      {ticks.map((event) => (
        <g key={event.id}>
          <line
            class="grid"
            x1={frame.x(event)}
            x2={frame.x(event)}
            y1={frame.top}
            y2={frame.bottom + 4}
          />
          <text class="tick" x={frame.x(event)} y={frame.bottom + 18} text-anchor="middle">
            {`${exactSeconds(event.atUs)} s`}
          </text>
        </g>
      ))}
    </g>
  );
}

interface ViolationProps {
  readonly frame: CausalFrame;
  readonly event: TraceEvent;
  readonly what: string;
}

/** Marks an invariant violation with a line across all lanes and a ring on the violating node. */
function Violation({ frame, event, what }: ViolationProps) {
  const x = frame.x(event);
  const y = frame.y(event.lane);
  return (
    <g class="causal-breach">
      <title>{oneLine(what, 400)}</title>
      <line x1={x} x2={x} y1={frame.top} y2={frame.bottom} />
      {y === null ? null : <rect x={x - 8} y={y - 8} width={16} height={16} rx={8} />}
    </g>
  );
}
