import { NS_PER_MS } from "../../core/ids.ts";
import { countOf, durationText, shareText } from "../../core/text/numbers.ts";
import { oneLine } from "../../core/text/visible.ts";
import { triedBugs } from "../facts/tried-bugs.ts";
import type { RunData } from "../run-data.ts";
import { NumberCell, Table } from "./table.tsx";

/** Measured detection rates of planted bugs, which indicate how much a valid verdict means. */
export function PlantedBugs({ data }: { readonly data: RunData }) {
  const bugs = triedBugs(data);
  if (bugs.length === 0) return null;
  return (
    <>
      <h3>Bug detection in similar runs</h3>
      <Table
        caption="Planted bugs are known bugs added on purpose. These rates come from runs with the same faults."
        columns={["Bug", "#Detected in", "#Rate", "#Median time", "Extra flags"]}
      >
        {bugs.map(({ caught, medianMs, name, runs, setup }) => (
          <tr key={name}>
            <th scope="row">{oneLine(name, 60)}</th>
            <NumberCell name="detected in" isWarning={caught === 0}>
              {caught} of {countOf(runs, "run")}
            </NumberCell>
            <NumberCell name="rate">{shareText(caught, runs)}</NumberCell>
            <NumberCell name="median time">
              {medianMs === null ? "–" : durationText(medianMs * NS_PER_MS)}
            </NumberCell>
            <td class="code">{oneLine(setup, 200)}</td>
          </tr>
        ))}
      </Table>
    </>
  );
}
