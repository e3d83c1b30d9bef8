import { spawnSync } from "node:child_process";
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, afterEach, describe, expect, it, vi } from "vitest";
import { CallTimeout, NodeUnreachable } from "../../client/client.ts";
import { type Cluster, PERFECT_LINKS } from "../../cluster/cluster.ts";
import { FaultlineError } from "../../core/errors.ts";
import { createRealClock } from "../../core/time/real-clock.ts";
import { compiledEntry } from "../../node/compiled-entry.ts";
import { createLocalCluster } from "./local-cluster.ts";
import type { LocalClusterOptions } from "./options.ts";

const PATIENT_MS = 60_000;
const root = mkdtempSync(path.join(tmpdir(), "faultline-failures-"));
const hasPython = spawnSync("python3", ["--version"]).status === 0;
let cluster: Cluster;
let clusters = 0;
let dataRoot: string;
afterEach(() => cluster.stop());
afterAll(() => rmSync(root, { recursive: true }));

describe("third-party programs", () => {
  it.skipIf(!hasPython)("runs a plain Maelstrom program in Python", async () => {
    create({ file: "python3", args: [fixture("echo.py")] }, { nodes: ["n1", "n2"] });
    await cluster.start();
    const relay = { type: "relay", to: "n2", echo: ["ü", { a: 1 }] };
    const reply = await cluster.openSession().call("n1", relay, PATIENT_MS);
    expect(reply).toMatchObject({ type: "relay_ok", echo: ["ü", { a: 1 }] });
    expect(await cluster.inspect("n1")).toBeNull();
    expect(readFileSync(path.join(dataRoot, "n1", "stderr.log"), "utf8")).toBe("started as n1\n");
    expect(cluster.incidents()).toEqual([]);
  });

  it("runs a shell script by its path", async () => {
    create({ file: fixture("echo.sh"), args: [] });
    await cluster.start();
    const reply = await cluster.openSession().call("n1", { type: "echo", echo: 5 }, PATIENT_MS);
    expect(reply).toMatchObject({ type: "echo_ok", echo: 5 });
  });

  it("tolerates blank lines, unknown keys and a missing final newline", async () => {
    createMisbehaving("sloppy");
    await cluster.start();
    const session = cluster.openSession();
    expect((await session.call("n1", { type: "echo" }, PATIENT_MS)).type).toBe("echo_ok");
    const finalReply = await session.call("n1", { type: "last-words" }, PATIENT_MS);
    expect(finalReply.type).toBe("last-words_ok");
    expect(cluster.incidents().filter(({ kind }) => kind !== "exited")).toEqual([]);
  });

  it("sends only protocol messages, and none before the response to init", async () => {
    createMisbehaving("strict", { isForeign: true });
    const start = cluster.start();
    const session = cluster.openSession();
    const echo = () => session.call("n1", { type: "echo" }, PATIENT_MS);
    // Retry until the process exists.
    const early = await vi.waitFor(echo, { timeout: PATIENT_MS });
    await start;
    expect(early).toMatchObject({ type: "echo_ok", in_reply_to: expect.any(Number) });
    expect(await cluster.inspect("n1")).toBeNull();
    expect((await echo()).type).toBe("echo_ok");
    expect(cluster.incidents()).toEqual([]);
  });

  it("reports invalid output line by line and keeps reading", async () => {
    createMisbehaving("garbage-later");
    await cluster.start();
    const session = cluster.openSession();
    expect((await session.call("n1", { type: "echo" }, PATIENT_MS)).type).toBe("echo_ok");
    const [first, ...others] = cluster.incidents();
    expect(first).toMatchObject({ node: "n1", kind: "bad-output" });
    expect(first?.message).toContain("line 2 of stdout is not JSON: debug: got an echo");
    expect(first?.message).toContain("stderr");
    expect(others.map(({ message }) => message)).toEqual([
      expect.stringContaining('not a message: "dest" is missing'),
      expect.stringContaining("not a message"),
      expect.stringContaining('"body" is'),
    ]);
    for (let times = 0; times < 9; times++) await session.call("n1", { type: "echo" }, PATIENT_MS);
    expect(cluster.incidents()).toHaveLength(20);
  });
});

