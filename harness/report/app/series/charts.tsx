import { useMemo } from "preact/hooks";
import { countOf, countText, durationText } from "../../../core/text/numbers.ts";
import type { Store } from "../store.ts";
import { boundsPointDrawer } from "./bounds-points.ts";
import { Chart, type ChartSpec, type LineSpec } from "./chart.tsx";
import { pointDrawer } from "./latency-points.ts";
import { OUTCOMES, type Quantile, quantileSeries, rateSeries } from "./series-data.ts";

const NODE_DASHES = [[], [8, 3], [3, 3], [10, 3, 2, 3], [2, 5]] as const;

/** Rates and percentiles of fewer operations, as in a shrunk run, show nothing that the timeline does not. */
const MIN_OPERATIONS = 20;

/** All time-series charts, stacked on a shared time axis. */
export function Charts({ store }: { readonly store: Store }) {
  const specs = useMemo(() => specsOf(store), [store]);
  if (specs.length === 0) return null;
  const hasFinding = store.facts.findings.some(({ atUs }) => atUs !== null);
  return (
    <div class="charts">
      <p class="note">
        {hasFinding
          ? "The triangle marks the violation. The outline marks the range shown in the timeline."
          : "The outline marks the range shown in the timeline."}{" "}
        Drag across a chart to zoom the charts and the timeline.
      </p>
      {specs.map((spec) => (
        <Chart key={spec.title} store={store} spec={spec} />
      ))}
    </div>
  );
}

function specsOf(store: Store): readonly ChartSpec[] {
  if (store.table.count < MIN_OPERATIONS) return [...boundsSpecs(store), ...clockSpecs(store)];
  return [
    ...boundsSpecs(store),
    latencySpec(store),
    ...rateSpecs(store),
    ...clockSpecs(store),
    ...messageSpecs(store),
  ];
}

/** A chart of observed values against their allowed bounds. */
function boundsSpecs({ facts: { boundsChart } }: Store): readonly ChartSpec[] {
  if (boundsChart === null) return [];
  const { title, labels, bounds, seen, wrong } = boundsChart;
  const shown = [...seen, ...wrong].map(([, value]) => value);
  const values = [...bounds.flatMap(([, least, most]) => [least, most]), ...shown];
  const [low, high] = [smallest(values, 0), Math.max(1, largest(values))];
  return [
    {
      title,
      summary: `${countOf(shown.length, "value")}, ${countText(wrong.length)} invalid`,
      timesS: bounds.map(([atUs]) => atUs / 1e6),
      isStepped: true,
      format: (value) => countText(Math.round(value)),
      range: [low, high + (high - low) * 0.06],
      lines: [
        { label: labels[0], values: bounds.map(([, least]) => least), color: ({ text }) => text },
        {
          label: labels[1],
          values: bounds.map(([, , most]) => most),
          dash: [5, 3],
          color: ({ muted }) => muted,
        },
      ],
      under: boundsPointDrawer(boundsChart),
    },
  ];
}

function latencySpec(store: Store): ChartSpec {
  const { table, facts } = store;
  const { middleS, ms } = quantileSeries(table, facts.endUs);
  const line = (quantile: Quantile, dash: readonly number[]): LineSpec => ({
    label: `${quantile} (ok)`,
    dash,
    values: ms[quantile],
    color: ({ text }) => text,
  });
  return {
    title: "Latency by invocation time",
    summary: `Highest 99th percentile: ${milliseconds(largest(ms.p99))}`,
    timesS: middleS,
    lines: [line("p50", []), line("p95", [6, 3]), line("p99", [2, 3])],
    format: milliseconds,
    isLogarithmic: true,
    under: pointDrawer(),
    range: latencyRange(store),
  };
}

/** The powers of ten that enclose all latencies. */
function latencyRange({ table: { count, startUs, endUs } }: Store): readonly [number, number] {
  let [least, most] = [Infinity, 1];
  for (let row = 0; row < count; row++) {
    const ms = Math.max(0.001, ((endUs[row] ?? 0) - (startUs[row] ?? 0)) / 1_000);
    least = Math.min(least, ms);
    most = Math.max(most, ms);
  }
  const low = 10 ** Math.floor(Math.log10(Math.min(least, most / 10)));
  return [low, 10 ** Math.ceil(Math.log10(most))];
}

