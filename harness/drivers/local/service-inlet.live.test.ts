import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { createRealClock } from "../../core/time/real-clock.ts";
import { compiledEntry } from "../../node/compiled-entry.ts";
import { createLocalCluster } from "./local-cluster.ts";

const PATIENT_MS = 60_000;
const dataRoot = mkdtempSync(join(tmpdir(), "faultline-services-"));
const entry = compiledEntry("harness/drivers/local/fixtures/asking-main.js");
const cluster = createLocalCluster({
  nodes: ["n0", "n1"],
  command: { file: process.execPath, args: [entry] },
  isForeign: true,
  dataRoot,
  seed: 1,
  clock: createRealClock(),
});
afterAll(async () => {
  await cluster.stop();
  rmSync(dataRoot, { recursive: true });
});

test("nodes reach Maelstrom's services before they are ready and during a partition", async () => {
  await cluster.start();
  const session = cluster.openSession();
  const ask = async (node, service, request) => {
    const { answer } = await session.call(node, { type: "ask", service, request }, PATIENT_MS);
    return answer;
  };
  await cluster.network.partition(
    new Map([
      ["n0", new Set(["n1"])],
      ["n1", new Set(["n0"])],
    ]),
  );
  expect(await ask("n0", "lin-tso", { type: "ts" })).toMatchObject({ type: "ts_ok", ts: 2 });
  const write = { type: "write", key: "k", value: [1] };
  expect(await ask("n0", "lin-kv", write)).toMatchObject({ type: "write_ok" });
  const read = { type: "read", key: "k" };
  expect(await ask("n1", "lin-kv", read)).toMatchObject({ type: "read_ok", value: [1] });
  expect(await ask("n1", "seq-kv", read)).toMatchObject({ type: "error", code: 20 });
  expect(cluster.incidents()).toEqual([]);
});
