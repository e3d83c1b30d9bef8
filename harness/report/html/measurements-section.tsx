import { oneLine } from "../../core/text/visible.ts";
import type { Measurement } from "../../core/verdicts/verdict.ts";
import type { RunData } from "../run-data.ts";
import { Section } from "./parts.tsx";
import { Table } from "./table.tsx";

/** The figures that the checkers measured. The section is omitted if there are none. */
export function MeasurementsSection({ data }: { readonly data: RunData }) {
  const measurements = measurementsOf(data);
  if (measurements.length === 0) return null;
  return (
    <Section id="measurements" title="Measurements">
      <Table caption="What the checkers measured in this run." columns={["Measurement", "Result"]}>
        {measurements.map(({ name, text }) => (
          <tr key={name}>
            <th scope="row">{oneLine(name, 60)}</th>
            <td>{oneLine(text, 600)}</td>
          </tr>
        ))}
      </Table>
    </Section>
  );
}

export function measurementsOf({ verdict }: RunData): readonly Measurement[] {
  return Object.values(verdict.checkers).flatMap(({ measurements = [] }) => measurements);
}
