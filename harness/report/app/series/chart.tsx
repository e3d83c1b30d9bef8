import { useEffect, useRef } from "preact/hooks";
import uPlot from "uplot";
import { secondsTexts } from "../../html/svg/scale.ts";
import type { Colors } from "../colors.ts";
import { currentColors, onSchemeChange } from "../colors.ts";
import type { Store } from "../store.ts";
import type { Span } from "../timeline/view.ts";
import { drawBands, drawViewMarkers } from "./bands.ts";

/** One line of a chart, drawn over the shared time axis. */
export interface LineSpec {
  readonly label: string;
  readonly color: (colors: Colors) => string;
  readonly dash?: readonly number[];
  readonly filled?: boolean;
  readonly values: ArrayLike<number | null>;
}

export interface ChartSpec {
  readonly title: string;
  /** A description for screen readers. */
  readonly summary: string;
  readonly timesS: ArrayLike<number>;
  readonly lines: readonly LineSpec[];
  readonly format: (value: number) => string;
  /** Draw steps: each value holds until the next one. */
  readonly isStepped?: boolean;
  /** A fixed range for the y-axis. Default: the range of the values. */
  readonly range?: readonly [number, number];
  readonly isLogarithmic?: boolean;
  /** Draws additional content below the lines. */
  readonly under?: (plot: uPlot, colors: Colors, store: Store) => void;
}

const HEIGHT = 150;
const AXIS_WIDTH = 92;
const TIME_AXIS_HEIGHT = 30;
/** Debounce delay. Redrawing charts while the timeline is dragged would drop frames. */
const SETTLE_MS = 60;

interface ChartProps {
  readonly store: Store;
  readonly spec: ChartSpec;
}

/** A time-series chart that shares the timeline's fault bands and cursor, and outlines its visible range. */
export function Chart({ store, spec }: ChartProps) {
  const host = useRef<HTMLDivElement>(null);
  useEffect(() => {
    const { current } = host;
    if (!current) return;
    let stop = mount(current, store, spec);
    const stopScheme = onSchemeChange(() => {
      stop();
      stop = mount(current, store, spec);
    });
    return () => {
      stopScheme();
      stop();
    };
  }, [store, spec]);
  return (
    <figure class="chart">
      <figcaption>{spec.title}</figcaption>
      <div ref={host} role="img" aria-label={`${spec.title}. ${spec.summary}`} />
    </figure>
  );
}

function mount(host: HTMLElement, store: Store, spec: ChartSpec): () => void {
  const colors = currentColors();
  const data = [spec.timesS, ...spec.lines.map(({ values }) => values)];
  const plot = new uPlot(optionsOf(host, store, spec, colors), data as uPlot.AlignedData, host);
  let timer: ReturnType<typeof setTimeout> | undefined;
  let shown = store.state;
  const follow = (): void => {
    const { state } = store;
    if (state.view !== shown.view || state.chartSpan !== shown.chartSpan) {
      clearTimeout(timer);
      timer = setTimeout(() => setSpan(plot, store), SETTLE_MS);
    }
    if (state.cursorUs !== shown.cursorUs) moveCursor(plot, state.cursorUs);
    shown = state;
  };
  const resized = new ResizeObserver(() =>
    plot.setSize({ width: host.clientWidth, height: HEIGHT }),
  );
  resized.observe(host);
  const unsubscribe = store.subscribe(follow);
  return () => {
    clearTimeout(timer);
    resized.disconnect();
    unsubscribe();
    plot.destroy();
  };
}

/** Redraws even if the span is unchanged, because the outline of the view may have moved. */
function setSpan(plot: uPlot, { state }: Store): void {
  plot.setScale("x", { min: state.chartSpan.fromUs / 1e6, max: state.chartSpan.toUs / 1e6 });
}

/** Moves the cursor without firing hooks, because the change came from the store. */
function moveCursor(plot: uPlot, cursorUs: number | null): void {
  const left = cursorUs === null ? -10 : plot.valToPos(cursorUs / 1e6, "x");
  plot.setCursor({ left, top: cursorUs === null ? -10 : 0 }, false);
  if (cursorUs !== null) plot.setLegend({ idx: plot.valToIdx(cursorUs / 1e6) }, false);
}

