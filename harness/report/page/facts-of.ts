import type { FaultWindow } from "../../core/faults/faults.ts";
import { NS_PER_MS } from "../../core/ids.ts";
import { oneLine } from "../../core/text/visible.ts";
import { leaderTerms } from "../facts/leader-terms.ts";
import { nodeGroups } from "../facts/node-groups.ts";
import type { ReportFinding } from "../facts/report-findings.ts";
import type { RunData } from "../run-data.ts";
import { boundsChartOf } from "./bounds-chart.ts";
import { clockReadings } from "./clock-readings.ts";
import { microseconds } from "./encode-table.ts";
import { messageSeries } from "./message-series.ts";
import type { PageFacts, PageFinding, PageWindow } from "./page-facts.ts";
import { pageLogs } from "./page-logs.ts";

const STEP_CHARS = 400;
const MAX_STEPS = 30;

/** Collects the run data that the browser app needs. `rowOf` maps an invocation's index to its table row. */
export function pageFacts(
  data: RunData,
  findings: readonly ReportFinding[],
  windows: readonly FaultWindow[],
  rowOf: (invokeIndex: number) => number | undefined,
  omissions: readonly string[],
): PageFacts {
  const { plan, trace, history } = data;
  const atNs = findings[0]?.atNs ?? null;
  const logs = pageLogs(data, atNs === null ? null : microseconds(atNs));
  const groups = nodeGroups(plan?.roles, plan?.nodes ?? trace?.nodes ?? []).map(
    ({ nodes, role }) => ({
      role: role === null ? null : oneLine(role, 40),
      nodes: nodes.map((node) => oneLine(node, 40)),
    }),
  );
  return {
    // At least 1 ms, so that time axes have a nonzero length.
    endUs: microseconds(Math.max(NS_PER_MS, history.endNs)) + 1,
    concurrency: plan?.concurrency ?? 0,
    groups,
    nodes: groups.flatMap(({ nodes }) => nodes),
    windows: windows.map(pageWindow),
    leaders: leaderTerms(history).map((it) => ({ ...pageWindow(it), isTerm: true })),
    findings: findings.map((finding) => pageFinding(finding, rowOf)),
    moments: logs.moments,
    logs: logs.logs,
    clocks: clockReadings(history),
    messages: trace === null ? null : messageSeries(trace),
    boundsChart: boundsChartOf(history, findings[0]?.key),
    omissions,
  };
}

function pageWindow({ fault, description, nodes, fromNs, toNs }: FaultWindow): PageWindow {
  return {
    fault: oneLine(fault, 40),
    description: oneLine(description, 120),
    nodes: nodes.map((node) => oneLine(node, 40)),
    fromUs: microseconds(fromNs),
    toUs: toNs === null ? null : microseconds(toNs),
  };
}

function pageFinding(
  finding: ReportFinding,
  rowOf: (index: number) => number | undefined,
): PageFinding {
  const rowsOf = (indexes: readonly number[]): readonly number[] =>
    indexes.flatMap((index) => rowOf(index) ?? []);
  const { anomaly, atNs, operations, steps, placement } = finding;
  return {
    title: oneLine(anomaly, 80),
    atUs: atNs === null ? null : microseconds(atNs),
    rows: rowsOf(operations.map(({ invoke }) => invoke.index)),
    steps: steps.slice(0, MAX_STEPS).map((step) => oneLine(step, STEP_CHARS)),
    stuck: (placement && rowOf(placement.stuck)) ?? null,
    order: placement ? rowsOf(placement.order) : [],
  };
}
