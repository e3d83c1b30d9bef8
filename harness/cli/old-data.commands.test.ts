import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { expect, test } from "vitest";
import { openRunFolder } from "../run/folder/run-folder.ts";
import { readTimedLines } from "../run/logs/timed-lines.ts";
import { checkInProcess } from "./check/testing/check-in-process.ts";
import { unpack } from "./fixtures/releases/unpack.ts";
import { startServer } from "./serve/server.ts";

/** The newest run in a results folder. Not every archive has a `latest` link. */
function newestRun(results) {
  const files = readdirSync(results, { recursive: true }).toSorted();
  const plan = files.findLast(
    (file) => basename(file) === "plan.json" && !file.startsWith("latest"),
  );
  return join(results, dirname(plan));
}

function jsonLines(file) {
  return readFileSync(file, "utf8")
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line));
}

const RUNS = [
  ["v0.1.0", "valid-local", true],
  ["v0.1.0", "failing-sim", false],
  ["2d5d99e", "etcd-run", true],
  ["2d5d99e", "postgresql-run", false],
  ["2d5d99e", "shrunk-hunt", false],
  ["216e046", "saga-run", true],
  ["d6c5ec4", "commit-run", true],
  ["d6c5ec4", "raft-hunt", false],
  ["d6c5ec4", "shop-hunt", false],
  ["0b58d5d", "raft-hunt", false],
  ["0b58d5d", "etcd-hunt", false],
  ["e222b9a", "raft-hunt", false],
  ["e222b9a", "rows-run", true],
  ["e222b9a", "etcd-hunt", true],
  ["96decc2", "raft-hunt", false],
  ["96decc2", "store-hunt", false],
];

test.each(RUNS)("%s %s can be indexed, served and checked", async (release, name, valid) => {
  const { cwd, faultline, json } = unpack(release);
  const results = join(cwd, name);
  const run = newestRun(results);
  const path = relative(results, run);
  const { runs } = await json("index", results);
  expect(runs.find((each) => each.path === path)).toMatchObject({ state: "judged", valid });

  const server = await startServer({ results, host: "127.0.0.1", port: 0 });
  try {
    expect(await (await fetch(server.url)).text()).toContain(
      `<title>Faultline: ${runs.length} run`,
    );
    const stored = await fetch(new URL(`${path}/verdict.json`, server.url));
    expect(await stored.json()).toMatchObject({ valid });
    // Only this run needs the configuration in its folder, and so a process of its own.
    const { exitCode, stderr, stdout } = await (name === "shop-hunt"
      ? faultline("check", run, "--json")
      : checkInProcess([run, "--json"]));
    expect(exitCode, stderr).toBe(valid ? 0 : 1);
    expect(JSON.parse(stdout)).toMatchObject({ valid });
    expect((await fetch(new URL(`${path}/report.html`, server.url))).status).toBe(200);
  } finally {
    await server.close();
  }
});

test.each([
  ["v0.1.0", "valid-local", "failing-sim"],
  ["2d5d99e", "etcd-run", "postgresql-run"],
  ["d6c5ec4", "commit-run", "shop-hunt"],
  ["e222b9a", "rows-run", "raft-hunt"],
])("%s: diff compares %s with %s", async (release, ...names) => {
  const { cwd, json } = unpack(release);
  const { differences } = await json("diff", ...names.map((name) => newestRun(join(cwd, name))));
  expect(differences).toContainEqual({ name: "valid", left: true, right: false });
});

test("v0.1.0: replay says whether it reproduced the run", async () => {
  const { cwd, faultline } = unpack("v0.1.0");
  const run = newestRun(join(cwd, "failing-sim"));
  const { exitCode, stdout } = await faultline("replay", run);
  const [recorded, replayed] = [run, join(cwd, "results", "latest")].map((folder) =>
    JSON.parse(readFileSync(join(folder, "verdict.json"), "utf8")),
  );
  const isSame = replayed.hash === recorded.hash;
  expect(isSame ? [1] : [0, 1, 2]).toContain(exitCode);
  expect(stdout).toContain(`${replayed.hash}, ${isSame ? "" : "NOT "}the same as recorded`);
});

test.each([
  ["2d5d99e", "shrunk-hunt"],
  ["216e046", "raft-hunt"],
  ["216e046", "service-hunt"],
  ["d6c5ec4", "raft-hunt"],
  ["0b58d5d", "raft-hunt"],
  ["e222b9a", "raft-hunt"],
  ["96decc2", "raft-hunt"],
])("%s: replay reproduces the violation of %s", async (release, name) => {
  const replay = await unpack(release).json("replay", `${name}/latest`);
  expect(replay).toMatchObject({ exitCode: 1, sameFingerprint: true });
});

test.each(["v0.1.0", "2d5d99e"])(
  "%s: suite plan continues from the results log",
  async (release) => {
    const { json } = unpack(release);
    const plan = (out) =>
      json(
        "suite",
        "plan",
        "mini",
        "--config",
        "mini.config.ts",
        "--out",
        out,
        "--night",
        "2099-01-01",
      );
    const [continued, fresh] = await Promise.all([plan("suite"), plan("empty")]);
    expect([continued.exitCode, fresh.exitCode]).toEqual([0, 0]);
    expect(continued.cells.length).toBeGreaterThan(0);
    expect(continued.cells).not.toEqual(fresh.cells);
  },
);

test("0b58d5d: diff compares a simulated hunt's run with a real one", async () => {
  const diff = await unpack("0b58d5d").json("diff", "raft-hunt/latest", "etcd-hunt/latest");
  expect(diff.differences).toContainEqual({ name: "plan.system", left: "raft-kv", right: "etcd" });
});

test("0b58d5d: the names in finds.jsonl still accept the failures of their run", async () => {
  const { cwd, json } = unpack("0b58d5d");
  const finds = jsonLines(join(cwd, "etcd-hunt/hunts/etcd/finds.jsonl"));
  const file = join(cwd, "etcd-hunt/latest/plan.json");
  const plan = JSON.parse(readFileSync(file, "utf8"));
  writeFileSync(file, JSON.stringify({ ...plan, knownFailures: finds.map((it) => it.group) }));
  const { checkers } = await json("check", "etcd-hunt/latest");
  for (const name of ["watch-streams", "list-append", "linearizable", "audit"])
    expect(checkers[name].valid, name).toBe(true);
});

test("0b58d5d: every timed log line is read", () => {
  const run = join(unpack("0b58d5d").cwd, "etcd-hunt/latest");
  expect(readTimedLines(openRunFolder(run))).toEqual(jsonLines(join(run, "log-lines.jsonl")));
});