function optionsOf(
  host: HTMLElement,
  store: Store,
  spec: ChartSpec,
  colors: Colors,
): uPlot.Options {
  const { lines, format, range, isLogarithmic = false, isStepped = false } = spec;
  const axis = { stroke: colors.muted, grid: { stroke: colors.line, width: 1 }, font: FONT };
  const stepped = isStepped ? uPlot.paths.stepped?.({ align: 1 }) : undefined;
  return {
    width: Math.max(200, host.clientWidth),
    height: HEIGHT,
    legend: { live: true, markers: { dash: (_, line) => borderOf(lines[line - 1]) } },
    cursor: { y: false, drag: { x: true, y: false, setScale: false }, points: { size: 5 } },
    scales: {
      x: { time: false, range: () => secondsOf(store.state.chartSpan) },
      y: {
        distr: isLogarithmic ? 3 : 1,
        ...(range && { range: [range[0], range[1]] as [number, number] }),
      },
    },
    axes: [
      { ...axis, size: TIME_AXIS_HEIGHT, values: (_, ticks) => [...secondsTexts(ticks)] },
      {
        ...axis,
        size: AXIS_WIDTH,
        ...(isLogarithmic && {
          filter: wholeDecades,
          grid: { ...axis.grid, filter: wholeDecades },
        }),
        values: (_, ticks) => ticks.map((tick) => (tick === null ? "" : format(tick))),
      },
    ],
    series: [
      { label: "time", value: (_, value) => (value == null ? "–" : `${value.toFixed(3)} s`) },
      ...lines.map(({ label, color, dash, filled }) => ({
        label,
        stroke: color(colors),
        width: 1.5,
        points: { show: false },
        ...(dash && { dash: [...dash] }),
        ...(filled && { fill: `${color(colors)}33` }),
        ...(stepped && { paths: stepped }),
        value: (_: uPlot, value: number | null) => (value == null ? "–" : format(value)),
      })),
    ],
    hooks: {
      drawClear: [(plot) => drawBands(plot, store, colors)],
      draw: [(plot) => drawViewMarkers(plot, store, colors)],
      ...(spec.under && { drawAxes: [(plot) => spec.under?.(plot, colors, store)] }),
      setCursor: [(plot) => publishCursor(plot, store)],
      setSelect: [(plot) => zoomToSelection(plot, store)],
    },
  };
}

function secondsOf({ fromUs, toUs }: Span): [number, number] {
  return [fromUs / 1e6, toUs / 1e6];
}

/** The CSS border style that makes a legend marker match its line. */
function borderOf(line: LineSpec | undefined): string {
  const [longest = 0] = [...(line?.dash ?? [])].sort((left, right) => right - left);
  return longest === 0 ? "solid" : longest > 3 ? "dashed" : "dotted";
}

function wholeDecades(_: uPlot, ticks: number[]): (number | null)[] {
  return ticks.map(wholeDecade);
}

function wholeDecade(tick: number): number | null {
  const exponent = Math.log10(tick);
  return Math.abs(exponent - Math.round(exponent)) < 1e-9 ? tick : null;
}

const FONT = '11px system-ui, -apple-system, "Segoe UI", sans-serif';

function publishCursor(plot: uPlot, store: Store): void {
  const { left } = plot.cursor;
  if (left === undefined || left === null || left < 0) return;
  store.set({ cursorUs: plot.posToVal(left, "x") * 1e6 });
}

function zoomToSelection(plot: uPlot, store: Store): void {
  const { left, width } = plot.select;
  if (width < 4) return;
  const from = plot.posToVal(left, "x") * 1e6;
  const to = plot.posToVal(left + width, "x") * 1e6;
  const view = { fromUs: Math.max(0, from), toUs: Math.min(store.facts.endUs, to) };
  store.set({ view, chartSpan: view });
  plot.setSelect({ left: 0, top: 0, width: 0, height: 0 }, false);
}
