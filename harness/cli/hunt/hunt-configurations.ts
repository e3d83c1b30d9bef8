import { impliedBy } from "../../checkers/catalog.ts";
import { asJson } from "../../core/text/as-json.ts";
import { plural } from "../../core/values/plural.ts";
import type { ClaimedModel } from "../../core/verdicts/consistency.ts";
import type { Validity } from "../../core/verdicts/verdict.ts";
import type { Find } from "../../hunt/independent-seeds/hunt.ts";
import type { ModelCount, Tally } from "../../hunt/tally.ts";
import type { Configuration } from "../../system/system.ts";

/** The results of many seeds of one configuration. */
export interface ConfigurationRow {
  readonly configuration: Configuration;
  /** Empty if the configuration injects faults that the system does not tolerate. */
  readonly claimed: readonly ClaimedModel[];
  readonly tally: Tally;
  /** One invalid run per fingerprint. */
  readonly finds: readonly Find[];
}

const HEAD =
  "| configuration | `--set` | workload | seeds | held in every run | violated (number of runs) | unknown | theory |";

const SEEDS_HEAD =
  "| configuration | model not guaranteed | first violating seed | anomaly | violating runs |";

/** Formats two Markdown tables: the results per configuration, and the first seed that violated each model. */
export function configurationTable(rows: readonly ConfigurationRow[]): string {
  const lines = rows.map((row) => `| ${cellsOf(row).join(" | ")} |`);
  const mismatches = rows.flatMap((row) => differences(row).map((text) => `- ${text}`));
  const seeds = rows.flatMap(seedsNeeded);
  const needed = seeds.length === 0 ? [] : ["", SEEDS_HEAD, "|---|---|---|---|---|", ...seeds];
  const remark =
    mismatches.length === 0 ? [] : ["\nResults that differ from theory:", ...mismatches];
  const unknownRuns = rows.flatMap(undecidedRuns);
  const open = unknownRuns.length === 0 ? [] : ["\nRuns with verdict UNKNOWN:", ...unknownRuns];
  const table = [HEAD, "|---|---|---|---|---|---|---|---|", ...lines];
  return `${[...table, ...needed, ...remark, ...open].join("\n")}\n`;
}

/** Formats the rows as JSON. */
export function configurationDocument(rows: readonly ConfigurationRow[]): string {
  return asJson(
    rows.map((row) => ({
      configuration: row.configuration.name,
      settings: row.configuration.settings,
      workload: row.configuration.workload,
      claimed: row.claimed,
      seeds: row.tally.seeds,
      violations: row.tally.violations,
      unknown: row.tally.unknown,
      unknownRuns: row.tally.unknownRuns,
      models: Object.fromEntries(row.tally.models),
      differences: differences(row),
    })),
  );
}

/** False if a claimed model was violated. Unknown if a violation that theory predicts did not occur. */
export function matchesPrediction(row: ConfigurationRow): Validity {
  if (claimViolations(row) > 0) return false;
  return differences(row).length === 0 ? true : "unknown";
}

/** The number of runs that violated a claimed model. */
function claimViolations({ configuration, tally }: ConfigurationRow): number {
  return configuration.faults === undefined ? tally.violations : 0;
}

function differences(row: ConfigurationRow): readonly string[] {
  const { configuration, finds, tally } = row;
  const { breaks, name } = configuration;
  const violations = claimViolations(row);
  const broken = (model: string): number => tally.models.get(model)?.broken ?? 0;
  return [
    ...(violations > 0 ? [`${name}: ${plural(violations, "run")} violated a claimed model`] : []),
    ...(violations > 0
      ? finds.map(({ fingerprint, plan }) => `${fingerprint}: ${plan.reproduce}`)
      : []),
    ...breaks
      .filter((model) => broken(model) === 0)
      .map((model) => `${name}: theory allows violations of ${model}, but no run found one`),
  ];
}

/** Lists the first few UNKNOWN runs with their reasons. */
function undecidedRuns({ configuration, tally }: ConfigurationRow): readonly string[] {
  return tally.unknownRuns.map(
    ({ reason, seed }) => `- ${configuration.name}, seed ${seed}: ${reason}`,
  );
}

function cellsOf(row: ConfigurationRow): readonly (string | number)[] {
  const { configuration, tally } = row;
  const { name, settings, rationale, workload } = configuration;
  const set = Object.entries(settings).map(([key, value]) => `${key}=${value}`);
  const broken = [...tally.models].filter(([, count]) => count.broken > 0);
  return [
    name,
    set.length === 0 ? "" : `\`${set.join(",")}\``,
    workload,
    tally.seeds,
    heldIn(row).join(", "),
    broken.map(([model, count]) => `${model} ${count.broken}`).join(", "),
    tally.unknown,
    rationale,
  ];
}

function seedsNeeded({ configuration, tally }: ConfigurationRow): readonly string[] {
  const { breaks, name } = configuration;
  return breaks.map((model) => {
    const { broken = 0, first = null } = tally.models.get(model) ?? {};
    const found = first === null ? ["none", ""] : [first.seed, first.anomaly ?? ""];
    return `| ${[name, model, ...found, `${broken} of ${tally.seeds}`].join(" | ")} |`;
  });
}

/** The strongest models that held. If the workload reports no per-model results, the claimed models. */
function heldIn({ claimed, tally }: ConfigurationRow): readonly string[] {
  if (tally.models.size === 0) return tally.violations === 0 ? claimed : [];
  const held = [...tally.models]
    .filter(([, count]) => isHeld(count))
    .map(([model]) => model as ClaimedModel);
  const implied = new Set(held.flatMap((model) => [...impliedBy(model)]));
  return held.filter((model) => !implied.has(model));
}

function isHeld({ broken, held }: ModelCount): boolean {
  return broken === 0 && held > 0;
}
