import { renderToString } from "preact-render-to-string";
import { displayFaultName } from "../../core/faults/fault-types.ts";
import { countOf, countText, shareText } from "../../core/text/numbers.ts";
import { oneLine, showHidden } from "../../core/text/visible.ts";
import type { RunEntry } from "../../core/verdicts/run-entry.ts";
import { htmlDocument, type PageOptions } from "../html/document.ts";
import { NumberCell, Table } from "../html/table.tsx";
import { dataBlock } from "../page/data-block.ts";
import { reportHref } from "../suite/report-href.ts";
import { OUTCOME_SIGNS, outcomeOfRun } from "./run-outcome.ts";

/** Maximum number of rows in the static table that is shown without JavaScript. */
const STATIC_ROWS = 300;
const TEXT_CHARS = 300;

/**
 * Renders the run index, which links to reports below its own folder. With `isLive`, the page polls its server for
 * updates.
 */
export function renderRunsPage(runs: readonly RunEntry[], options: PageOptions = {}): string {
  const shown = runs.map(fitToShow);
  const body = renderToString(<RunsPage runs={shown} />);
  const title = renderToString(<title>{`Faultline: ${countOf(runs.length, "run")}`}</title>);
  return htmlDocument(title, showHidden(body), dataBlock("runs", JSON.stringify(shown)), options);
}

function fitToShow(run: RunEntry): RunEntry {
  const one = (text: string): string => oneLine(text, TEXT_CHARS);
  return {
    ...run,
    reason: one(run.reason),
    system: one(run.system),
    workload: one(run.workload),
    driver: one(run.driver),
    reproduce: one(run.reproduce),
    startedAt: one(run.startedAt),
    bugs: run.bugs.map(one),
    faults: run.faults.map(displayFaultName).map(one),
    anomalies: run.anomalies.slice(0, 8).map(one),
    settings: Object.fromEntries(
      Object.entries(run.settings).map(([name, value]) => [one(name), one(value)]),
    ),
  };
}

function RunsPage({ runs }: { readonly runs: readonly RunEntry[] }) {
  return (
    <main class="runs">
      <header class="runs-head">
        <h1>Runs</h1>
      </header>
      <div id="runs-app" />
      <section class="unexplored">
        {runs.length === 0 ? <p>No runs yet.</p> : <StaticTable runs={runs} />}
      </section>
    </main>
  );
}

function StaticTable({ runs }: { readonly runs: readonly RunEntry[] }) {
  const columns = ["Verdict", "System", "Workload", "Reason", "#Operations", "#Ok", "Started"];
  return (
    <Table caption={`${countOf(runs.length, "run")}, newest first`} columns={columns}>
      {runs.slice(0, STATIC_ROWS).map((run) => (
        <tr key={run.path}>
          <td>
            {OUTCOME_SIGNS[outcomeOfRun(run)]} {outcomeOfRun(run)}
          </td>
          <th scope="row">
            {run.hasReport ? <a href={reportHref(run.path)}>{run.system}</a> : run.system}
          </th>
          <td>{run.workload}</td>
          <td>{run.reason}</td>
          <NumberCell name="operations">{run.ops ? countText(run.ops.invoked) : "–"}</NumberCell>
          <NumberCell name="ok">
            {run.ops ? shareText(run.ops.ok, run.ops.invoked) : "–"}
          </NumberCell>
          <td>{run.startedAt}</td>
        </tr>
      ))}
    </Table>
  );
}
