import { shellWord } from "../../core/text/shell-word.ts";
import { oneLine } from "../../core/text/visible.ts";
import { nodeGroups } from "../facts/node-groups.ts";
import type { RunData, SystemFacts } from "../run-data.ts";
import { Section } from "./parts.tsx";
import { Table } from "./table.tsx";

const COMMAND_CHARS = 2_000;

/** What a maintainer needs to repeat the test without Faultline: the version, the settings and the command lines. */
export function SystemSection({ data: { plan, system } }: { readonly data: RunData }) {
  if (plan === null || system === undefined) return null;
  const { claim, commands, definitionFile, settings } = system;
  const facts: readonly (readonly [string, string])[] = [
    ["Version", plan.serverVersion ?? ""],
    [
      "Versions of roles",
      Object.entries(plan.roleVersions ?? {})
        .map((entry) => entry.join(" "))
        .join(", "),
    ],
    [
      "Settings",
      Object.entries(settings)
        .map((pair) => pair.join("="))
        .join(", ") || "none",
    ],
    [
      "Program",
      plan.binary ? [plan.binary.path, ...plan.binary.args].map(shellWord).join(" ") : "",
    ],
    ["Claims", claim === null ? "" : claim.models.join(", ") || "no consistency model"],
    ["Assumptions", claim?.assumptions ?? ""],
    ["Definition", definitionFile === null ? "" : `${definitionFile} in the run folder`],
  ];
  return (
    <Section id="system" title="System">
      <dl class="system-facts">
        {facts
          .filter(([, value]) => value !== "")
          .map(([name, value]) => (
            <div key={name}>
              <dt>{name}</dt>
              <dd>{oneLine(value, COMMAND_CHARS)}</dd>
            </div>
          ))}
        {claim?.sources.map((url) => (
          <div key={url}>
            <dt>Source</dt>
            <dd>
              {/^https?:\/\//.test(url) ? <a href={url}>{oneLine(url, 300)}</a> : oneLine(url, 300)}
            </dd>
          </div>
        ))}
      </dl>
      {commands.length === 0 ? null : <CommandTable commands={commands} roles={plan.roles} />}
    </Section>
  );
}

interface CommandTableProps {
  readonly commands: SystemFacts["commands"];
  readonly roles: NonNullable<RunData["plan"]>["roles"];
}

function CommandTable({ commands, roles }: CommandTableProps) {
  const groups = nodeGroups(
    roles,
    commands.map(({ node }) => node),
  );
  const columns = ["Node", ...(roles === undefined ? [] : ["Role"]), "Command line"];
  return (
    <Table caption="How each node was last started" columns={columns}>
      {groups.flatMap(({ nodes, role }) =>
        commands
          .filter(({ node }) => nodes.includes(node))
          .map(({ command, image, node }) => (
            <tr key={node}>
              <th scope="row">{oneLine(node, 60)}</th>
              {roles === undefined ? null : <td>{oneLine(role ?? "", 60)}</td>}
              <td class="code whole">
                {oneLine(command?.map(shellWord).join(" ") ?? "the image's command", COMMAND_CHARS)}
                {image === undefined ? null : <span class="muted"> in {oneLine(image, 200)}</span>}
              </td>
            </tr>
          )),
      )}
    </Table>
  );
}
