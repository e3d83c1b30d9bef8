import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  writeFileSync,
} from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Queue } from "bullmq";
import { execa } from "execa";
import { Redis } from "ioredis";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { reservePorts } from "../../cluster/server/reserve-ports.ts";
import { compiledEntry } from "../../node/compiled-entry.ts";
import { QUEUE } from "../../suite/redis/job-queue.ts";

const MAIN = compiledEntry("harness/cli/main.js");
const MARK = "FAULTLINE_REDIS_TEST";
const CONFIG = `
import { defineConfig } from "faultline";
export default defineConfig({
  suites: { small: {
    budget: 600,
    axes: { system: ["raft-kv"], workload: ["register"], nemesis: ["none"], driver: ["sim"], nodeCount: [1, 2, 3, 4, 5] },
    canaries: [{ system: "quorum-kv", bug: "first-reply-wins", timeLimit: 12 }],
    run: { timeLimit: 4 },
  } },
});
`;

const CANARY = "quorum-kv[conflict=abd]+first-reply-wins/sessions/default/sim/5n";

describe("jobs through Redis", () => {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), "faultline-redis-")));
  const mark = `${process.pid}-${Date.now()}`;
  let server: PromiseLike<unknown> & { kill(signal: "SIGKILL"): unknown };
  let port: number;

  beforeAll(async () => {
    [port] = (await reservePorts(1)).ports;
    const flags = ["--port", String(port), "--bind", "127.0.0.1", "--save", "", "--dir", cwd];
    server = execa("redis-server", flags, { reject: false, stdout: "ignore" });
    writeFileSync(join(cwd, "faultline.config.ts"), CONFIG);
  });
  afterAll(async () => {
    for (const pid of marked(mark)) process.kill(Number(pid), "SIGKILL");
    server.kill("SIGKILL");
    await server;
  });

  function faultline(...args: readonly string[]) {
    const redis = ["--redis", `redis://127.0.0.1:${port}`];
    return execa(process.execPath, [MAIN, "suite", ...args, ...redis], {
      cwd,
      reject: false,
      stdin: "ignore",
      env: { [MARK]: mark },
    });
  }

  test("with one of two workers killed mid-job, each job has one result and no process is left", async () => {
    const doomed = faultline("work", "--out", "results/doomed");
    await printsLine(doomed, "waiting for jobs");
    const run = faultline("run", "small", "--engine", "bullmq", "--night", "2026-11-20", "--json");
    const lost = /started: (\S+)/.exec(await printsLine(doomed, "started: "))?.[1] ?? "";
    await waitUntil(() => marked(mark).length >= 3);
    doomed.kill("SIGKILL");
    await doomed;
    const survivor = faultline("work", "--out", "results/survivor");
    const { exitCode, stderr, stdout } = await run;
    survivor.kill("SIGINT");
    const end = await survivor;
    expect(exitCode, stderr).toBe(0);
    expect(end.exitCode).toBe(130);
    expect(end.stderr).toContain(`started: ${lost} `);

    const resultsLog = readFileSync(join(cwd, "results/suites/small/ledger.jsonl"), "utf8");
    const lines = resultsLog
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line));
    expect(lines.map(({ cell }) => cell).sort()).toEqual([
      CANARY,
      ...[1, 2, 3, 4, 5].map((n) => `raft-kv/register/none/sim/${n}n`),
    ]);
    expect(lines.every(({ outcome, attempts }) => outcome === "passed" && attempts === 1)).toBe(
      true,
    );
    // A violation is an ordinary result, not a failed queue job.
    expect(lines.find(({ cell }) => cell === CANARY).result.outcome).toBe("violation");
    expect(JSON.parse(stdout).counts).toMatchObject({ passed: 6, notRun: 0 });

    const queue = new Queue(QUEUE, { connection: { host: "127.0.0.1", port } });
    const counts = await queue.getJobCounts();
    await queue.close();
    expect(counts).toMatchObject({ active: 0, waiting: 0, failed: 0, completed: 6 });
    await waitUntil(() => marked(mark).length === 0);
    expect(marked(mark)).toEqual([]);
  });

  test("jobs are queued again if Redis restarts empty during a suite run", {
    tags: ["nightly"],
  }, async () => {
    const worker = faultline("work", "--out", "results/again");
    await printsLine(worker, "waiting for jobs");
    const run = faultline(
      "run",
      "small",
      "--engine",
      "bullmq",
      "--out",
      "results/emptied",
      "--json",
    );
    await printsLine(worker, "started: ");
    const redis = new Redis(port, "127.0.0.1");
    await redis.flushall();
    redis.disconnect();
    const { exitCode, stderr, stdout } = await run;
    worker.kill("SIGINT");
    await worker;
    expect(exitCode, stderr).toBe(0);
    expect(JSON.parse(stdout).counts).toMatchObject({ passed: 6, notRun: 0 });
  });

  test("a hunt finds the same run through workers as alone, although one worker is killed", {
    tags: ["nightly"],
  }, async () => {
    const hunt = (...more: readonly string[]) => {
      const flags = ["--bug", "stale-read", "--no-shrink", "--json"];
      const args = [MAIN, "hunt", "raft-kv", "--seeds", "100", "-j", "1", ...flags, ...more];
      return execa(process.execPath, args, { cwd, reject: false, stdin: "ignore" });
    };
    const remote = hunt("--redis", `redis://127.0.0.1:${port}`);
    await printsLine(remote, "No workers are connected");
    const doomed = faultline("work", "--jobs", "2");
    await Promise.all([printsLine(doomed, "started: seeds"), printsLine(remote, "2 processes on")]);
    doomed.kill("SIGKILL");
    const survivor = faultline("work");
    const [{ exitCode, stderr, stdout }, alone] = await Promise.all([remote, hunt()]);
    survivor.kill("SIGINT");
    expect((await survivor).exitCode).toBe(130);
    expect(exitCode, stderr).toBe(1);
    const [{ fingerprint, hash, seed }] = JSON.parse(alone.stdout).finds;
    expect(JSON.parse(stdout)).toMatchObject({ unknown: 0, finds: [{ fingerprint, hash, seed }] });
    await waitUntil(() => marked(mark).length === 0);
    expect(marked(mark)).toEqual([]);
  });

  test("a hunt on real nodes waits for a worker with --clusters, and gets the folder of its failing run", {
    tags: ["nightly"],
  }, async () => {
    const plain = faultline("work");
    await printsLine(plain, "waiting for jobs");
    // No operation is this fast, so the first run fails.
    const flags =
      "--on local --node-count 1 -w register --faults none --threshold latency-p99=0.001ms --run-time 3 --seeds 1 --no-shrink --json";
    const args = [
      MAIN,
      "hunt",
      "raft-kv",
      ...flags.split(" "),
      "--redis",
      `redis://127.0.0.1:${port}`,
    ];
    const hunt = execa(process.execPath, args, { cwd, reject: false, stdin: "ignore" });
    await printsLine(hunt, "--clusters 1");
    const worker = faultline("work", "--clusters", "1", "--out", "elsewhere");
    const { exitCode, stderr, stdout } = await hunt;
    for (const each of [plain, worker]) each.kill("SIGINT");
    await Promise.all([plain, worker]);
    expect(exitCode, stderr).toBe(1);
    expect(readdirSync(join(cwd, "elsewhere/hunt-runs"))).toHaveLength(1);
    const [{ folder }] = JSON.parse(stdout).finds;
    expect(folder).toMatch(/^results/);
    expect(existsSync(join(cwd, folder, "nodes/n1/stderr.log"))).toBe(true);
    const checked = await execa(process.execPath, [MAIN, "check", folder], { cwd, reject: false });
    expect(checked.exitCode).toBe(1);
    await waitUntil(() => marked(mark).length === 0);
    expect(marked(mark)).toEqual([]);
  });

  test("a worker can be stopped while Redis is down", async () => {
    const worker = faultline("work");
    await printsLine(worker, "waiting for jobs");
    server.kill("SIGKILL");
    await server;
    worker.kill("SIGINT");
    expect((await worker).exitCode).toBe(130);
    expect(marked(mark)).toEqual([]);
  });
});