describe("third-party programs whose responses do not arrive", () => {
  const SOON_MS = 300;

  it.each([
    ["endless-later", "n1 printed a message without a trailing newline", '"type":"echo_ok"'],
    ["buffered-later", "n1 buffers its responses", "Flush stdout after each message"],
  ])("diagnoses a program in mode %s", async (mode, problem, more) => {
    createMisbehaving(mode, { isForeign: true });
    await cluster.start();
    const session = cluster.openSession();
    for (let times = 0; times < 2; times++)
      await expect(session.call("n1", { type: "echo" }, SOON_MS)).rejects.toBeInstanceOf(
        CallTimeout,
      );
    await cluster.stop();
    expect(cluster.incidents()).toMatchObject([{ node: "n1", kind: "unheard" }]);
    expect(cluster.incidents()[0]?.message).toContain(problem);
    expect(cluster.incidents()[0]?.message).toContain(more);
  });

  it("names the new message type on which a program exited", async () => {
    createMisbehaving("strict", { isForeign: true });
    await cluster.start();
    const session = cluster.openSession();
    await session.call("n1", { type: "echo" }, PATIENT_MS);
    await expect(session.call("n1", { type: "gossip" }, PATIENT_MS)).rejects.toThrow();
    const [{ message = "" } = {}] = cluster.incidents();
    expect(message).toMatch(
      /^n1 exited with status 4 unexpectedly when it first received 'gossip'\.\n/,
    );
    expect(message).toContain("faultline list workloads");
  });
});

describe("nodes that fail to start", () => {
  it.each([
    ["exits", "n1 did not start: it exited with status 3", "cannot open the database"],
    ["killed", "n1 did not start: it was killed by SIGKILL", "Its stderr was empty"],
    [
      "garbage-first",
      "n1 did not start: line 1 of its stdout is not JSON.\n",
      "Welcome to node 0.1!",
    ],
    ["refuses", "it responded to 'init' with", "not today"],
    ["silent", "it did not respond to 'init' within 300 ms", "Its stdout was empty"],
  ])("reports the failure of a program in mode %s", async (mode, problem, lastOutput) => {
    createMisbehaving(mode, mode === "silent" ? { initTimeoutMs: 300 } : {});
    const error = await failureOf(cluster.start());
    expect(error.exitCode).toBe(255);
    expect(error.message).toContain(problem);
    expect(error.message).toContain(lastOutput);
    expect(cluster.processes.state("n1")).toBe("down");
  });

  it("points out a missing newline", async () => {
    createMisbehaving("endless", { initTimeoutMs: 2_000 });
    const error = await failureOf(cluster.start());
    expect(error.message).toContain('"in_reply_to":1}}  (without a newline)');
    expect(error.hint).toContain("Print a newline after each message");
  });

  it.each([
    ["buffered", "the response stayed in a buffer"],
    ["silent", "--init-timeout 60"],
    ["garbage-first", "Print everything else to stderr"],
    ["exits", "may show why it exited"],
    ["refuses", "Set `in_reply_to` to the request's `msg_id`"],
  ])("gives a hint for a program in mode %s", async (mode, hint) => {
    createMisbehaving(mode, { initTimeoutMs: 2_000 });
    expect((await failureOf(cluster.start())).hint).toContain(hint);
  });

  it.each([
    ["./no/such/program", "does not exist", "Check the path"],
    ["no-such-program", "does not exist", "not on the PATH"],
    [root, "is not executable", "not a folder"],
  ])("treats '%s' as a usage error", async (file, problem, hint) => {
    create({ file, args: [] });
    const error = await failureOf(cluster.start());
    expect(error.exitCode).toBe(254);
    expect(error.message).toContain(`'${file}' ${problem}`);
    expect(error.hint).toContain(hint);
  });

  it.each([
    ["not executable", "#!/bin/sh\n", 0o644, "chmod +x"],
    ["without an interpreter", "#!/no/such/interpreter\n", 0o755, "interpreter"],
  ])("treats a file that is %s as a usage error", async (_, text, mode, hint) => {
    const file = path.join(root, "program");
    writeFileSync(file, text);
    chmodSync(file, mode);
    create({ file, args: [] });
    const error = await failureOf(cluster.start());
    expect(error.exitCode).toBe(254);
    expect(error.hint).toContain(hint);
  });

  it("fails a restart without failing the run", async () => {
    createMisbehaving("silent", { initTimeoutMs: 300 });
    const restart = await cluster.processes.restart("n1");
    expect(restart.holds).toBe(false);
    expect(JSON.stringify(restart.evidence)).toContain("did not respond to 'init'");
    expect(cluster.processes.state("n1")).toBe("down");
    expect(cluster.incidents()).toEqual([]);
  });

  it("can be stopped while it starts", async () => {
    createMisbehaving("silent");
    const start = failureOf(cluster.start());
    await cluster.stop();
    expect((await start).message).toContain("the cluster was stopped");
  });
});

