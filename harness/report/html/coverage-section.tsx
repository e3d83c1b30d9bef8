import { countText, shareText } from "../../core/text/numbers.ts";
import { oneLine } from "../../core/text/visible.ts";
import {
  availabilityByType,
  availabilityFigures,
  indeterminateCount,
  okShareText,
  openCount,
} from "../facts/availability-stats.ts";
import type { FaultExposure } from "../facts/exposure.ts";
import type { RunData } from "../run-data.ts";
import { capitalized, figureText, labelText } from "../text/labels.ts";
import { CoverageTable, FaultTable } from "./fault-tables.tsx";
import { Section, Tiles } from "./parts.tsx";
import { PlantedBugs } from "./planted-bugs.tsx";
import { NumberCell, Table } from "./table.tsx";

interface CoverageSectionProps {
  readonly data: RunData;
  readonly exposures: readonly FaultExposure[];
}

/** Shows what the run exercised. A valid verdict is only as strong as this coverage. */
export function CoverageSection({ data, exposures }: CoverageSectionProps) {
  return (
    <Section id="effort" title="Test coverage">
      <Tiles tiles={tilesOf(data)} />
      {exposures.length > 0 ? <FaultTable exposures={exposures} /> : null}
      {exposures.length > 0 ? <CoverageTable data={data} exposures={exposures} /> : null}
      <PlantedBugs data={data} />
      <AvailabilityTable data={data} />
      <OutcomeTable data={data} />
    </Section>
  );
}

function tilesOf({ verdict }: RunData): readonly (readonly [string, string])[] {
  const { total } = verdict.ops;
  return [
    ["operations", countText(total.invoked)],
    ["completed ok", okShareText(verdict)],
    ["indeterminate", shareText(indeterminateCount(total), total.invoked)],
    ...availabilityFigures(verdict).map(
      ([name, value]) => [labelText(name), figureText(name, value)] as const,
    ),
  ];
}

function AvailabilityTable({ data: { verdict } }: { readonly data: RunData }) {
  const types = availabilityByType(verdict);
  if (types.length === 0) return null;
  return (
    <Table
      caption="Availability by operation type, without the final reads. Recovery is the time from a heal to the next success."
      columns={["Operation", "#Longest outage", "#Slowest recovery"]}
    >
      {types.map(({ outage, recovery, type }) => (
        <tr key={type}>
          <th scope="row">{oneLine(type, 60)}</th>
          <NumberCell name="longest outage">{outage}</NumberCell>
          <NumberCell name="slowest recovery">{recovery ?? "–"}</NumberCell>
        </tr>
      ))}
    </Table>
  );
}

const COUNTS = ["invoked", "ok", "failed", "indeterminate", "never completed"] as const;
const SHARES = ["% ok", "% indeterminate"] as const;

function OutcomeTable({ data: { verdict } }: { readonly data: RunData }) {
  const rows = [...Object.entries(verdict.ops.byF), ["all", verdict.ops.total] as const];
  return (
    <Table
      caption="Operations by outcome. Failed operations had no effect; indeterminate and incomplete ones may have taken effect."
      columns={["Operation", ...[...COUNTS, ...SHARES].map((name) => `#${capitalized(name)}`)]}
    >
      {rows.map(([f, counts], row) => {
        const { invoked, ok, fail, info } = counts;
        const figures = [invoked, ok, fail, info, openCount(counts)].map(countText);
        const shares = [ok, indeterminateCount(counts)].map((part) => shareText(part, invoked));
        return (
          <tr key={f} class={row === rows.length - 1 ? "sum" : undefined}>
            <th scope="row">{oneLine(f, 60)}</th>
            {[...COUNTS, ...SHARES].map((name, at) => (
              <NumberCell key={name} name={name}>
                {[...figures, ...shares][at]}
              </NumberCell>
            ))}
          </tr>
        );
      })}
    </Table>
  );
}
