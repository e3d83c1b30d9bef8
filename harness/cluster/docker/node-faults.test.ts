import { expect, test } from "vitest";
import { NodeNodeFaults } from "./node-faults.ts";

test("restarts a node whose disk-full crash is reported only after the disk was freed", async () => {
  const proven = async () => ({ holds: true, evidence: "proven" });
  const node = { state: "running", endedBy: null, restart: proven };
  const nodeFaults = new NodeNodeFaults({ node, disk: { fill: proven, free: proven } });
  await nodeFaults.inject({ kind: "disk-full" });
  setImmediate(() => {
    node.state = "down";
    node.endedBy = nodeFaults.causeOf({ oomKilled: false }, "ENOSPC");
  });
  const { evidence } = await nodeFaults.heal("disk-full");
  expect(evidence).toEqual({ healed: "proven", restart: "proven" });
});
