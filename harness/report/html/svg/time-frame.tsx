import type { ComponentChildren } from "preact";
import { NS_PER_S, type TimeNs } from "../../../core/ids.ts";
import { durationText, momentText } from "../../../core/text/numbers.ts";
import { clip, oneLine } from "../../../core/text/visible.ts";
import type { Band } from "../../facts/leader-terms.ts";
import { linearScale, niceTicks, type Scale, secondsTexts } from "./scale.ts";

const FRAME_WIDTH = 1080;
/** Roughly the width of a phone, so that text is not scaled down. */
const NARROW_WIDTH = 360;
/** Minimum distance between axis ticks. */
const TICK_ROOM = 108;
const RIGHT_MARGIN = 14;
const FAULT_ROW = 20;
const AXIS_HEIGHT = 24;
/** Approximate character width of the small fonts, used to estimate how much text fits. */
const CHAR_WIDTH = 6.3;
const STRONG_CHAR_WIDTH = 7.4;
export const MONO_CHAR_WIDTH = 7;
const COLORED_FAULTS = ["partition", "kill", "pause"];

/** The plot area inside a {@link TimeFrame}. */
export interface Plot {
  readonly x: Scale;
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
}

interface TimeFrameProps {
  /** A description for screen readers. */
  readonly label: string;
  readonly fromNs: TimeNs;
  readonly toNs: TimeNs;
  readonly windows: readonly Band[];
  /** Width of the label column on the left. */
  readonly gutter: number;
  readonly plotHeight: number;
  /** Marks the version that replaces the wide diagram on narrow screens. */
  readonly isNarrow?: boolean;
  readonly children: (plot: Plot) => ComponentChildren;
}

/** A time axis and plot area, with one row per fault type above the plot and fault bands behind it. */
export function TimeFrame(props: TimeFrameProps) {
  const { label, fromNs, toNs, gutter, plotHeight, isNarrow = false, children } = props;
  const width = isNarrow ? NARROW_WIDTH : FRAME_WIDTH;
  const windows = props.windows.filter((w) => w.fromNs <= toNs && (w.toNs ?? toNs) >= fromNs);
  const faults = [...new Set(windows.map(({ fault }) => fault))];
  const top = faults.length * FAULT_ROW + 6;
  const plot: Plot = {
    x: linearScale(fromNs, toNs, gutter, width - RIGHT_MARGIN),
    left: gutter,
    right: width - RIGHT_MARGIN,
    top,
    bottom: top + plotHeight,
  };
  return (
    <div class={isNarrow ? "drawing narrow" : "drawing"}>
      <svg viewBox={`0 0 ${width} ${plot.bottom + AXIS_HEIGHT}`} role="img" aria-label={label}>
        <title>{label}</title>
        {windows.map((window, i) => (
          <FaultBand
            key={i}
            window={window}
            plot={plot}
            fromNs={fromNs}
            toNs={toNs}
            row={faults.indexOf(window.fault)}
          />
        ))}
        {faults.map((fault, row) => (
          <text
            key={fault}
            class="tick strong"
            x={gutter - 8}
            y={row * FAULT_ROW + 14}
            text-anchor="end"
          >
            {clip(oneLine(fault, 40), Math.max(4, Math.floor((gutter - 8) / STRONG_CHAR_WIDTH)))}
          </text>
        ))}
        <TimeAxis plot={plot} fromNs={fromNs} toNs={toNs} />
        {children(plot)}
      </svg>
    </div>
  );
}

function faultClass(fault: string): string {
  return COLORED_FAULTS.includes(fault) ? `fault-${fault}` : "fault-other";
}

/** Truncates `text` to fit `width`. Returns an empty string if too little of it fits. */
export function fitting(text: string, width: number, charWidth = CHAR_WIDTH): string {
  const chars = Math.floor(width / charWidth);
  if (text.length <= chars) return text;
  return chars < 6 ? "" : `${text.slice(0, chars - 1)}…`;
}

interface FaultBandProps {
  readonly window: Band;
  readonly row: number;
  readonly plot: Plot;
  readonly fromNs: TimeNs;
  readonly toNs: TimeNs;
}

function FaultBand({ window, row, plot, fromNs, toNs }: FaultBandProps) {
  const left = plot.x(Math.max(fromNs, window.fromNs));
  const width = Math.max(1.5, plot.x(Math.min(toNs, window.toNs ?? toNs)) - left);
  const y = row * FAULT_ROW + 2;
  const healed =
    window.toNs === null
      ? "the end of the run"
      : `${momentText(window.toNs)}, ${durationText(window.toNs - window.fromNs)}`;
  const description = oneLine(window.description, 200);
  return (
    <g class={window.isTerm ? "term" : faultClass(window.fault)}>
      <title>{`${oneLine(window.fault, 40)} ${description}: ${momentText(window.fromNs)} – ${healed}`}</title>
      <rect
        class="fault-band"
        x={left}
        y={plot.top}
        width={width}
        height={plot.bottom - plot.top}
      />
      <rect class="fault-bar" x={left} y={y} width={width} height={FAULT_ROW - 4} rx={3} />
      <text class="fault-label" x={left + 5} y={y + 12}>
        {fitting(description, width - 10)}
      </text>
    </g>
  );
}

function TimeAxis({ plot, fromNs, toNs }: { plot: Plot; fromNs: TimeNs; toNs: TimeNs }) {
  const most = Math.max(2, Math.floor(plot.right / TICK_ROOM));
  const ticks = niceTicks(fromNs / NS_PER_S, toNs / NS_PER_S, most);
  const texts = secondsTexts(ticks);
  return (
    <g>
      <line class="axis" x1={plot.left} x2={plot.right} y1={plot.bottom} y2={plot.bottom} />
      {ticks.map((seconds, at) => {
        const x = plot.x(seconds * NS_PER_S);
        return (
          <g key={seconds}>
            <line class="grid" x1={x} x2={x} y1={plot.top} y2={plot.bottom + 4} />
            <text class="tick" x={x} y={plot.bottom + 17} text-anchor="middle">
              {texts[at]}
            </text>
          </g>
        );
      })}
    </g>
  );
}
