import type { PartitionSides } from "../../core/faults/partition-sides.ts";
import { NS_PER_MS } from "../../core/ids.ts";
import { countOf, countText, momentText, shareText } from "../../core/text/numbers.ts";
import { oneLine } from "../../core/text/visible.ts";
import type { Ladder } from "../../core/verdicts/ladder.ts";
import { partitionSidesText, unpartitionedLatencyText } from "../text/partition-sides.ts";
import { Notes } from "./parts.tsx";
import { NumberCell, Table } from "./table.tsx";

const MAX_PARTITIONS = 30;
const COLUMNS = ["Partition", "Side", "#Invoked", "#Ok", "#% ok", "Ok by operation"];

interface PartitionSidesTableProps {
  readonly sides: PartitionSides;
  /** Provides the consistency models that the system claims. */
  readonly ladder: Ladder | null;
}

/** Availability on each side of each partition. */
export function PartitionSidesTable({ sides, ladder }: PartitionSidesTableProps) {
  const { cuts } = sides;
  const latency = unpartitionedLatencyText(sides);
  const hidden = cuts.length - MAX_PARTITIONS;
  return (
    <>
      <p>During partitions: {partitionSidesText(sides, ladder)}.</p>
      {latency === null ? null : <p>Latency without partitions: {latency}.</p>}
      <Table caption="Availability on each side of a partition" columns={COLUMNS}>
        {cuts.slice(0, MAX_PARTITIONS).map((cut) => (
          <PartitionRows key={cut.fromMs} cut={cut} />
        ))}
      </Table>
      <Notes
        notes={hidden > 0 ? [`See verdict.json for ${countOf(hidden, "more partition")}.`] : []}
      />
    </>
  );
}

function PartitionRows({ cut }: { readonly cut: PartitionSides["cuts"][number] }) {
  const { description, fromMs, sides, toMs } = cut;
  const span = `${momentText(fromMs * NS_PER_MS)} – ${momentText(toMs * NS_PER_MS)}`;
  return (
    <>
      {sides.map(({ asked, nodes, ok, okByF }, i) => (
        <tr key={nodes.join()}>
          <th scope="row">{i === 0 ? `${span} ${oneLine(description, 120)}` : ""}</th>
          <td>{oneLine(nodes.join(" "), 120)}</td>
          <NumberCell name="invoked">{countText(asked)}</NumberCell>
          <NumberCell name="ok">{countText(ok)}</NumberCell>
          <NumberCell name="% ok">{shareText(ok, asked)}</NumberCell>
          <td>
            {Object.entries(okByF)
              .map(([f, count]) => `${oneLine(f, 30)} ${countText(count)}`)
              .join(", ")}
          </td>
        </tr>
      ))}
    </>
  );
}
