import { NS_PER_MS } from "../../core/ids.ts";
import { durationText, momentText } from "../../core/text/numbers.ts";
import { oneLine } from "../../core/text/visible.ts";
import type { Blocking } from "../../core/verdicts/blocking.ts";
import { blockingText, waitText } from "../text/blocking.ts";
import { Notes } from "./parts.tsx";
import { NumberCell, Table } from "./table.tsx";

const MAX_ROWS = 20;
const COLUMNS = ["Keys", "Node", "#Start", "#Duration", "Cause"];

/** Shows which keys in-doubt transactions blocked, when, for how long, and why. */
export function BlockingTable({ blocking }: { readonly blocking: Blocking }) {
  const { byKey, longest, transactions } = blocking;
  const totals = Object.entries(byKey).map(
    ([key, ms]) => `${oneLine(key, 60)} ${durationText(ms * NS_PER_MS)}`,
  );
  const rows = longest.slice(0, MAX_ROWS);
  return (
    <>
      <p>{blockingText(blocking)}.</p>
      <Table caption="Longest waits of in-doubt transactions" columns={COLUMNS}>
        {rows.map(({ faults, forMs, fromMs, isOpen, keys, node, waitingFor }) => (
          <tr key={`${node} ${fromMs} ${keys.join()}`}>
            <th scope="row">{oneLine(keys.join(", "), 120)}</th>
            <td>{oneLine(node, 30)}</td>
            <NumberCell name="start">{momentText(fromMs * NS_PER_MS)}</NumberCell>
            <NumberCell name="duration">{durationText(forMs * NS_PER_MS)}</NumberCell>
            <td>{waitText({ faults, isOpen, waitingFor })}</td>
          </tr>
        ))}
      </Table>
      <Notes
        notes={[
          `Total blocked time per key: ${totals.slice(0, MAX_ROWS).join(", ")}.`,
          ...(transactions > rows.length ? ["See verdict.json for more."] : []),
        ]}
      />
    </>
  );
}
