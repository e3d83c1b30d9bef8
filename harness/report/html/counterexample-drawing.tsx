import type { FaultWindow } from "../../core/faults/faults.ts";
import type { Operation } from "../../core/history/history.ts";
import { NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import { countOf } from "../../core/text/numbers.ts";
import type { Placement } from "../../core/verdicts/verdict.ts";
import { letterOf } from "../text/letters.ts";
import { callText, resultText, whereText } from "../text/operations.ts";
import { PlacementDrawing } from "./placement-drawing.tsx";
import { OperationBar } from "./svg/operation-bar.tsx";
import { fitting, MONO_CHAR_WIDTH, type Plot, TimeFrame } from "./svg/time-frame.tsx";

const ROW = 26;
/** The left gutter holds each operation's letter, then its description, and grows to fit. */
const LETTER_WIDTH = 26;
const MIN_GUTTER = 120;
const MAX_GUTTER = 420;
/** On narrow screens, the gutter holds only letters and fault names. */
const NARROW_GUTTER = 84;
const CALL_CHARS = 28;
const RESULT_CHARS = 18;

interface CounterexampleDrawingProps {
  readonly operations: readonly Operation[];
  readonly windows: readonly FaultWindow[];
  readonly placement?: Placement | undefined;
  /** Default: the period of the operations. */
  readonly spanNs?: readonly [from: number, to: number];
}

/**
 * Draws a counterexample's operations on a time axis, one per row, with the overlapping faults. A second, narrow
 * version for phones omits the descriptions, which the table below also has.
 */
export function CounterexampleDrawing(props: CounterexampleDrawingProps) {
  return (
    <>
      <Drawing {...props} />
      <Drawing {...props} isNarrow />
    </>
  );
}

interface DrawingProps extends CounterexampleDrawingProps {
  readonly isNarrow?: boolean;
}

function Drawing({ operations, windows, placement, spanNs, isNarrow = false }: DrawingProps) {
  const first = Math.min(spanNs?.[0] ?? Infinity, ...operations.map(({ invoke }) => invoke.time));
  const last =
    spanNs?.[1] ?? Math.max(...operations.map((o) => o.completion?.time ?? o.invoke.time));
  const margin = Math.max(NS_PER_MS / 10, (last - first) * 0.06);
  const fromNs = Math.max(0, first - margin);
  const toNs = last + margin;
  const longest = Math.max(...operations.map((operation) => lineOf(operation).length));
  const wanted = LETTER_WIDTH + longest * MONO_CHAR_WIDTH + 16;
  const gutter = isNarrow ? NARROW_GUTTER : Math.min(MAX_GUTTER, Math.max(MIN_GUTTER, wanted));
  return (
    <TimeFrame
      label={`Timeline of the ${countOf(operations.length, "operation")} in this counterexample. The table below has the same data.`}
      fromNs={fromNs}
      toNs={toNs}
      windows={windows}
      gutter={gutter}
      isNarrow={isNarrow}
      plotHeight={operations.length * ROW}
    >
      {(plot) => (
        <>
          {operations.map((operation, row) => (
            <OperationRow
              key={operation.invoke.index}
              operation={operation}
              row={row}
              plot={plot}
              fromNs={fromNs}
              toNs={toNs}
              gutter={gutter}
              isStuck={operation.invoke.index === placement?.stuck}
            />
          ))}
          {placement ? (
            <PlacementDrawing
              placement={placement}
              operations={operations}
              plot={plot}
              rowHeight={ROW}
            />
          ) : null}
        </>
      )}
    </TimeFrame>
  );
}

interface OperationRowProps {
  readonly operation: Operation;
  readonly row: number;
  readonly plot: Plot;
  readonly fromNs: TimeNs;
  readonly toNs: TimeNs;
  readonly gutter: number;
  readonly isStuck: boolean;
}

function OperationRow({ operation, row, plot, fromNs, toNs, gutter, isStuck }: OperationRowProps) {
  const y = plot.top + row * ROW;
  return (
    <g data-at={row}>
      <line class="grid" x1={0} x2={plot.right} y1={y + ROW} y2={y + ROW} />
      <text class="letter" x={4} y={y + 17}>
        {letterOf(row)}
      </text>
      {gutter === NARROW_GUTTER ? null : (
        <text class="mono" x={LETTER_WIDTH} y={y + 17}>
          {fitting(lineOf(operation), gutter - LETTER_WIDTH - 12, MONO_CHAR_WIDTH)}
        </text>
      )}
      <OperationBar
        operation={operation}
        plot={plot}
        fromNs={fromNs}
        toNs={toNs}
        y={y + 6}
        height={ROW - 12}
        emphasis={isStuck ? "proof" : "plain"}
      />
    </g>
  );
}

function lineOf(operation: Operation): string {
  const call = brief(callText(operation.invoke), CALL_CHARS);
  return `${whereText(operation)}  ${call} → ${brief(resultText(operation), RESULT_CHARS)}`;
}

/** Truncates text. The table below shows it in full. */
function brief(text: string, chars: number): string {
  return text.length > chars ? `${text.slice(0, chars - 1)}…` : text;
}
