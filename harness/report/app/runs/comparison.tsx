import { useEffect, useRef } from "preact/hooks";
import { countText, durationText, shareText } from "../../../core/text/numbers.ts";
import type { RunEntry } from "../../../core/verdicts/run-entry.ts";
import { outcomeOfRun } from "../../runs/run-outcome.ts";
import { hrefOf } from "./run-href.ts";

interface ComparisonProps {
  readonly runs: readonly RunEntry[];
  readonly onClear: () => void;
}

/** Compares two runs and highlights differences. Scrolls into view because the checkboxes are far below. */
export function Comparison({ runs, onClear }: ComparisonProps) {
  const element = useRef<HTMLElement>(null);
  const [first, second] = runs;
  useEffect(() => {
    if (second) element.current?.scrollIntoView({ block: "start" });
  }, [first?.path, second?.path]);
  if (!first || !second) return null;
  return (
    <section ref={element} aria-label="Comparison" aria-live="polite">
      <h2>
        Run comparison{" "}
        <button type="button" onClick={onClear}>
          close
        </button>
      </h2>
      <table class="comparison">
        <thead>
          <tr>
            <th scope="col">
              <span class="visually-hidden">Property</span>
            </th>
            {[first, second].map((run) => (
              <th key={run.path} scope="col">
                <Name run={run} />
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {FACTS.map(([name, textOf]) => {
            const [left, right] = [textOf(first), textOf(second)];
            return (
              <tr key={name} class={left === right ? undefined : "differs"}>
                <th scope="row">
                  {name}
                  {left === right ? null : <span class="visually-hidden"> (differs)</span>}
                </th>
                <td>{left}</td>
                <td>{right}</td>
              </tr>
            );
          })}
        </tbody>
      </table>
    </section>
  );
}

function Name({ run }: { readonly run: RunEntry }) {
  const href = hrefOf(run);
  return href === null ? <span>{run.path}</span> : <a href={href}>{run.path}</a>;
}

const FACTS: readonly (readonly [string, (run: RunEntry) => string])[] = [
  ["verdict", outcomeOfRun],
  ["reason", ({ reason }) => reason],
  ["anomalies", ({ anomalies }) => anomalies.join(", ") || "none"],
  ["system", ({ system }) => system],
  ["workload", ({ workload }) => workload],
  ["driver", ({ driver }) => driver],
  ["planted bugs", ({ bugs }) => bugs.join(", ") || "none"],
  ["settings", ({ settings }) => settingsText(settings)],
  ["faults", ({ faults }) => faults.join(", ") || "none"],
  ["faults verified", ({ faultCounts: f }) => (f ? `${f.verified} of ${f.planned}` : "–")],
  ["seed", ({ seed }) => String(seed)],
  ["duration", ({ durationMs }) => (durationMs === null ? "–" : durationText(durationMs * 1e6))],
  ["operations", ({ ops }) => (ops ? countText(ops.invoked) : "–")],
  ["ok", ({ ops }) => (ops ? shareText(ops.ok, ops.invoked) : "–")],
  [
    "indeterminate",
    ({ ops }) => (ops ? shareText(ops.invoked - ops.ok - ops.fail, ops.invoked) : "–"),
  ],
  ["longest outage", ({ longestOutageMs: ms }) => (ms === null ? "–" : durationText(ms * 1e6))],
  ["reproduce", ({ reproduce }) => reproduce],
];

function settingsText(settings: RunEntry["settings"]): string {
  const pairs = Object.entries(settings).map(([name, value]) => `${name}=${value}`);
  return pairs.join(" ") || "none";
}
