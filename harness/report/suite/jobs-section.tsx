import { Fragment } from "preact";
import type {
  SuiteRunResult,
  TaskResult,
  Trend,
  TrendMark,
  TrendRow,
} from "../../core/suites/suite-run-result.ts";
import { countOf } from "../../core/text/numbers.ts";
import { oneLine } from "../../core/text/visible.ts";
import { Badge, LongText, Section } from "../html/parts.tsx";
import { NumberCell, Table } from "../html/table.tsx";
import { outcomeLabel } from "./labels.ts";
import { jobHref } from "./report-href.ts";

type Outcome = TrendMark["outcome"];

/** Each outcome has a symbol, so that color is never the only cue. */
const LOOKS = {
  violation: { tone: "invalid", sign: "✗" },
  quarantined: { tone: "quarantined", sign: "q" },
  unknown: { tone: "unknown", sign: "?" },
  infrastructure: { tone: "error", sign: "!" },
  "not-run": { tone: "none", sign: "–" },
  passed: { tone: "valid", sign: "✓" },
} as const satisfies Record<Outcome, object>;

interface JobsSectionProps {
  readonly suiteRun: SuiteRunResult;
  readonly trend: Trend;
}

/** Shows each job over the recent suite runs, failures first. Jobs that never ran are collapsed. */
export function JobsSection({ suiteRun, trend }: JobsSectionProps) {
  const { suiteRuns, rows } = trend;
  const run = rows.filter((row) => row.suiteRuns.some((mark) => mark !== null));
  const never = rows.filter((row) => !run.includes(row));
  const span =
    suiteRuns.length === 1 ? "Suite run" : `${suiteRuns.length} suite runs, oldest first`;
  return (
    <Section id="cells" title="Jobs by suite run">
      <ul class="legend">
        {Object.entries(LOOKS).map(([outcome, { sign, tone }]) => (
          <li key={outcome}>
            <i class={`square tone-${tone}`}>{sign}</i> {outcome.replace("-", " ")}
          </li>
        ))}
      </ul>
      {run.length === 0 ? (
        <p>No job was run.</p>
      ) : (
        <Table
          caption={
            suiteRuns.length === 1 ? `${suiteRuns[0]}` : `${suiteRuns[0]} to ${suiteRuns.at(-1)}`
          }
          columns={["Job", span, "Latest", "#Violations", "Details"]}
        >
          {run.map((row) => (
            <JobRow
              key={row.cell}
              row={row}
              cells={suiteRun.cells.filter(({ task }) => task.cell.id === row.cell)}
            />
          ))}
        </Table>
      )}
      {never.length === 0 ? null : (
        <details>
          <summary>{countOf(never.length, "job")} not run in any of these suite runs</summary>
          <ul class="cell-names">
            {never.map(({ cell }) => (
              <li key={cell}>
                <JobName name={cell} />
              </li>
            ))}
          </ul>
        </details>
      )}
    </Section>
  );
}

interface JobRowProps {
  readonly row: TrendRow;
  /** The job's results in the latest suite run, one per seed. */
  readonly cells: readonly TaskResult[];
}

function JobRow({ cells, row }: JobRowProps) {
  const worst =
    cells.find(({ line }) => line !== null && line.outcome !== "passed") ?? cells.at(-1) ?? null;
  const href = jobHref(worst?.line?.result);
  const last = row.suiteRuns.at(-1)?.outcome ?? "not-run";
  const badge = (
    <Badge {...LOOKS[last]}>{worst === null ? "not planned" : outcomeLabel(worst)}</Badge>
  );
  return (
    <tr>
      <th scope="row">
        <JobName name={row.cell} />
      </th>
      <td class="squares">
        {row.suiteRuns.map((mark, at) => (
          <Mark key={at} mark={mark} />
        ))}
      </td>
      <td>{href === null ? badge : <a href={href}>{badge}</a>}</td>
      <NumberCell name="violations">
        {row.violations} of {row.runs}
      </NumberCell>
      <td class="whole said">
        <LongText text={worst === null ? "" : reasonOf(worst)} chars={200} />
      </td>
    </tr>
  );
}

/** For an ordinary pass, shows the number of operations instead of a reason. */
function reasonOf({ line, task }: TaskResult): string {
  if (line === null) return "";
  const isPlain = line.outcome === "passed" && task.why !== "canary" && !line.isExpected;
  return isPlain ? countOf(line.result.ops.invoked, "operation") : line.reason;
}

function Mark({ mark }: { readonly mark: TrendMark | null }) {
  const { sign, tone } = LOOKS[mark?.outcome ?? "not-run"];
  const title = mark === null ? "not run" : `${mark.runName}: ${oneLine(mark.reason, 300)}`;
  return (
    <i class={`square tone-${tone}`} title={title}>
      {sign}
    </i>
  );
}

/** Renders a job ID such as `raft-kv/register/partition,kill/local/5n`, with line breaks only between parts. */
function JobName({ name }: { readonly name: string }) {
  return (
    <span class="cell-name">
      {oneLine(name, 200)
        .split(/(?<=[/,])/)
        .map((part, at) => (
          <Fragment key={at}>
            <span>{part}</span>
            <wbr />
          </Fragment>
        ))}
    </span>
  );
}
