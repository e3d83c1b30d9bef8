import { countOf } from "../../core/text/numbers.ts";
import { oneLine, plainLines } from "../../core/text/visible.ts";
import { nodeGroups } from "../facts/node-groups.ts";
import type { NodeLog, RunData } from "../run-data.ts";
import { Notes, Section } from "./parts.tsx";

const MAX_LINES = 200;
const LINE_CHARS = 400;
const MAX_LOGS = 50;

/** The tail of each node's log. */
export function LogsSection({ data: { nodeLogs, plan } }: { readonly data: RunData }) {
  const cut = nodeLogs.length - MAX_LOGS;
  const shown = nodeLogs.slice(0, MAX_LOGS);
  const groups = nodeGroups(plan?.roles, [...new Set(shown.map(({ node }) => node))]);
  return (
    <Section id="logs" title="Node logs">
      {nodeLogs.length === 0 ? <p>No node logs were recorded.</p> : null}
      {groups.map(({ nodes, role }) => (
        <div key={role}>
          {role === null ? null : <h3>{oneLine(role, 60)}</h3>}
          {nodes
            .flatMap((node) => shown.filter((log) => log.node === node))
            .map((log) => (
              <LogTail key={`${log.node} ${log.name}`} log={log} />
            ))}
        </div>
      ))}
      <Notes notes={cut > 0 ? [`See the run folder for ${countOf(cut, "more log")}.`] : []} />
    </Section>
  );
}

function LogTail({ log: { node, name, tail, truncatedBytes } }: { readonly log: NodeLog }) {
  const all = plainLines(tail.replace(/\n+$/, ""), LINE_CHARS);
  const lines = all.slice(-MAX_LINES);
  const notes: string[] = [];
  const before = all.length - lines.length;
  if (truncatedBytes > 0 || before > 0)
    notes.push(`Showing the last ${countOf(lines.length, "line")}.`);
  const shown = lines.join("\n");
  return (
    <details class="log">
      <summary>
        <b>{oneLine(node, 60)}</b> {oneLine(name, 60)}{" "}
        <span class="muted">{shown === "" ? "empty" : countOf(lines.length, "line")}</span>
      </summary>
      <Notes notes={notes} />
      {shown === "" ? null : <pre>{shown}</pre>}
    </details>
  );
}