function rateSpecs({ table, facts }: Store): readonly ChartSpec[] {
  const { middleS, perSecond, okPercent } = rateSeries(table, facts.endUs);
  const names = { ok: "ok", fail: "failed", info: "indeterminate" } as const;
  const dashes = { ok: [], fail: [5, 3], info: [2, 2] } as const;
  const specs: readonly ChartSpec[] = [
    {
      title: "Throughput (completions per second)",
      summary: `Peak: ${countText(Math.round(largest(perSecond.ok)))} ok operations per second`,
      timesS: middleS,
      isStepped: true,
      format: (value) => countText(Math.round(value)),
      lines: OUTCOMES.map((outcome) => ({
        label: names[outcome],
        dash: dashes[outcome],
        filled: outcome === "ok",
        values: perSecond[outcome],
        color: (colors) => colors[outcome],
      })),
    },
    {
      title: "Availability (% of completions that were ok)",
      summary: `Minimum: ${Math.round(smallest(okPercent, 100))}%`,
      timesS: middleS,
      isStepped: true,
      format: (value) => `${Math.round(value)}%`,
      range: [0, 100],
      lines: [{ label: "ok", values: okPercent, filled: true, color: ({ ok }) => ok }],
    },
  ];
  return smallest(okPercent, 100) < 100 ? specs : specs.slice(0, 1);
}

function clockSpecs({ facts: { clocks, nodes, endUs } }: Store): readonly ChartSpec[] {
  if (clocks.every(({ offsetMs }) => offsetMs === 0)) return [];
  const times = [...new Set(clocks.map(({ atUs }) => atUs).concat(0, endUs))].sort((l, r) => l - r);
  const lines = nodes.map((node, n) => {
    const own = clocks.filter((reading) => reading.node === node);
    const values = times.map((time) => own.findLast(({ atUs }) => atUs <= time)?.offsetMs ?? 0);
    return { label: node, values, dash: NODE_DASHES[n % NODE_DASHES.length] ?? [] };
  });
  return [
    {
      title: "Clock skew by node",
      summary: `Maximum: ${milliseconds(largest(clocks.map(({ offsetMs }) => Math.abs(offsetMs))))}`,
      timesS: times.map((time) => time / 1e6),
      isStepped: true,
      format: milliseconds,
      lines: lines.map((line) => ({ ...line, color: ({ link }) => link })),
    },
  ];
}

function messageSpecs({ facts: { messages } }: Store): readonly ChartSpec[] {
  if (messages === null || largest(messages.sent) === 0) return [];
  const { partUs, sent, received, lost } = messages;
  const perSecond = (counts: readonly number[]): number[] =>
    counts.map((count) => count / (partUs / 1e6));
  return [
    {
      title: "Messages per second",
      summary: `Lost messages: ${countText(lost.reduce((sum, count) => sum + count, 0))}`,
      timesS: sent.map((_, part) => ((part + 0.5) * partUs) / 1e6),
      isStepped: true,
      format: (value) => countText(Math.round(value)),
      lines: [
        { label: "sent", values: perSecond(sent), color: ({ muted }) => muted },
        { label: "received", values: perSecond(received), color: ({ ok }) => ok, dash: [5, 3] },
        { label: "lost", values: perSecond(lost), color: ({ fail }) => fail, dash: [2, 2] },
      ],
    },
  ];
}

function largest(values: ArrayLike<number | null>): number {
  let most = 0;
  for (let at = 0; at < values.length; at++) most = Math.max(most, values[at] ?? 0);
  return most;
}

/** The minimum of `values` and `most`. */
function smallest(values: ArrayLike<number | null>, most: number): number {
  let found = most;
  for (let at = 0; at < values.length; at++) found = Math.min(found, values[at] ?? most);
  return found;
}

function milliseconds(ms: number): string {
  return durationText(ms * 1e6);
}