describe("a node that does not read", () => {
  it("gets a bounded queue, and further messages are refused", async () => {
    createFixture();
    await cluster.start();
    const session = cluster.openSession();
    await cluster.processes.pause("n1");
    const value = "x".repeat(10 * 1024 * 1024);
    const calls = Array.from({ length: 8 }, () =>
      session.call("n1", { type: "echo", value }, PATIENT_MS).then(
        () => "answered",
        (thrown: unknown) => (thrown instanceof NodeUnreachable ? "refused" : "lost"),
      ),
    );
    await cluster.processes.resume("n1");
    const outcomes = await Promise.all(calls);
    expect(outcomes.slice(0, 6)).toEqual(Array(6).fill("answered"));
    expect(outcomes[7]).toBe("refused");
  });
});

describe("links with latency", () => {
  it("drops in-flight messages when a partition starts, and reports their count on healing", async () => {
    const latency = { kind: "constant", meanMs: 400 } as const;
    createFixture({ nodes: ["n1", "n2"], linkConditions: { ...PERFECT_LINKS, latency } });
    await cluster.start();
    const session = cluster.openSession();
    await session.call("n1", { type: "tell", to: "n2", token: "under way" }, PATIENT_MS);
    expect((await cluster.network.partition(new Map([["n2", new Set(["n1"])]]))).holds).toBe(true);
    const { holds, evidence } = await cluster.network.heal();
    expect({ holds, evidence }).toMatchObject({ holds: true, evidence: { droppedMessages: 1 } });
    expect((await session.call("n2", { type: "heard" }, PATIENT_MS)).tokens).toEqual([]);
  });

  it("verifies partitions and healing over links with 50% loss", async () => {
    const linkConditions = { ...PERFECT_LINKS, lossPpm: 500_000 };
    createFixture({ nodes: ["n1", "n2", "n3"], linkConditions });
    await cluster.start();
    const cut = await cluster.network.partition(new Map([["n1", new Set(["n2", "n3"])]]));
    expect(cut).toMatchObject({ holds: true, evidence: { blocked: 2, open: 4 } });
    expect((await cluster.network.heal()).holds).toBe(true);
  });
});

function create(
  command: LocalClusterOptions["command"],
  options: Partial<LocalClusterOptions> = {},
): void {
  dataRoot = path.join(root, String(clusters++));
  const clock = createRealClock();
  cluster = createLocalCluster({ nodes: ["n1"], command, dataRoot, seed: 1, clock, ...options });
}

function createFixture(options: Partial<LocalClusterOptions> = {}): void {
  const entry = compiledEntry("harness/node/fixtures/fixture-main.js");
  create({ file: process.execPath, args: [entry] }, options);
}

function createMisbehaving(mode: string, options: Partial<LocalClusterOptions> = {}): void {
  const entry = compiledEntry("harness/drivers/local/fixtures/misbehaving-main.js");
  create({ file: process.execPath, args: [entry, mode] }, options);
}

function fixture(name: string): string {
  return fileURLToPath(new URL(`./fixtures/${name}`, import.meta.url));
}

async function failureOf(work: Promise<void>): Promise<FaultlineError> {
  const thrown = await work.then(
    () => null,
    (reason: unknown) => reason,
  );
  if (!(thrown instanceof FaultlineError)) throw new Error(`no FaultlineError: ${thrown}`);
  return thrown;
}
