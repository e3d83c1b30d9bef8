import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { expect, test } from "vitest";
import { compiledEntry } from "../node/compiled-entry.ts";
import { retryOnUnknown } from "./testing/retry-on-unknown.ts";

const MAIN = compiledEntry("harness/cli/main.js");

test.concurrent.each(["sim", "local"])(
  "--on %s: a cluster starts, a node is killed, and the history is valid",
  async (on) => {
    const cwd = mkdtempSync(join(tmpdir(), "faultline-first-"));
    const args = ["run", "raft-kv", "--on", on, "--seed", "1", "--nemesis", "kill", "--json"];
    const times = "--time-limit 4 --nemesis-interval 1 --node-count 3 --rate 40".split(" ");
    const run = await retryOnUnknown(join(cwd, "results"), () =>
      execa(process.execPath, [MAIN, ...args, ...times], { cwd, reject: false }),
    );
    expect(run.stdout, run.stderr).toContain('"valid"');
    const { driver, nemesis, ops, reason } = JSON.parse(run.stdout);
    expect(run.exitCode, reason).toBe(0);
    expect(driver).toBe(on);
    expect(nemesis.kill.verified).toBeGreaterThan(0);
    expect(ops.total.ok).toBeGreaterThan(10);
    expect(readFileSync(join(cwd, "results/latest/report.html"), "utf8")).toMatch(/<title>VALID\b/);
    rmSync(cwd, { recursive: true });
  },
);
