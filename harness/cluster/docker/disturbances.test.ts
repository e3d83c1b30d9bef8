import { expect, test } from "vitest";
import { NodeDisturbances } from "./disturbances.ts";

test("restarts a node whose disk-full crash is reported only after the disk was freed", async () => {
  const proven = async () => ({ holds: true, evidence: "proven" });
  const node = { state: "running", endedBy: null, restart: proven };
  const disturbances = new NodeDisturbances({ node, disk: { fill: proven, free: proven } });
  await disturbances.impose({ kind: "disk-full" });
  setImmediate(() => {
    node.state = "down";
    node.endedBy = disturbances.causeOf({ oomKilled: false }, "ENOSPC");
  });
  const { evidence } = await disturbances.lift("disk-full");
  expect(evidence).toEqual({ lifted: "proven", restart: "proven" });
});
