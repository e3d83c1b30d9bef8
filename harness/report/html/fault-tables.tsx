import { displayFaultName, isMomentary } from "../../core/faults/fault-types.ts";
import { countText, durationText } from "../../core/text/numbers.ts";
import { oneLine } from "../../core/text/visible.ts";
import type { FaultCounts } from "../../core/verdicts/verdict-document.ts";
import type { FaultExposure } from "../facts/exposure.ts";
import type { RunData } from "../run-data.ts";
import { capitalized } from "../text/labels.ts";
import { NumberCell, Table } from "./table.tsx";

const COUNTS = ["planned", "installed", "verified", "healed", "skipped", "failed"] as const;

/** Injection counts and active time for each fault type. */
export function FaultTable({ exposures }: { readonly exposures: readonly FaultExposure[] }) {
  const columns = [
    "Fault",
    ...COUNTS.map((name) => `#${capitalized(name)}`),
    "#Time active",
    "#Overlapping operations",
  ];
  return (
    <Table caption="Faults by type (verified: confirmed to have taken effect)" columns={columns}>
      {exposures.map(({ fault, counts, windows, activeNs, operationCount }) => (
        <tr key={fault}>
          <th scope="row">{oneLine(displayFaultName(fault), 60)}</th>
          {counts ? (
            COUNTS.map((name) => (
              <NumberCell key={name} name={name} isWarning={showsCoverageGap(name, counts)}>
                {countText(counts[name])}
              </NumberCell>
            ))
          ) : (
            <td class="warn" colSpan={COUNTS.length}>
              no counts in the verdict
            </td>
          )}
          <NumberCell name="time active">
            {windows.length === 0 ? "never" : isMomentary(fault) ? "–" : durationText(activeNs)}
          </NumberCell>
          <NumberCell name="overlapping operations">{countText(operationCount)}</NumberCell>
        </tr>
      ))}
    </Table>
  );
}

/** Whether a count shows that the run tested less than planned. */
function showsCoverageGap(name: (typeof COUNTS)[number], counts: FaultCounts): boolean {
  const { failed, healed, installed, skipped, verified } = counts;
  if (name === "verified") return verified < installed;
  if (name === "healed") return healed < verified;
  return (name === "skipped" && skipped > 0) || (name === "failed" && failed > 0);
}

interface CoverageTableProps {
  readonly data: RunData;
  readonly exposures: readonly FaultExposure[];
}

/** Successful operations by fault type and operation type. A zero marks an untested combination. */
export function CoverageTable({ data: { verdict }, exposures }: CoverageTableProps) {
  const functions = Object.keys(verdict.ops.byF);
  if (functions.length === 0) return null;
  return (
    <Table
      caption="Operations that completed ok while a fault was active"
      columns={["Fault", ...functions.map((f) => `#${oneLine(f, 60)}`)]}
    >
      {exposures.map(({ fault, okByF }) => (
        <tr key={fault}>
          <th scope="row">{oneLine(displayFaultName(fault), 60)}</th>
          {functions.map((f) => {
            const ok = okByF.get(f) ?? 0;
            return (
              <NumberCell key={f} name={oneLine(f, 60)} isWarning={ok === 0}>
                {ok === 0 ? "untested" : countText(ok)}
              </NumberCell>
            );
          })}
        </tr>
      ))}
    </Table>
  );
}
