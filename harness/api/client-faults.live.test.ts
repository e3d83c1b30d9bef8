import { expect, test } from "vitest";
import { defineFault } from "./define-fault.ts";
import { LedgerClient, ledger } from "./fixtures/ledger/faultline.config.ts";
import { run } from "./run.ts";
import { inLedgerFolder, ledgerRun, temporaryOut } from "./testing/run-ledger.ts";
import { withCluster } from "./with-cluster.ts";

test.each([
  ["lost-response", false],
  ["lost-response", true],
  ["late-request", false],
  ["late-request", true],
])("%s finds a repeated add, unless the server deduplicates (%s)", async (fault, deduplicates) => {
  const options = {
    system: ledger,
    settings: { deduplicates },
    checkers: ["counter"],
    proxy: true,
    seed: 1,
  };
  const script = async ({ heal, inject, nodes, record }) => {
    const client = new LedgerClient(nodes[0]);
    await inject(fault, { target: "n1", options: { match: "first", connection: "reset" } });
    await record("add", 1, () => client.add("", 1));
    await heal();
    await record("read", null, () => client.read());
  };
  const { valid, verdict } = await withCluster({ ...options, out: temporaryOut() }, script);
  expect(valid).toBe(deduplicates);
  expect(verdict.nemesis[fault]).toMatchObject({ verified: 1, healed: 1 });
});

test("withCluster names the option that the faults need", async () => {
  const direct = { system: ledger, out: temporaryOut() };
  const using = withCluster(direct, ({ inject }) => inject("lost-response", { target: "n1" }));
  await expect(using).rejects.toThrow("proxy: true");
});

const short = { system: ledger, keyCount: 1, rate: 50, timeLimit: 2, seed: 1 };

test("a run whose fault affected no request is inconclusive", async () => {
  const faults = [{ fault: "lost-response", match: "absent", percent: 100, duration: "500ms" }];
  const { reason, valid } = await run({ ...short, faults, out: temporaryOut() });
  expect(valid).toBe("unknown");
  expect(reason).toContain("affected no request");
});

test("a custom fault of the same name wins", { tags: ["nightly"] }, async () => {
  let calls = 0;
  const step = () => calls++;
  const own = defineFault({
    name: "late-request",
    inject: step,
    heal: step,
    verify: () => calls % 2,
  });
  const system = ledger.with({ sharesNetwork: true });
  const faults = ["late-request", { fault: own, duration: "500ms" }];
  const { verdict } = await run({ ...short, system, faults, out: temporaryOut() });
  expect(calls).toBeGreaterThan(0);
  expect(verdict.nemesis["late-request"].verified).toBe(calls / 2);
});

test("a run finds the bug, and so does its replay", async () => {
  const out = temporaryOut();
  for (const command of [
    `${ledgerRun("late-request", false)} --seed 1`,
    `replay ${out}/latest --on local`,
  ]) {
    const { all, exitCode } = await inLedgerFolder(command, out);
    expect(exitCode, all).toBe(1);
  }
});
