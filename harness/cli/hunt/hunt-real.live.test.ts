import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { check } from "../../api/check.ts";
import { inLedgerFolder, temporaryOut } from "../../api/testing/run-ledger.ts";
import { retryOnUnknown } from "../testing/retry-on-unknown.ts";

const HUNT = "hunt ledger --on local --key-count 1 --run-time 4 --seeds 1 --no-shrink --json";

// The server keeps its counter in memory. A chain starts only after some adds, so every kill loses them.
test("a hunt on real nodes passes without faults, and the next one goes on to find a loss", async () => {
  const out = temporaryOut();
  const quiet = await retryOnUnknown(out, () =>
    inLedgerFolder(`${HUNT} --faults none --seed 1`, out),
  );
  expect(quiet.exitCode, quiet.all).toBe(0);
  expect(JSON.parse(quiet.stdout)).toMatchObject({ seeds: 1, finds: [], reached: { faults: 0 } });

  const killed = await inLedgerFolder(`${HUNT} --faults kill`, out);
  expect(killed.exitCode, killed.all).toBe(1);
  const { finds, page } = JSON.parse(killed.stdout);
  expect(finds).toMatchObject([{ seed: 2, group: expect.stringMatching(/^counter\//) }]);
  expect(JSON.stringify(finds[0].story)).toContain("killed");
  expect(readFileSync(page, "utf8")).toContain(finds[0].group);
  expect((await check(join(out, "latest"))).valid).toBe(false);
});
