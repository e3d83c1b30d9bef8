import { countText, shareText } from "../../../core/text/numbers.ts";
import { median } from "../../../core/values/statistics.ts";
import type { RunEntry } from "../../../core/verdicts/run-entry.ts";
import { NumberCell, Table } from "../../html/table.tsx";
import { OUTCOME_SIGNS, outcomeOfRun } from "../../runs/run-outcome.ts";
import { hrefOf } from "./run-href.ts";

const MAX_SQUARES = 40;
const MAX_GROUPS = 40;

/** Recent verdicts for each system and workload, oldest first. */
export function Trends({ runs }: { readonly runs: readonly RunEntry[] }) {
  const groups = groupsOf(runs).slice(0, MAX_GROUPS);
  if (groups.length === 0) return null;
  return (
    <section aria-label="Trend">
      <h2>Trend</h2>
      <Table
        caption="Recent verdicts by system and workload, newest on the right"
        columns={["Test", "", "#Invalid", "#Unknown", "#Median operations", "#Indeterminate"]}
      >
        {groups.map(([name, group]) => (
          <TrendRow key={name} name={name} runs={group} />
        ))}
      </Table>
    </section>
  );
}

function TrendRow({ name, runs }: { readonly name: string; readonly runs: readonly RunEntry[] }) {
  const count = (outcome: string): number =>
    runs.filter((run) => outcomeOfRun(run) === outcome).length;
  const counts = runs.flatMap(({ ops }) => ops ?? []);
  const invoked = counts.reduce((sum, ops) => sum + ops.invoked, 0);
  const unknown = counts.reduce((sum, { invoked, ok, fail }) => sum + invoked - ok - fail, 0);
  return (
    <tr>
      <th scope="row">{name}</th>
      <td class="squares">
        {runs.slice(-MAX_SQUARES).map((run) => (
          <Square key={run.path} run={run} />
        ))}
      </td>
      <NumberCell name="invalid">
        {count("invalid")} of {runs.length}
      </NumberCell>
      <NumberCell name="unknown">{count("unknown")}</NumberCell>
      <NumberCell name="median operations">
        {countText(median(counts.map((ops) => ops.invoked)) ?? 0)}
      </NumberCell>
      <NumberCell name="indeterminate">{shareText(unknown, invoked)}</NumberCell>
    </tr>
  );
}

function Square({ run }: { readonly run: RunEntry }) {
  const outcome = outcomeOfRun(run);
  const href = hrefOf(run);
  const label = `${outcome}, seed ${run.seed}, ${run.startedAt.slice(0, 19)}`;
  const sign = <span aria-hidden="true">{OUTCOME_SIGNS[outcome]}</span>;
  return href === null ? (
    <span class={`square run-${outcome}`} title={label}>
      {sign}
    </span>
  ) : (
    <a class={`square run-${outcome}`} href={href} title={label} aria-label={label}>
      {sign}
    </a>
  );
}

function groupsOf(runs: readonly RunEntry[]): readonly (readonly [string, readonly RunEntry[]])[] {
  const groups = new Map<string, RunEntry[]>();
  const ascending = [...runs].sort((left, right) => left.startedAt.localeCompare(right.startedAt));
  for (const run of ascending) {
    const bugs = run.bugs.length > 0 ? ` with ${run.bugs.join(", ")}` : "";
    const name = `${run.system} / ${run.workload}${bugs}`;
    groups.set(name, [...(groups.get(name) ?? []), run]);
  }
  return [...groups].sort(([left], [right]) => left.localeCompare(right));
}
