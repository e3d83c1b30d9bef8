import { cpSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { expect, onTestFinished, test } from "vitest";
import { packageRoot } from "../../node/compiled-entry.ts";
import { ownProject } from "./testing/own-project.ts";

/** A simulation uses one core, which it may have to share with several tests. */
const TIMEOUT_MS = 900_000;
const SHORT = "--on sim --seed 1 --rate 20 --fault-interval 2 --time-limit 12".split(" ");

function newProject(files = {}) {
  const project = ownProject(new Map(Object.entries(files)), TIMEOUT_MS);
  onTestFinished(project.remove);
  return project;
}

test.each([
  ["etcd", "partition,pause,kill"],
  ["zookeeper", "partition,kill"],
])("%s repeats every call under %s", { timeout: TIMEOUT_MS }, async (server, faults) => {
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
  timeout: TIMEOUT_MS,
}, async () => {
  const [first, second] = [newProject(), newProject()];
  const { cwd } = first;
  cpSync(join(packageRoot(), "examples/go-store"), cwd, { recursive: true });
  cpSync(join(cwd, "finished.config.ts"), join(cwd, "faultline.config.ts"));
  await execa("go", ["build", "-o", "bin/", "./..."], { cwd, env: { CGO_ENABLED: "0" } });
  // After a restart, a new leader has applied nothing until its first entry has reached a follower.
  const flags =
    "--faults kill --latency 40 --set electionMs=400 --fault-interval 1 --rate 60 --time-limit 6";
  const command = `run store --on sim --seed 1 --bug stale-read --test-count 4 ${flags}`;
  const found = await first.faultline(...command.split(" "));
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

const MIXED = {
  "db.py": `
import json, os, socketserver, sys
values, log = {}, open(sys.argv[1] + "/db.log", "a", buffering=1)
log.write(open(sys.argv[1] + "/greeting").read() + "\\n")
class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            key, *value = json.loads(line)
            if value: values[key] = value[0]
            self.wfile.write(json.dumps(values.get(key)).encode())
with open(os.environ["ANTITHESIS_OUTPUT_DIR"] + "/sdk.jsonl", "a") as sdk:
    fact = dict(hit=True, must_hit=True, assert_type="always", display_type="Always", condition=False, id="x", message="the disk is round")
    print(json.dumps(dict(antithesis_assert=fact)), file=sdk)
socketserver.ThreadingTCPServer(("", 7000), Handler).serve_forever()`,
  "api.mjs": `
import { createServer } from "node:http";
import { connect } from "node:net";
createServer((request, response) => {
  const db = connect(7000, process.env.DB).end(decodeURIComponent(request.url.slice(1)) + "\\n");
  db.on("error", () => response.destroy()).pipe(response);
}).listen(8080);`,
  "faultline.config.ts": `
import { defineConfig, defineSystem } from "faultline";
class Client {
  constructor({ url }) { this.call = async (...args) => (await fetch(url + "/" + JSON.stringify(args))).json(); }
  read(key) { return this.call(key); }
  async write(key, value) { await this.call(key, value); }
}
export default defineConfig({ systems: [defineSystem({ name: "mixed", workloads: ["register"], claims: ["linearizable"], roles: {
  db: { port: 7000, command: ({ dataFolder }) => ["/usr/bin/python3", "db.py", dataFolder], files: () => ({ greeting: "hello from a file" }), logs: ["db.log"] },
  api: { port: 8080, dependsOn: ["db"], command: ["node", "api.mjs"], env: ({ roles }) => ({ DB: roles.db[0].host }), client: Client },
} })] });`,
};

test("a Node.js role talks to a stepped role, whose files, logs and assertions work", async () => {
  const { cwd, faultline } = newProject(MIXED);
  const run = await faultline(
    ..."run mixed --on sim --seed 1 --faults none --time-limit 2".split(" "),
  );
  expect(run.exitCode, `${run.stdout}${run.stderr}`).toBe(1);
  expect(run.stdout).toContain("the disk is round");
  const stored = (file) => readFileSync(join(cwd, "results/latest", file), "utf8");
  expect(JSON.parse(stored("plan.json")).stepper.roles).toEqual(["db"]);
  expect(stored("nodes/db1/stderr.log")).toContain("hello from a file");
  expect(stored("history.jsonl")).toMatch(/"type":"ok"/);
});

const TIMED = {
  "db.py": `
import os, socket, time
listener = socket.create_server(("", 7000))
print(os.cpu_count(), "processors", flush=True)
start = time.monotonic()
while True:
    before = time.monotonic()
    time.sleep(0.005)
    if time.monotonic() - before > 0.01: print("stalled at", before - start, flush=True)`,
  "faultline.config.ts": `
import { defineConfig, defineSystem } from "faultline";
class Client { values = new Map(); read(key) { return this.values.get(key) ?? null; } write(key, value) { this.values.set(key, value); } }
export default defineConfig({ systems: [defineSystem({ name: "timed", workloads: ["register"], count: 1, port: 7000, client: Client,
  command: ["/usr/bin/python3", "db.py"] })] });`,
};

test("the seed decides the processors and the stalls, which end before the time for recovery", async () => {
  const { cwd, faultline } = newProject(TIMED);
  const logOf = async (seed) => {
    const flags = "--on sim --faults clock --rate 2 --concurrency 1 --time-limit 8";
    const run = await faultline("run", "timed", "--seed", seed, ...flags.split(" "));
    expect(run.stdout, run.stderr).toContain("operations");
    return readFileSync(join(cwd, "results/latest/nodes/n1/stderr.log"), "utf8");
  };
  expect(await logOf("2")).toBe("1 processors\n");
  const log = await logOf("1");
  const seconds = log.match(/(?<=stalled at ).*/g).map(Number);
  expect(log).toMatch(/^2 processors/);
  // Recovery gets the last quarter of the run.
  expect(Math.max(...seconds)).toBeLessThan(6.2);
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
