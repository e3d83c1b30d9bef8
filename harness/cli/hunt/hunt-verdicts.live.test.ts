import { readFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { expect, test } from "vitest";
import { temporaryOut } from "../../api/testing/run-ledger.ts";
import { compiledEntry } from "../../node/compiled-entry.ts";
import { retryOnUnknown } from "../testing/retry-on-unknown.ts";

function hunt(flags, out, env = {}) {
  const args = `hunt store --on local --seed 1 --no-shrink --json ${flags}`.split(" ");
  const options = { cwd: join(import.meta.dirname, "fixtures/store"), reject: false, all: true };
  return execa(process.execPath, [compiledEntry("harness/cli/main.js"), ...args, "--out", out], {
    ...options,
    env,
  });
}

const latest = (out, file) => readFileSync(join(out, "latest", file), "utf8");

test("a correct store passes a hunt with several workloads, kills and an audit", async () => {
  const out = temporaryOut();
  const { all, exitCode, stdout } = await retryOnUnknown(out, () =>
    hunt("--faults kill:duration=200ms --fault-interval 2 --seeds 2 --run-time 5", out),
  );
  expect(exitCode, all).toBe(0);
  expect(JSON.parse(stdout)).toMatchObject({ seeds: 2, gaps: [] });
  const workloads = JSON.parse(latest(out, "plan.json")).groups.map((it) => it.workload);
  expect(new Set(workloads)).toEqual(new Set(["register", "sessions", "write-once"]));
  const { acknowledged, replicas } = JSON.parse(latest(out, "verdict.json")).checkers.audit.details;
  expect(acknowledged).toBeGreaterThan(0);
  expect(replicas).toMatchObject([{ present: acknowledged }]);
});

test.each([
  "--faults kill:duration=200ms --fault-interval 6 --run-time 8 --no-audit",
  "--faults none --run-time 2 --audit-timeout 15",
])(
  "a store that serves only reads after a restart makes a hunt with %s exit with 2",
  async (given) => {
    const flags = `--set bug=read-only-after-restart --seeds 1 ${given}`;
    const { all, exitCode, stdout } = await hunt(flags, temporaryOut(), { RECOVERY_SECONDS: "3" });
    expect(exitCode, all).toBe(2);
    expect(JSON.parse(stdout).notRecovered, all).toMatchObject([
      { fingerprint: "availability/no-recovery" },
    ]);
  },
);

test("a recorded violation survives the death of its run's process", async () => {
  const out = temporaryOut();
  const running = hunt("--set bug=garbage -w register --faults none --seeds 1 --run-time 120", out);
  await expect.poll(() => latest(out, "history.jsonl")).toMatch(/424242.*\n/);
  const { stdout: child } = await execa("pgrep", [
    "-P",
    `${running.pid}`,
    "-f",
    "cluster-run-main",
  ]);
  process.kill(Number(child), "SIGKILL");
  const { all, exitCode, stdout } = await running;
  expect(exitCode, all).toBe(1);
  expect(JSON.parse(stdout).finds).toMatchObject([
    { group: expect.stringMatching(/^linearizable\//) },
  ]);
});
