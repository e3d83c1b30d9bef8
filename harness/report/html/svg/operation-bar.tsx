import { type Operation, outcomeOf } from "../../../core/history/history.ts";
import { positionText } from "../../../core/history/op.ts";
import type { TimeNs } from "../../../core/ids.ts";
import { durationText, momentText } from "../../../core/text/numbers.ts";
import { callText, resultText, whereText } from "../../text/operations.ts";
import type { Plot } from "./time-frame.tsx";

/** Minimum bar width in pixels, so that very short operations stay visible. */
const MIN_WIDTH = 3;

interface OperationBarProps {
  readonly operation: Operation;
  readonly plot: Plot;
  /** The range of the axis. The bar is clipped to it. */
  readonly fromNs: TimeNs;
  readonly toNs: TimeNs;
  readonly y: number;
  readonly height: number;
  /** `proof` highlights the operation that has no valid position in the order. */
  readonly emphasis: "proof" | "plain";
}

/**
 * Draws an operation from invocation to completion. An indeterminate operation continues to the right edge as a dotted
 * line, because it can take effect at any later time.
 */
export function OperationBar(props: OperationBarProps) {
  const { operation, plot, fromNs, toNs, y, height, emphasis } = props;
  const outcome = outcomeOf(operation);
  const { invoke, completion } = operation;
  const clamp = (time: TimeNs): TimeNs => Math.min(toNs, Math.max(fromNs, time));
  const left = plot.x(clamp(invoke.time));
  const right = plot.x(clamp(completion?.time ?? toNs));
  const width = Math.max(MIN_WIDTH, right - left);
  const x = Math.min(left, plot.right - width);
  return (
    <g class={`bar bar-${outcome} bar-${emphasis}`}>
      <title>{describeOperation(operation)}</title>
      <rect x={x} y={y} width={width} height={height} rx={2} />
      {outcome === "info" && right < plot.right ? (
        <line x1={right} x2={plot.right} y1={y + height / 2} y2={y + height / 2} />
      ) : null}
    </g>
  );
}

/** A one-line description for the tooltip. */
function describeOperation(operation: Operation): string {
  const { invoke, completion } = operation;
  const end = completion
    ? `${momentText(completion.time)}, ${durationText(completion.time - invoke.time)}`
    : "never";
  const call = `${whereText(operation)} ${callText(invoke, 60)} → ${resultText(operation, 60)}`;
  return `${call} (${positionText(invoke)}, ${momentText(invoke.time)} – ${end})`;
}
