import type { Operation } from "../../core/history/history.ts";
import type { TimeNs } from "../../core/ids.ts";
import type { Placement } from "../../core/verdicts/verdict.ts";
import type { Plot } from "./svg/time-frame.tsx";

interface PlacementDrawingProps {
  readonly placement: Placement;
  readonly operations: readonly Operation[];
  readonly plot: Plot;
  readonly rowHeight: number;
}

/** Draws a valid partial order as a line through possible linearization points. */
export function PlacementDrawing(props: PlacementDrawingProps) {
  const { placement, operations, plot, rowHeight } = props;
  const points = linearizationPoints(placement, operations).map(({ row, time }) => ({
    x: plot.x(time),
    y: plot.top + (row + 0.5) * rowHeight,
  }));
  const stuck = operations.findIndex(({ invoke }) => invoke.index === placement.stuck);
  const stuckX = plot.x(operations[stuck]?.invoke.time ?? 0);
  const isAtLeft = stuckX - plot.left < 100;
  const path = points.map(({ x, y }, at) => `${at === 0 ? "M" : "L"}${x} ${y}`).join("");
  return (
    <g class="placement">
      <title>Possible linearization points of the other operations</title>
      {points.length > 1 ? <path class="placement-line" d={path} /> : null}
      {points.map(({ x, y }, at) => (
        <circle key={at} cx={x} cy={y} r={4} />
      ))}
      {stuck < 0 ? null : (
        <text
          class="placement-stuck"
          x={isAtLeft ? stuckX + 14 : stuckX - 8}
          y={plot.top + (stuck + 0.5) * rowHeight + 4}
          text-anchor={isAtLeft ? "start" : "end"}
        >
          no valid order
        </text>
      )}
    </g>
  );
}

/** The earliest linearization points: each operation's invocation, or the previous point if that is later. */
export function linearizationPoints(
  { order }: Placement,
  operations: readonly Operation[],
): readonly { readonly row: number; readonly time: TimeNs }[] {
  let latest = 0;
  return order.flatMap((index) => {
    const row = operations.findIndex(({ invoke }) => invoke.index === index);
    const operation = operations[row];
    if (!operation) return [];
    latest = Math.max(latest, operation.invoke.time);
    return [{ row, time: latest }];
  });
}
