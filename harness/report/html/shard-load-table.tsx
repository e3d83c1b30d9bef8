import { NS_PER_MS } from "../../core/ids.ts";
import { countText, momentText } from "../../core/text/numbers.ts";
import { oneLine } from "../../core/text/visible.ts";
import type { ShardLoad } from "../../core/verdicts/shard-load.ts";
import { Notes } from "./parts.tsx";
import { NumberCell, Table } from "./table.tsx";

const MAX_ROWS = 50;
const COLUMNS = ["Shard", "Load", "#Requests", "Hottest key", "Nodes", "#First", "#Last"];

/** Shows the requests that each shard served, and how many of them were for its hottest key. */
export function ShardLoadTable({
  load: { requests: total, shards },
}: {
  readonly load: ShardLoad;
}) {
  const most = shards[0]?.requests ?? 1;
  return (
    <>
      <Table caption="Load per shard" columns={COLUMNS} isLong>
        {shards.slice(0, MAX_ROWS).map((it) => (
          <tr key={it.shard}>
            <th scope="row">{oneLine(it.shard, 60)}</th>
            <td>
              <meter
                max={most}
                value={it.requests}
                aria-label="Load relative to the busiest shard"
              />{" "}
              {Math.round((100 * it.requests) / total)}%
            </td>
            <NumberCell name="requests">{countText(it.requests)}</NumberCell>
            <td>
              key {oneLine(it.hottestKey, 40)}:{" "}
              {Math.round((100 * it.hottestKeyRequests) / it.requests)}% of the shard
            </td>
            <td>{oneLine(it.nodes.join(", "), 80)}</td>
            <NumberCell name="first request">{momentText(it.fromMs * NS_PER_MS)}</NumberCell>
            <NumberCell name="last request">{momentText(it.toMs * NS_PER_MS)}</NumberCell>
          </tr>
        ))}
      </Table>
      <Notes
        notes={[
          "The table counts successful reads and writes. A shard that moved has several nodes. A shard that split ends, and its parts have their own rows.",
          ...(shards.length > MAX_ROWS ? ["See verdict.json for more."] : []),
        ]}
      />
    </>
  );
}
