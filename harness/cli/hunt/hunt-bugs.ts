import { asJson } from "../../core/text/as-json.ts";
import { plural } from "../../core/values/plural.ts";
import type { HuntResult } from "../../hunt/independent-seeds/hunt.ts";
import type { SavedViolation } from "../../hunt/independent-seeds/hunt-report.ts";

/** The result of one hunt. */
interface Outcome {
  readonly result: HuntResult;
  readonly catches: readonly SavedViolation[];
}

/** The result of hunting for one planted bug. */
export interface BugRow extends Outcome {
  readonly bug: string;
  /** The result without invariants, and the anomaly that clients should see. Null if the bug declares none. */
  readonly seen: (Outcome & { readonly declared: string }) | null;
}

const COLUMNS = [
  "bug",
  "seed",
  "found after",
  "CPU time",
  "faults left",
  "operations left",
  "nodes left",
  "caught by",
];

/** Formats a Markdown table with one row per bug. */
export function bugTable(rows: readonly BugRow[]): string {
  const isSeen = rows.some(({ seen }) => seen !== null);
  const line = (cells: readonly (string | number)[]): string => `| ${cells.join(" | ")} |`;
  const head = isSeen ? [...COLUMNS, "what clients see", "seed"] : COLUMNS;
  const names = (of: readonly BugRow[]): string => of.map(({ bug }) => bug).join(", ");
  const missed = rows.filter(({ catches }) => catches.length === 0);
  const misnamed = rows.filter((row) => !isAsDeclared(row));
  return `${[
    line(head),
    `|${"---|".repeat(head.length)}`,
    ...rows.map((row) => line([...cellsOf(row), ...(isSeen ? seenCells(row) : [])])),
    ...(missed.length === 0 ? [] : [`\nNot found: ${names(missed)}.`]),
    ...(misnamed.length === 0
      ? []
      : [`\nClients did not see the expected anomaly: ${names(misnamed)}.`]),
  ].join("\n")}\n`;
}

/** Formats the rows as JSON. */
export function bugDocument(rows: readonly BugRow[]): string {
  return asJson(
    rows.map(({ bug, seen, ...outcome }) => ({
      bug,
      ...factsOf(outcome),
      ...(seen && { seen: { declared: seen.declared, ...factsOf(seen) } }),
    })),
  );
}

/** Whether clients saw the anomaly that the bug declares. */
export function isAsDeclared({ seen }: BugRow): boolean {
  return seen === null || anomalyIn(seen) === seen.declared;
}

function factsOf({ catches, result }: Outcome): object {
  const { run, shrunk } = catches[0] ?? { run: null, shrunk: null };
  const left = shrunk?.kind === "shrunk" ? shrunk.shrunk : null;
  return {
    seeds: result.tally.seeds,
    elapsedMs: Math.round(result.elapsedMs),
    cpuMs: result.tally.cpuMs,
    found: run && { seed: run.plan.seed, fingerprint: run.fingerprint, folder: run.folder },
    shrunk: left && { faults: left.faults, operations: left.operations, nodes: left.nodes },
  };
}

function cellsOf({ bug, result, catches }: BugRow): readonly (string | number)[] {
  const [found] = catches;
  const { tally, elapsedMs } = result;
  if (found === undefined)
    return [
      `\`${bug}\``,
      "none",
      plural(tally.seeds, "seed"),
      inSeconds(tally.cpuMs),
      "",
      "",
      "",
      "",
    ];
  const { run, shrunk } = found;
  const left =
    shrunk?.kind === "shrunk"
      ? [shrunk.shrunk.faults, shrunk.shrunk.operations, shrunk.shrunk.nodes]
      : ["", "", ""];
  const times = [inSeconds(elapsedMs), inSeconds(tally.cpuMs)];
  return [`\`${bug}\``, run.plan.seed, ...times, ...left, `${run.fingerprint}`];
}

function seenCells({ seen }: BugRow): readonly (string | number)[] {
  if (seen === null) return ["", ""];
  const { catches, declared, result } = seen;
  const [found] = catches;
  if (found === undefined)
    return [`nothing, instead of ${declared}`, `none of ${result.tally.seeds}`];
  const { fingerprint, plan } = found.run;
  const isRight = anomalyIn(seen) === declared;
  return [isRight ? `${fingerprint}` : `${fingerprint}, not ${declared}`, plan.seed];
}

/** A fingerprint has the form `checker/anomaly`, with the first anomaly that the checker reported. */
function anomalyIn({ catches }: Outcome): string | null {
  return catches[0]?.run.fingerprint?.split("/")[1] ?? null;
}

function inSeconds(ms: number): string {
  return `${(ms / 1_000).toFixed(1)} s`;
}
