import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { afterAll, describe, expect, test } from "vitest";
import { packageRoot } from "../../../harness/node/compiled-entry.ts";

const out = mkdtempSync(join(tmpdir(), "faultline-isolation-"));
afterAll(() => rmSync(out, { recursive: true }));

/** The cases that follow from the others, because each level is stronger than the one before. */
const IMPLIED = [
  ["lost-update", "serializable", true],
  ["write-skew", "read-committed", false],
];

// On real processes, an anomaly is likely but not certain, so only the nightly tests look for one there.
describe.each(process.env.SYSTEM_SEEDS ? ["sim", "local"] : ["sim"])("on %s", (on) => {
  test.each([
    ["lost-update", "read-committed", false],
    ["lost-update", "repeatable-read", true],
    ["write-skew", "repeatable-read", false],
    ["write-skew", "serializable", true],
    ...(process.env.FAULTLINE_NIGHTLY ? IMPLIED : []),
  ])(
    "%s under %s is serializable: %s",
    { timeout: 120_000 },
    async (workload, isolation, valid) => {
      const flags = `--on ${on} -w ${workload} --set isolation=${isolation} --consistency-models serializable --faults none --seed 1 --time-limit ${on === "sim" ? 2 : 10} --json`;
      const main = join(packageRoot(), "dist/harness/cli/main.js");
      const { stdout, stderr } = await execa(
        process.execPath,
        [main, "run", "postgresql", ...flags.split(" "), "--out", out],
        { reject: false },
      );
      expect(JSON.parse(stdout || "{}"), stderr).toMatchObject({ valid });
    },
  );
});
