import type { Trace, TraceEvent } from "../../core/history/trace.ts";
import { oneLine } from "../../core/text/visible.ts";
import { fitting } from "../html/svg/time-frame.tsx";
import type { CausalFrame } from "./causal-frame.ts";
import { eventText, exactSeconds } from "./event-text.ts";
import type { LaneState } from "./lane-states.ts";
import { type NodeSegment, nodeSegments } from "./node-segments.ts";

const SEGMENT_HEIGHT = 14;
const SYNC_HEIGHT = 5;
const CROSS = 6;
const OUTPUT_ROW = 11;
const OUTPUT_WIDTH = 400;

interface NodeLaneProps {
  readonly trace: Trace;
  readonly frame: CausalFrame;
  readonly node: string;
  readonly byId: ReadonlyMap<number, TraceEvent>;
}

/** A node's lane, colored by role, with gaps while the node is down and a tick for each completed sync. */
export function NodeLane({ trace, frame, node, byId }: NodeLaneProps) {
  const y = frame.y(node) ?? 0;
  const own = trace.events.filter((event) => event.lane === node && !frame.isBefore(event));
  return (
    <g>
      {nodeSegments(trace, node).map((segment, i) => (
        <Segment key={i} frame={frame} segment={segment} node={node} y={y} />
      ))}
      {own.map((event) => (
        <Mark key={event.id} event={event} y={y} x={frame.x(event)} text={eventText(event, byId)} />
      ))}
      <Output frame={frame} events={own} y={y} />
    </g>
  );
}

interface OutputProps {
  readonly frame: CausalFrame;
  readonly events: readonly TraceEvent[];
  readonly y: number;
}

/** Writes each console line below the lane, in two alternating rows, as far as the next line of its row. */
function Output({ frame, events, y }: OutputProps) {
  const lines = events.filter((event) => event.kind === "output");
  return (
    <>
      {lines.map((line, i) => {
        const [x, next] = [frame.x(line), lines[i + 2]];
        const bottom = y + SEGMENT_HEIGHT / 2 + OUTPUT_ROW * (1 + (i % 2));
        const width = Math.min(OUTPUT_WIDTH, (next ? frame.x(next) : frame.width) - x - 8);
        return (
          <g key={line.id} class={`causal-output causal-${line.stream}`}>
            <title>{oneLine(line.text, 500)}</title>
            <path d={`M${x} ${y}V${bottom}`} />
            <text class="causal-name" x={x + 3} y={bottom}>
              {fitting(oneLine(line.text, 100), width)}
            </text>
          </g>
        );
      })}
    </>
  );
}

interface SegmentProps {
  readonly frame: CausalFrame;
  readonly segment: NodeSegment;
  readonly node: string;
  readonly y: number;
}

function Segment({ frame, segment: { state, from, to }, node, y }: SegmentProps) {
  const x = from ? frame.x(from) : frame.left;
  const width = (to ? frame.x(to) : frame.right) - x;
  const isUp = state.process !== "down" && to?.kind !== "started";
  if (width <= 0 || !isUp) return null;
  const label = stateLabel(state);
  const since = from ? ` from ${exactSeconds(from.atUs)} s` : "";
  return (
    <g class={`causal-node ${classOf(state)}`}>
      <title>{`${oneLine(node, 40)}: ${label}${since}`}</title>
      <rect x={x} y={y - SEGMENT_HEIGHT / 2} width={width} height={SEGMENT_HEIGHT} />
      <text class="causal-label" x={x + 4} y={y + 4}>
        {fitting(label, width - 6)}
      </text>
    </g>
  );
}

function stateLabel({ process, role, term }: LaneState): string {
  const words = [role === null ? "starting" : oneLine(role, 30), term === null ? "" : String(term)];
  if (process === "paused") words.push("paused");
  return words.filter((word) => word !== "").join(" ");
}

/** Steady-state roles. `running` and `service` are used for nodes that report no role. */
const STEADY_ROLES: readonly string[] = ["follower", "running", "service"];

/** Any other non-leader role, such as candidate, is drawn as transitional. */
function classOf({ process, role, leader }: LaneState): string {
  if (process === "paused") return "causal-paused";
  if (leader) return "causal-leader";
  return role === null || STEADY_ROLES.includes(role) ? "causal-follower" : "causal-between";
}

interface MarkProps {
  readonly event: TraceEvent;
  readonly x: number;
  readonly y: number;
  readonly text: string;
}

function Mark({ event, x, y, text }: MarkProps) {
  const edge = y + SEGMENT_HEIGHT / 2;
  switch (event.kind) {
    case "synced":
      return <path class="causal-sync" d={`M${x} ${edge}V${edge + SYNC_HEIGHT}`} />;
    case "ended":
    case "power-lost":
      return (
        <g class="causal-end">
          <title>{text}</title>
          <path
            d={`M${x - CROSS} ${y - CROSS}L${x + CROSS} ${y + CROSS}M${x - CROSS} ${y + CROSS}L${x + CROSS} ${y - CROSS}`}
          />
        </g>
      );
    case "started":
      return (
        <g class="causal-start">
          <title>{text}</title>
          <path d={`M${x} ${y - 10}V${y + 10}`} />
        </g>
      );
    default:
      return null;
  }
}
