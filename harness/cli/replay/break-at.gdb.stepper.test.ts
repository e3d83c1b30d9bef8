import { execSync } from "node:child_process";
import { readdirSync, readlinkSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { deadlocked, steppedProject } from "./testing/stepped-project.ts";

test("a C server stops at the wrong response of its story, and gdb reads the wrong variable", async () => {
  const { cwd, faultline, read, run } = steppedProject("c");
  const { stdout } = await run("--bug wrong-read --faults none --time-limit 2");
  const [, event] = /#(\d+) .* read \d+ → 424242/.exec(stdout);

  const stop = await faultline("replay", "results/latest", "--break-at", event, "--json");
  expect(stop.exitCode, stop.stderr).toBe(0);
  expect(processesOf(join(cwd, "server"))).toEqual([]);
  const { cores, data } = JSON.parse(stop.stdout);
  const commands = "-batch -ex 'frame function respond' -ex 'print value'";
  expect(execSync(`${cores[0].command} ${commands} 2>&1`, { cwd, encoding: "utf8" })).toContain(
    "$1 = 424242",
  );
  // The copy has the writes before that response, and no later ones.
  const history = read("results/latest/history.jsonl").split("424242")[0];
  const writes = history.match(/"type":"ok","f":"write"/g);
  expect(read(join(data.n1, "journal")).trim().split("\n")).toHaveLength(writes.length);

  const beyond = await faultline("replay", "results/latest", "--break-at", "999999");
  expect([beyond.exitCode, beyond.stderr]).toEqual([254, expect.stringMatching(/numbers 0 to \d/)]);
});

test("a C server that deadlocks without any fault is UNKNOWN, with the line at which its threads wait", async () => {
  const { exitCode, marked, place, stdout } = await deadlocked("c", "server.c", "none");
  expect(exitCode, stdout).toBe(2);
  expect(stdout).toMatch(new RegExp(`\\d+ threads wait for a lock in execute +${place}`));
  expect(marked).toContain(`${place}\n    pthread_mutex_lock`);
});

function processesOf(program) {
  const { ino } = statSync(program);
  return readdirSync("/proc").filter((pid) => {
    try {
      return readlinkSync(`/proc/${pid}/exe`) && statSync(`/proc/${pid}/exe`).ino === ino;
    } catch {
      return false;
    }
  });
}
