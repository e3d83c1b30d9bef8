import { existsSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { expect, test } from "vitest";
import { smallDisk } from "../history/testing/small-disk.ts";
import { compiledEntry } from "../node/compiled-entry.ts";

const MAIN = compiledEntry("harness/cli/main.js");

test("a run that fills its disk exits with 255 and leaves no partial report", async () => {
  const disk = smallDisk(100 * 1024);
  try {
    const args = ["run", "raft-kv", "--on", "sim", "--time-limit", "4", "--nemesis", "none"];
    const run = execa(process.execPath, [MAIN, ...args, "--out", disk.path], { reject: false });
    const { exitCode, stderr, stdout } = await run;
    expect(exitCode).toBe(255);
    expect(stderr).toMatch(/^faultline: .*ENOSPC.*$/m);
    expect(stdout).toMatch(/^\? UNKNOWN/);
    expect(existsSync(join(disk.path, "latest", "report.html"))).toBe(false);
  } finally {
    disk.remove();
  }
});

test("a replay that fills its disk reports the error", async () => {
  const big = smallDisk(8 * 1024 * 1024);
  const small = smallDisk(20 * 1024);
  try {
    const faultline = (...args) => execa(process.execPath, [MAIN, ...args], { reject: false });
    const run = ["run", "raft-kv", "--on", "sim", "--time-limit", "2", "--nemesis", "none"];
    await faultline(...run, "--out", big.path);
    const latest = join(big.path, "latest");
    const { exitCode, stderr, stdout } = await faultline("replay", latest, "--out", small.path);
    expect(stdout).toContain("the same as recorded");
    expect(stdout).not.toContain("report.html");
    expect(stderr).toMatch(/^faultline: .*ENOSPC.*$/m);
    expect(exitCode).toBe(255);
  } finally {
    for (const disk of [big, small]) disk.remove();
  }
});

test("a hunt still reports a violation that it cannot save", async () => {
  const disk = smallDisk(20 * 1024);
  try {
    const hunt = ["hunt", "raft-kv", "--bug", "stale-read", "--seeds", "20", "--no-shrink"];
    const args = [MAIN, ...hunt, "--out", disk.path];
    const { exitCode, stderr, stdout } = await execa(process.execPath, args, { reject: false });
    expect(stderr).toMatch(/^Could not save the whole run: .*ENOSPC.*$/m);
    expect(stdout).not.toContain("report.html");
    expect(exitCode).toBe(1);
  } finally {
    disk.remove();
  }
});
