import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { ownProject } from "../service/testing/own-project.ts";

/** Passes each request through the next node to Maelstrom's lin-kv service. Its argument selects a mistake. */
const PROGRAM = `
import json, sys
mistake, waiting = sys.argv[1], []
def send(dest, body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)
for line in sys.stdin:
    message = json.loads(line)
    source, body = message["src"], message["body"]
    if body["type"] == "init":
        me, nodes = body["node_id"], body["node_ids"]
        send(source, {"type": "init_ok", "in_reply_to": body["msg_id"]})
    elif "in_reply_to" in body:
        source, id = waiting[body["in_reply_to"]]
        send(source, {**body, "in_reply_to": id})
    else:
        while mistake == "spins": pass
        if mistake == "splits": body["key"] = me + str(body["key"])
        waiting.append((source, body["msg_id"]))
        send("lin-kv" if source in nodes else nodes[nodes.index(me) - 1], {**body, "msg_id": len(waiting) - 1})
`;

function newProject() {
  const project = ownProject(new Map([["node.py", PROGRAM]]));
  onTestFinished(project.remove);
  const hunt = (mistake, flags, ...words) =>
    project.faultline(
      ...`hunt --bin /usr/bin/python3 -w lin-kv --node-count 2 --run-time 6 --json ${flags}`.split(
        " ",
      ),
      ...words,
      // Python would list the folder of its script, and find the results there.
      ...["--", "-I", "node.py", mistake],
    );
  return { ...project, hunt };
}

function hashesIn(folder) {
  const files = readdirSync(folder, { recursive: true }).filter((it) =>
    /seed\d+\/verdict\.json$/.test(it),
  );
  const verdicts = files.map((it) => JSON.parse(readFileSync(join(folder, it), "utf8")));
  return Object.fromEntries(verdicts.map(({ hash, seed }) => [seed, hash]));
}

test("a binary is hunted in the simulator, and the hunt repeats", async () => {
  const { cwd, hunt } = newProject();
  const run = await hunt("none", "--seeds 4 --jobs 2 --out a");
  expect(run.exitCode, run.stderr).toBe(0);
  const { driver, seeds, virtualMs } = JSON.parse(run.stdout);
  expect({ driver, seeds }).toEqual({ driver: "sim", seeds: 4 });
  expect(virtualMs).toBeGreaterThan(4 * 6_000);
  await hunt("none", "--seeds 4 --jobs 2 --out b");
  expect(new Set(Object.values(hashesIn(join(cwd, "a")))).size).toBe(4);
  expect(hashesIn(join(cwd, "b"))).toEqual(hashesIn(join(cwd, "a")));
});

test("the printed command replays a finding exactly", async () => {
  const { faultline, hunt } = newProject();
  const run = await hunt("splits", "--seeds 2 --jobs 1 --no-shrink");
  expect(run.exitCode, run.stderr).toBe(1);
  const [{ hash, reproduce }] = JSON.parse(run.stdout).finds;
  const replayed = await faultline(...reproduce.split(" ").slice(2), "--json");
  expect(replayed.exitCode, replayed.stderr).toBe(1);
  expect(hash).toMatch(/^\w{16}$/);
  expect(replayed.stdout).toContain(hash);
});

test("a finding has its cause, and the printed names accept the same seeds", async () => {
  const { hunt } = newProject();
  const flags = "--seed 1 --seeds 2 --jobs 1 --keep-going";
  const { finds } = JSON.parse((await hunt("splits", `${flags} --out a`)).stdout);
  expect(finds[0]).toMatchObject({ cause: "no fault", isProven: true, runs: 2, shrunk: {} });
  const names = finds.flatMap(({ name }) => ["--known-failure", name]);
  const accepted = await hunt("splits", `${flags} --out b`, ...names);
  expect(accepted.exitCode, accepted.stderr).toBe(0);
});

test("a hunt whose only seed spins is UNKNOWN, and counts it", async () => {
  vi.stubEnv("FAULTLINE_WATCHDOG_SECONDS", "1");
  onTestFinished(() => void vi.unstubAllEnvs());
  const run = await newProject().hunt("spins", "--seeds 1");
  expect(run.exitCode, run.stderr).toBe(2);
  expect(JSON.parse(run.stdout)).toMatchObject({ seeds: 0, skipped: [{ seed: 1 }] });
});
