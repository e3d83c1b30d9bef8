import { displayFaultName } from "../../core/faults/fault-types.ts";
import { countOf, momentText } from "../../core/text/numbers.ts";
import { oneLine } from "../../core/text/visible.ts";
import { type FaultLogEntry, faultLog } from "../facts/fault-log.ts";
import type { RunData } from "../run-data.ts";
import { indentedJson } from "../text/operations.ts";
import { Notes, Section } from "./parts.tsx";
import { NumberCell, Table } from "./table.tsx";

const MAX_ENTRIES = 600;
/** More entries than a typical run has. */
const MANY_ENTRIES = 50;
const EVIDENCE_CHARS = 3_000;

/** Each nemesis action with its outcome and evidence. */
export function FaultLogSection({ data }: { readonly data: RunData }) {
  const entries = faultLog(data.history).filter((it) => it.description !== "nothing to undo");
  const cut = entries.length - MAX_ENTRIES;
  return (
    <Section id="faults" title="Fault log">
      {entries.length === 0 ? (
        <p>No faults were injected.</p>
      ) : (
        <Table
          caption="Fault injections and heals, in time order"
          isLong={entries.length > MANY_ENTRIES}
          columns={["#Time", "Action", "Outcome", "Target", "Description", "Evidence"]}
        >
          {entries.slice(0, MAX_ENTRIES).map((entry) => (
            <EntryRow key={`${entry.time} ${entry.f}`} entry={entry} />
          ))}
        </Table>
      )}
      <Notes notes={cut > 0 ? [`See history.jsonl for ${countOf(cut, "later action")}.`] : []} />
    </Section>
  );
}

function EntryRow({ entry }: { readonly entry: FaultLogEntry }) {
  const { time, f, outcome, target, nodes, description, evidence } = entry;
  const named = nodes.map((node) => String(node)).join(", ");
  return (
    <tr>
      <NumberCell name="at">{momentText(time)}</NumberCell>
      <td class="code">{oneLine(displayFaultName(f), 60)}</td>
      <td>
        <span class={`outcome outcome-${outcome}`}>{outcome}</span>
      </td>
      <td>{oneLine(target, 60)}</td>
      <td title={oneLine(named, 200)}>{oneLine(description === "" ? named : description, 300)}</td>
      <td>
        {evidence === null || evidence === undefined ? (
          "none"
        ) : (
          <details>
            <summary>show</summary>
            <pre>{indentedJson(evidence, EVIDENCE_CHARS)}</pre>
          </details>
        )}
      </td>
    </tr>
  );
}
