// The cost of an election of etcd under a stepper, and the memory of a run that is ten times as long.
// Three nodes get 25 requests a second, while their leader is isolated, paused or killed. Needs etcd in the PATH.
//
//   node dist/bench/sim-binaries.js [SECONDS] [BASELINE COMMAND...]
//
// The baseline is another simulator with a like load. It must print JSON with `elections` and `cpu`, in seconds.

import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { packageRoot } from "../harness/node/compiled-entry.ts";

const TICKS_PER_S = 100;
const CONFIG = `
import { defineConfig, defineSystem } from ${JSON.stringify(join(packageRoot(), "dist/harness/api/index.js"))};
const post = async (url, body) => {
  const response = await fetch(url, { method: "POST", body: JSON.stringify(body) });
  if (!response.ok) throw new Error(await response.text());
  return response.json();
};
export default defineConfig({ systems: [defineSystem({
  name: "kv", count: 3, ports: { client: 2379, peer: 2380 }, diskMegabytes: 512,
  command: ({ name, host, nodes, dataFolder }) => ["etcd", "--name=" + name, "--data-dir=" + dataFolder + "/etcd",
    ...["listen-client", "advertise-client"].map((it) => "--" + it + "-urls=http://" + host + ":2379"),
    ...["listen-peer", "initial-advertise-peer"].map((it) => "--" + it + "-urls=http://" + host + ":2380"),
    "--initial-cluster=" + nodes.map((it) => it.name + "=http://" + it.host + ":2380"),
    "--heartbeat-interval=40", "--election-timeout=200"],
  isLeader: ({ url }) => post(url + "/v3/maintenance/status", {}).then((it) => it.leader === it.header.member_id),
  client: class {
    constructor({ url }) { this.url = url + "/v3/kv/"; }
    async read(key) { const { kvs } = await post(this.url + "range", { key: btoa(key) }); return kvs ? Number(atob(kvs[0].value)) : null; }
    async write(key, value) { await post(this.url + "put", { key: btoa(key), value: btoa(value) }); }
  },
  workloads: ["register"], claims: ["linearizable"],
})] });`;
const FAULTS =
  "partition:target=leader:duration=600ms,pause:target=leader:duration=600ms,kill:target=leader:duration=600ms";

const [seconds = "60", baseline, ...baselineArgs] = process.argv.slice(2);
const own = await measure(Number(seconds));
if (baseline) {
  const { cpu, elections } = JSON.parse(execFileSync(baseline, baselineArgs, { encoding: "utf8" }));
  const ratio = (own / (cpu / elections)).toFixed(2);
  console.log(
    `baseline: ${elections} elections in ${cpu} CPU s. Ours costs ${ratio} times as much for each.`,
  );
}
await measure(10 * Number(seconds));

/** Prints the figures of one run, and returns its CPU seconds for each election. */
async function measure(limit: number): Promise<number> {
  const cwd = mkdtempSync(join(tmpdir(), "sim-binaries-"));
  writeFileSync(join(cwd, "faultline.config.ts"), CONFIG);
  const flags = `run kv --on sim --seed 1 --rate 25 --faults ${FAULTS} --fault-interval 0.6 --time-limit ${limit}`;
  const main = join(packageRoot(), "dist/harness/cli/main.js");
  const run = spawn(process.execPath, [main, ...flags.split(" ")], { cwd, stdio: "ignore" });
  const most = { ticks: 0, faultline: 0, stepper: 0 };
  const timer = setInterval(() => {
    const all = treeOf(run.pid ?? 0);
    most.ticks = Math.max(
      most.ticks,
      all.reduce((sum, it) => sum + it.ticks, 0),
    );
    most.faultline = Math.max(most.faultline, all[0]?.megabytes ?? 0);
    for (const it of all)
      if (it.name.startsWith("stepper")) most.stepper = Math.max(most.stepper, it.megabytes);
  }, 250);
  const [status] = await once(run, "exit");
  clearInterval(timer);
  const logs = ["n1", "n2", "n3"].map((it) =>
    readFileSync(join(cwd, "results/latest/nodes", it, "stderr.log"), "utf8"),
  );
  const elections = logs.join().split("became leader at").length - 1;
  const cpu = most.ticks / TICKS_PER_S;
  rmSync(cwd, { recursive: true });
  console.log(
    `${limit} s, exit code ${status}: ${elections} elections in ${cpu} CPU s. Peak memory: Faultline ${most.faultline.toFixed(0)} MB, a stepper ${most.stepper.toFixed(1)} MB.`,
  );
  return cpu / elections;
}

/** A process and its descendants. The CPU time of each includes that of the children that it has reaped. */
function treeOf(pid: number): readonly { name: string; ticks: number; megabytes: number }[] {
  try {
    const [, name = "", rest = ""] =
      /\((.*)\) (.*)/.exec(readFileSync(`/proc/${pid}/stat`, "utf8")) ?? [];
    const fields = rest.split(" ").map(Number);
    const ticks = fields.slice(11, 15).reduce((a, b) => a + b);
    const children = readdirSync(`/proc/${pid}/task`).flatMap((it) =>
      readFileSync(`/proc/${pid}/task/${it}/children`, "utf8").split(" ").filter(Boolean),
    );
    return [
      { name, ticks, megabytes: (fields[21] ?? 0) / 256 },
      ...children.flatMap((it) => treeOf(Number(it))),
    ];
  } catch {
    // It has just exited.
    return [];
  }
}
