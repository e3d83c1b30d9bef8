import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll } from "vitest";
import { describeCluster } from "../../cluster/cluster.contract.ts";
import { capabilitiesOf } from "../../cluster/fault-table.ts";
import { createRealClock } from "../../core/time/real-clock.ts";
import { compiledEntry } from "../../node/compiled-entry.ts";
import { createLocalCluster } from "./local-cluster.ts";
import { PROGRAM_FAULTS } from "./local-faults.ts";

const root = mkdtempSync(path.join(tmpdir(), "faultline-local-"));
afterAll(() => rmSync(root, { recursive: true }));

let clusters = 0;

const capabilities = capabilitiesOf(PROGRAM_FAULTS);

describeCluster({
  name: "local",
  capabilities,
  createCluster: ({ nodes, seed }) =>
    createLocalCluster({
      nodes,
      seed,
      command: {
        file: process.execPath,
        args: [compiledEntry("harness/node/fixtures/fixture-main.js")],
      },
      dataRoot: path.join(root, String(clusters++)),
      clock: createRealClock(),
    }),
});
