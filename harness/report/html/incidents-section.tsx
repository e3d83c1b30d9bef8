import { countOf } from "../../core/text/numbers.ts";
import { oneLine } from "../../core/text/visible.ts";
import { isJsonObject } from "../../core/values/json.ts";
import type { RunData } from "../run-data.ts";
import { figureText, labelText } from "../text/labels.ts";
import { Notes, Section } from "./parts.tsx";
import { Table } from "./table.tsx";

const MAX_ROWS = 100;
const MANY_ROWS = 12;
const MESSAGE_CHARS = 800;

/** Unexpected node failures and harness errors. */
export function IncidentsSection({ data: { verdict } }: { readonly data: RunData }) {
  const { incidents, problems, messages } = verdict;
  const cut = Math.max(0, incidents.length - MAX_ROWS) + Math.max(0, problems.length - MAX_ROWS);
  return (
    <Section id="incidents" title="Incidents">
      {incidents.length === 0 ? (
        <p>No node crashed or misbehaved unexpectedly.</p>
      ) : (
        <Table
          caption="Unexpected node behavior"
          isLong={incidents.length > MANY_ROWS}
          columns={["Node", "Type", "Details"]}
        >
          {incidents.slice(0, MAX_ROWS).map(({ node, kind, message }) => (
            <tr key={`${node} ${kind} ${message}`}>
              <th scope="row">{oneLine(node, 60)}</th>
              <td>{oneLine(kind, 60)}</td>
              <td class="code">{oneLine(message, MESSAGE_CHARS)}</td>
            </tr>
          ))}
        </Table>
      )}
      {problems.length === 0 ? null : (
        <>
          <h3>Harness errors</h3>
          <ul>
            {problems.slice(0, MAX_ROWS).map((problem) => (
              <li key={problem}>{oneLine(problem, MESSAGE_CHARS)}</li>
            ))}
          </ul>
        </>
      )}
      <MessageCounts messages={messages} />
      <Notes notes={cut > 0 ? [`See verdict.json for ${countOf(cut, "more row")}.`] : []} />
    </Section>
  );
}

function MessageCounts({ messages }: { readonly messages: RunData["verdict"]["messages"] }) {
  if (!isJsonObject(messages)) return null;
  const counts = Object.entries(messages).slice(0, 20);
  if (counts.length === 0) return null;
  const text = counts.map(([name, count]) => `${labelText(name)} ${figureText(name, count)}`);
  return <p>Messages between nodes and clients: {text.join(", ")}.</p>;
}
