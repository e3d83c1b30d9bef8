import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { forgetful, ids, isForgetful } from "./testing/forgetful-ids.ts";
import { withCluster } from "./with-cluster.ts";

const out = mkdtempSync(join(tmpdir(), "faultline-own-fault-"));
afterAll(() => rmSync(out, { recursive: true }));

test("a custom fault can be injected manually, and is healed at the end of the test", async () => {
  const seen = [];
  const requested = { system: ids, seed: 1, timeLimit: undefined, out };
  const { summary } = await withCluster(requested, async ({ inject, kill, nodes }) => {
    await expect(kill("n1", "n3")).rejects.toThrow("There is no node 'n3'");
    await inject(forgetful, { nodes: ["n2"] });
    seen.push(await isForgetful(nodes[0]), await isForgetful(nodes[1]));
  });
  expect(seen).toEqual([false, true]);
  expect(summary).toMatch(/forgetful 1: .*verified and healed/);
});
