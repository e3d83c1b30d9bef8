import { cpSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { expect, onTestFinished, test } from "vitest";
import { packageRoot } from "../../node/compiled-entry.ts";
import { ownProject } from "./testing/own-project.ts";

const SHORT = "--on sim --seed 1 --rate 20 --fault-interval 2 --time-limit 12".split(" ");

function newProject() {
  const project = ownProject(new Map());
  onTestFinished(project.remove);
  return project;
}

test.each([
  ["etcd", "partition,pause,kill"],
  ["zookeeper", "partition,kill"],
])("%s repeats every call under %s", { timeout: 600_000 }, async (server, faults) => {
  const run = await newProject().faultline(
    "run",
    server,
    ...SHORT,
    "--faults",
    faults,
    "--check-determinism",
  );
  expect(run.stderr).toContain("Deterministic: both runs");
  expect(run.exitCode, `${run.stdout}${run.stderr}`).toBe(0);
});

test("the tutorial's stale read is found with its Go client, and replays from another folder", {
  timeout: 600_000,
}, async () => {
  const [first, second] = [newProject(), newProject()];
  const { cwd } = first;
  cpSync(join(packageRoot(), "examples/go-store"), cwd, { recursive: true });
  cpSync(join(cwd, "finished.config.ts"), join(cwd, "faultline.config.ts"));
  await execa("go", ["build", "-o", "bin/", "./..."], { cwd, env: { CGO_ENABLED: "0" } });
  const flags = "--bug stale-read --faults partition --set electionMs=200 --test-count 20".split(
    " ",
  );
  const found = await first.faultline("run", "store", ...SHORT, ...flags);
  expect(found.exitCode, `${found.stdout}${found.stderr}`).toBe(1);

  for (const name of ["bin", "faultline.config.ts"])
    cpSync(join(cwd, name), join(second.cwd, name), { recursive: true });
  cpSync(join(cwd, "results/latest"), join(second.cwd, "run"), {
    recursive: true,
    dereference: true,
  });
  const replayed = await second.faultline("replay", "run");
  expect(replayed.exitCode, `${replayed.stdout}${replayed.stderr}`).toBe(1);
  const hashIn = (folder) =>
    JSON.parse(readFileSync(join(folder, "results/latest/verdict.json"), "utf8")).hash;
  expect(hashIn(cwd)).toMatch(/^\w{16}$/);
  expect(hashIn(second.cwd)).toBe(hashIn(cwd));
});

test("no process outlives a SIGKILL of Faultline", async () => {
  const main = join(packageRoot(), "dist/harness/cli/main.js");
  const args = [main, ..."run etcd --on sim --faults none --time-limit 3600".split(" ")];
  const run = execa(process.execPath, args, { cwd: newProject().cwd, reject: false });
  onTestFinished(() => void run.kill("SIGKILL"));
  const servers = () => descendantsOf(run.pid).filter((pid) => statOf(pid).includes("(etcd)"));
  await expect.poll(() => servers().length, { timeout: 200_000 }).toBe(3);
  const all = descendantsOf(run.pid);
  run.kill("SIGKILL");
  await expect.poll(() => all.filter((pid) => /\) [^ZX] /.test(statOf(pid)))).toEqual([]);
});

function descendantsOf(root) {
  const pids = readdirSync("/proc").filter((it) => /^\d+$/.test(it));
  const parents = pids.map((pid) => [pid, /\) \w (\d+)/.exec(statOf(pid))?.[1]]);
  const found = new Set([`${root}`]);
  for (const parent of found) for (const [pid, own] of parents) if (own === parent) found.add(pid);
  return [...found].slice(1);
}

function statOf(pid) {
  try {
    return readFileSync(`/proc/${pid}/stat`, "utf8");
  } catch {
    return "";
  }
}
