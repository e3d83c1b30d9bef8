import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { capabilitiesOf } from "../cluster/fault-table.ts";
import { displayFaultName } from "../core/faults/fault-types.ts";
import { ADMINISTRATIVE_FAULTS } from "../core/faults/faults.ts";
import { FAULTS } from "../nemesis/faults/registry.ts";
import { packageRoot } from "../node/compiled-entry.ts";
import { SERVICE_FAULTS } from "../simulator/cluster/service-faults.ts";
import { SIM_FAULTS } from "../simulator/cluster/sim-node-faults.ts";
import { STEPPED_FAULTS } from "../simulator/cluster/stepped-faults.ts";
import { MAELSTROM_FAULTS } from "../simulator/maelstrom/maelstrom-faults.ts";
import { DOCKER_FAULTS } from "./docker/docker-faults.ts";
import { PROJECT_FAULTS } from "./docker/project/project-nodes.ts";
import { OWNED_FAULTS, WORKLOAD_FAULTS } from "./kubernetes/kubernetes-faults.ts";
import { BINARY_FAULTS, PROGRAM_FAULTS, SERVER_FAULTS } from "./local/local-faults.ts";

const PAGE = join(packageRoot(), "docs/faults.md");
const GENERATED = /(?<=<!-- Generated\..*-->\n\n)(\|.*\n)+/;

/** `notes` names the needs that the page explains below the table. `lacks` are those that the driver never meets. */
const COLUMNS = [
  { title: "`sim`: built-in", table: SIM_FAULTS },
  { title: "`sim`: Node.js", table: SERVICE_FAULTS },
  { title: "`sim`: binaries", table: STEPPED_FAULTS },
  { title: "`sim`: `--bin`", table: MAELSTROM_FAULTS, hasNoAdmin: true },
  { title: "`local`: built-in", table: PROGRAM_FAULTS },
  { title: "`local`: `--bin`", table: BINARY_FAULTS, hasNoAdmin: true },
  {
    title: "`local`: server",
    table: SERVER_FAULTS,
    notes: { filter: "root", clock: "x86-64" },
    lacks: { queue: "" },
  },
  {
    title: "`docker`",
    table: DOCKER_FAULTS,
    notes: { server: "server", clientProxy: "proxy", dataFolder: "disk", clock: "x86-64" },
  },
  { title: "existing Compose", table: PROJECT_FAULTS },
  { title: "`kubernetes`", table: OWNED_FAULTS },
  { title: "existing pods", table: WORKLOAD_FAULTS, notes: { deletion: "delete" } },
];

function cellOf(fault, { hasNoAdmin, lacks, notes, table }) {
  if (ADMINISTRATIVE_FAULTS.includes(fault)) return hasNoAdmin ? "no" : "admin";
  if (typeof table[fault] !== "object" || capabilitiesOf(table, lacks)[fault] !== null) return "no";
  return (
    capabilitiesOf(table, notes)[fault] ??
    { byzantine: "pbft-kv", upgrade: "version" }[fault] ??
    "yes"
  );
}

test("docs/faults.md shows which driver has a handler for which fault", async () => {
  const rows = [
    ["fault", "effect", ...COLUMNS.map(({ title }) => title)],
    ["---", "---", ...COLUMNS.map(() => "---")],
    ...FAULTS.map(({ name, summary }) => [
      `\`${displayFaultName(name)}\``,
      summary,
      ...COLUMNS.map((column) => cellOf(name, column)),
    ]),
  ];
  const table = rows.map((cells) => `| ${cells.join(" | ")} |\n`).join("");
  const page = readFileSync(PAGE, "utf8");
  expect(page).toMatch(GENERATED);
  await expect(page.replace(GENERATED, table)).toMatchFileSnapshot(PAGE);
});