test("an unreachable Redis gives an error with a hint", async () => {
  const cwd = mkdtempSync(join(tmpdir(), "faultline-redis-"));
  const work = (...args: readonly string[]) =>
    execa(process.execPath, [MAIN, "suite", "work", ...args], { cwd, reject: false });
  const [port] = (await reservePorts(1)).ports;
  const nobody = await work("--redis", `redis://:secret@127.0.0.1:${port}`);
  expect(nobody.exitCode).toBe(255);
  expect(nobody.stderr).toContain(`Cannot reach Redis at redis://...@127.0.0.1:${port}`);
  expect(nobody.stderr).toContain("Hint: Start Redis");
  expect((await work("--redis", `127.0.0.1:${port}`)).exitCode).toBe(254);
});

test("times out if Redis accepts the connection but never responds", async () => {
  const server = createServer(() => {});
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const address = server.address();
  const port = typeof address === "object" ? address?.port : 0;
  const args = ["suite", "work", "--redis", `redis://127.0.0.1:${port}`];
  const { exitCode, stderr } = await execa(process.execPath, [MAIN, ...args], { reject: false });
  server.close();
  expect(exitCode).toBe(255);
  expect(stderr).toContain("no response within 10 s");
});

interface Started {
  readonly stderr: NodeJS.ReadableStream;
}

/** Resolves with the first line on stderr that contains `text`. */
function printsLine({ stderr }: Started, text: string): Promise<string> {
  return new Promise((resolve, reject) => {
    let all = "";
    stderr.on("data", (chunk: Buffer) => {
      all += chunk.toString();
      const line = all.split("\n").find((each) => each.includes(text));
      if (line !== undefined) resolve(line);
    });
    stderr.once("end", () => reject(new Error(`it ended without '${text}': ${all}`)));
  });
}

async function waitUntil(holds: () => boolean): Promise<void> {
  for (let tries = 0; !holds() && tries < 500; tries++)
    await new Promise((resolve) => setTimeout(resolve, 20));
}

/** Returns the processes that have this test's marker in their environment. */
function marked(mark: string): readonly string[] {
  return readdirSync("/proc")
    .filter((pid) => /^\d+$/.test(pid))
    .filter((pid) => {
      try {
        return readFileSync(`/proc/${pid}/environ`, "utf8").includes(`${MARK}=${mark}`);
      } catch {
        return false;
      }
    });
}
