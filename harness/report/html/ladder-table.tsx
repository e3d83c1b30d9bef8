import { MODEL_PROMISES } from "../../core/verdicts/consistency.ts";
import type { Ladder } from "../../core/verdicts/ladder.ts";
import { holdsText } from "../../core/verdicts/ladder-text.ts";
import { LongText, ValidityBadge } from "./parts.tsx";
import { Table } from "./table.tsx";

/** Which consistency models the history satisfies, strongest first. */
export function LadderTable({ ladder }: { readonly ladder: Ladder }) {
  return (
    <Table caption="Consistency models" columns={["Model", "Result", "Definition and reason"]}>
      {ladder.rungs.map(({ holds, isClaimed, model, proof, reason }) => (
        <tr key={model}>
          <th scope="row">
            {model}
            {isClaimed ? " (claimed)" : ""}
          </th>
          <td>
            <ValidityBadge valid={holds} word={holdsText(holds)} />
          </td>
          <td class="whole">
            <div class="muted">{MODEL_PROMISES[model]}</div>
            {holds === true && proof === null ? null : <LongText text={reason} />}
          </td>
        </tr>
      ))}
    </Table>
  );
}
