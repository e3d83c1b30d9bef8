import { useMemo, useState } from "preact/hooks";
import { countOf, countText } from "../../../core/text/numbers.ts";
import type { RunEntry } from "../../../core/verdicts/run-entry.ts";
import {
  OUTCOME_SIGNS,
  outcomeOfRun,
  RUN_OUTCOMES,
  type RunOutcome,
} from "../../runs/run-outcome.ts";
import { Comparison } from "./comparison.tsx";
import { type Filter, filtered, NO_FILTER } from "./filter-runs.ts";
import { RunsTable } from "./runs-table.tsx";
import { Trends } from "./trends.tsx";

/** The run index: filters, a comparison of two runs, trends, and the table of runs. */
export function RunsApp({ runs }: { readonly runs: readonly RunEntry[] }) {
  const [filter, setFilter] = useState<Filter>(() => filterInHash());
  const [chosen, setChosen] = useState<readonly string[]>([]);
  const shown = useMemo(() => filtered(runs, filter), [runs, filter]);
  const change = (next: Filter): void => {
    setFilter(next);
    history.replaceState(null, "", `#${hashOf(next)}`);
  };
  if (runs.length === 0)
    return <p class="muted">No runs yet. To start one: faultline run raft-kv</p>;
  return (
    <>
      <FilterBar runs={runs} filter={filter} shownCount={shown.length} onChange={change} />
      <Comparison
        runs={runs.filter(({ path }) => chosen.includes(path))}
        onClear={() => setChosen([])}
      />
      <Trends runs={shown} />
      <RunsTable
        runs={shown}
        chosen={chosen}
        onChoose={(path) =>
          setChosen((old) =>
            old.includes(path) ? old.filter((each) => each !== path) : [...old, path].slice(-2),
          )
        }
      />
    </>
  );
}

interface FilterBarProps {
  readonly runs: readonly RunEntry[];
  readonly filter: Filter;
  readonly shownCount: number;
  readonly onChange: (filter: Filter) => void;
}

function FilterBar({ runs, filter, shownCount, onChange }: FilterBarProps) {
  const counts = new Map<RunOutcome, number>();
  for (const run of runs) counts.set(outcomeOfRun(run), (counts.get(outcomeOfRun(run)) ?? 0) + 1);
  return (
    <div class="runs-filter toolbar">
      <input
        type="search"
        aria-label="Filter runs"
        placeholder="Filter: lost-write seed:42 partition"
        value={filter.text}
        onInput={(event) => onChange({ ...filter, text: event.currentTarget.value })}
      />
      <span class="chips">
        {RUN_OUTCOMES.filter((outcome) => counts.has(outcome)).map((outcome) => (
          <button
            key={outcome}
            type="button"
            class={`verdict-chip run-${outcome}`}
            aria-pressed={filter.outcome === outcome}
            onClick={() =>
              onChange({ ...filter, outcome: filter.outcome === outcome ? null : outcome })
            }
          >
            <span aria-hidden="true">{OUTCOME_SIGNS[outcome]}</span>{" "}
            {countText(counts.get(outcome) ?? 0)} {outcome}
          </button>
        ))}
      </span>
      <Choice name="system" runs={runs} filter={filter} onChange={onChange} />
      <Choice name="workload" runs={runs} filter={filter} onChange={onChange} />
      <output class="muted" aria-live="polite">
        {shownCount === runs.length
          ? countOf(runs.length, "run")
          : `${shownCount} of ${countOf(runs.length, "run")}`}
      </output>
    </div>
  );
}

interface ChoiceProps extends Omit<FilterBarProps, "shownCount"> {
  readonly name: "system" | "workload";
}

function Choice({ name, runs, filter, onChange }: ChoiceProps) {
  const values = [...new Set(runs.map((run) => run[name]))].filter((value) => value !== "").sort();
  if (values.length < 2) return null;
  return (
    <label class="choice">
      {name}{" "}
      <select
        value={filter[name]}
        onChange={(event) => onChange({ ...filter, [name]: event.currentTarget.value })}
      >
        <option value="">all</option>
        {values.map((value) => (
          <option key={value} value={value}>
            {value}
          </option>
        ))}
      </select>
    </label>
  );
}

function filterInHash(): Filter {
  const params = new URLSearchParams(location.hash.slice(1));
  const outcome = RUN_OUTCOMES.find((each) => each === params.get("is")) ?? null;
  return {
    ...NO_FILTER,
    text: params.get("q") ?? "",
    outcome,
    system: params.get("system") ?? "",
    workload: params.get("workload") ?? "",
  };
}

function hashOf({ text, outcome, system, workload }: Filter): string {
  const params = new URLSearchParams();
  if (text !== "") params.set("q", text);
  if (outcome !== null) params.set("is", outcome);
  if (system !== "") params.set("system", system);
  if (workload !== "") params.set("workload", workload);
  return params.toString();
}
