import { once } from "node:events";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { DEFAULT_POLICY } from "../../core/plans/stepper-policy.ts";
import { runAlone } from "./probe.ts";
import { CHECKED_FLAGS, compileScenarios, newFolder } from "./testing/scenarios.ts";

const project = compileScenarios("unusual");
const run = (scenario, { env = {}, folder = project, seed = 1 } = {}) =>
  runAlone({ command: [join(folder, "program"), scenario, "."], env, project: folder }, seed);

beforeEach(() => vi.stubEnv("FAULTLINE_STEPPER_CFLAGS", CHECKED_FLAGS));
afterEach(() => vi.unstubAllEnvs());

test("a program sees the same machine in another copy of its project, and another seed changes the run", () => {
  const copy = join(newFolder(), "a-longer-name");
  cpSync(project, copy, { recursive: true });
  vi.stubEnv("NOT_INHERITED", "1");
  const [first, second] = [run("identity"), run("identity", { folder: copy })];
  expect(first.output).toContain("n1 2 1000 1767225600 4294967296 1\n/faultline/project\n");
  expect(first.output).not.toContain("NOT_INHERITED");
  expect([second.output, second.hash]).toEqual([first.output, first.hash]);
  const [own, other] = [first, run("identity", { seed: 2 })].map((it) => it.output.split("\n"));
  // The random numbers, and the order of the threads' writes.
  expect(other[1]).not.toBe(own[1]);
  expect(other.at(-1)).not.toBe(own.at(-1));
});

test.runIf(process.arch === "arm64")("arm64 has no signed pointers or random instructions", () => {
  expect(run("arm64_features").output).toBe(
    "pointer 4096, random numbers 0, ID registers 0, wrong frequency 0\n",
  );
});

test.each([
  ["list_often", "48048 bytes, 0 short lists\n"],
  ["slow_exits", "40 exits signaled at once\n"],
  ["open_unwritten_pipe", "0 opens without a writer\n"],
])("the watchdog's ticks leave no trace in %s", (scenario, output) => {
  const withFastTicks = run(scenario);
  expect(withFastTicks.output).toBe(output);
  vi.stubEnv("FAULTLINE_STEPPER_CFLAGS", "");
  expect(run(scenario)).toEqual(withFastTicks);
});

test("a node's name resolves, and an IPv6 listener accepts IPv4", () => {
  expect(run("dual_stack").output).toMatch(/: 0\n.*: 1\n::ffff:10\.0\.0\.1\n$/);
});

test("a node can neither change a file of the host nor reach its sockets", async () => {
  const folder = join(newFolder(), "project");
  cpSync(project, folder, { recursive: true });
  writeFileSync(join(folder, "file"), "kept");
  const onConnection = vi.fn();
  const servers = [
    createServer(onConnection).listen(join(folder, "socket")),
    createServer(onConnection).listen(0, "127.0.0.1"),
  ];
  await Promise.all(servers.map((it) => once(it, "listening")));
  const { output } = run("containment", { folder, env: { PORT: `${servers[1].address().port}` } });
  await setImmediate();
  for (const server of servers) server.close();
  expect(output.match(/(?<=\): ).*/g)).toEqual([
    "Read-only file system",
    "Read-only file system",
    "Connection refused",
    "Connection refused",
  ]);
  expect(onConnection).not.toHaveBeenCalled();
  expect(readFileSync(join(folder, "file"), "utf8")).toBe("kept");
});

test("an unknown call fails, and is reported with its program and place", () => {
  const { output, problems } = run("unknown_call");
  expect(output).toContain("Function not implemented");
  expect(problems).toMatchObject([{ kind: "refusal", error: { kind: "unsupported" } }]);
  expect(problems[0].error.message).toMatch(
    /^program on n1 used the system call number 999 in thread 2 \(program\), at libc/,
  );
  expect(problems[0].error.hint).toContain("--on docker");
});

test("a thread that spins ends the run with its function", () => {
  vi.stubEnv("FAULTLINE_WATCHDOG_SECONDS", "0.3");
  const { problems } = run("spin");
  expect(problems).toMatchObject([{ kind: "fatal" }]);
  expect(problems[0].error.message).toMatch(
    /^program on n1 spins: .*program\+0x\w+ \(spin, unusual\.c:\d+/,
  );
  expect(problems[0].error.hint).toContain("--on docker");
});

test("a loop that only waits for another thread is preempted, always at the same point", () => {
  const [first, ...others] = [1, 2, 3].map(() => run("spin_until_set"));
  expect(first).toMatchObject({
    problems: [],
    output: expect.stringMatching(/seen_stage.* [1-9]/),
  });
  for (const other of others)
    expect(other).toMatchObject({ output: first.output, hash: first.hash });
});

test("a loop that counts while it waits is not preempted", () => {
  vi.stubEnv("FAULTLINE_WATCHDOG_SECONDS", "1");
  expect(run("count_until_set").problems[0].error.message).toContain("spins");
});

test.each(["calibrate", "calibrate_by_call", "watch_counter"])(
  "the endless loop of %s ends the run",
  (name) => {
    vi.stubEnv("FAULTLINE_WATCHDOG_SECONDS", "0.3");
    const [{ error, kind }] = run(name).problems;
    expect([kind, error.message]).toEqual([
      "fatal",
      expect.stringContaining("only reads the clock"),
    ]);
  },
);

test("a loop that waits for a time goes on while virtual time is faster than real time", () => {
  vi.stubEnv("FAULTLINE_WATCHDOG_SECONDS", "0.2");
  expect(run("await_time")).toMatchObject({ output: "done\n", problems: [] });
});

test("virtual time passes while a thread makes calls without a pause, unless it reads its data", () => {
  expect(run("retry_without_pause").output).toBe(
    "at first: 0 s\nlater: 8 s\nfrom a file: 0 s\nafter a wait: 0 s\n",
  );
});

test("a call that blocks in the kernel ends the run with its name", () => {
  const [{ error, kind }] = run("block_in_kernel").problems;
  expect([kind, error.hint]).toEqual(["fatal", expect.stringContaining("--on docker")]);
  expect(error.message).toMatch(
    /program on n1 blocked in the system call openat, in thread 2 .* at libc/,
  );
});

test("the limits on threads, memory, output and disk are enforced", () => {
  expect(run("much_memory").problems).toMatchObject([
    { kind: "limit", message: expect.stringContaining("4096 MB of memory") },
  ]);
  expect(run("many_threads").problems).toMatchObject([
    { kind: "limit", message: expect.stringContaining("2048 threads") },
  ]);
  expect(run("full_disk").output).toBe("64 MB: No space left on device\n");
  const flood = runAlone({
    command: ["dd", "if=/dev/zero", "bs=64k", "count=5000"],
    env: {},
    project,
  });
  expect(flood.problems).toMatchObject([
    { kind: "limit", message: expect.stringContaining("256 MB of output") },
  ]);
});

test("a start script has pipes, traps, background jobs and its own scratch folders", () => {
  const script = `
    trap 'echo trapped >/dev/stderr' USR1
    (sleep 3600; kill -USR1 $$; sleep 1) &
    wait; wait
    echo one two | tr ' ' '\\n' | sort -r >/tmp/words; cat /tmp/words
    date -u +%FT%R; exec id -un`;
  const { output } = runAlone({ command: ["sh", "-c", script], env: {}, project });
  expect(output).toBe("trapped\ntwo\none\n2026-01-01T01:00\nfaultline\n");
});

test("a failed check of the stepper is an error of Faultline", () => {
  const policy = { ...DEFAULT_POLICY, kernel: { ...DEFAULT_POLICY.kernel, preemptionOdds: 0 } };
  const { ending, problems } = runAlone(
    { command: ["true"], env: {}, project },
    1,
    {},
    undefined,
    policy,
  );
  expect(ending).toBeUndefined();
  expect(problems[0]).toMatchObject({ kind: "fatal", error: { exitCode: 255 } });
  expect(problems[0].error.message).toContain("bound > 0, in random_below");
});

test("other odds of preemption leave a program's random bytes as they were", () => {
  const command = ["sh", "-c", "sleep 1 & sleep 1; od -N16 /dev/urandom"];
  const [first, second] = [2, 9].map((preemptionOdds) => {
    const policy = { ...DEFAULT_POLICY, kernel: { ...DEFAULT_POLICY.kernel, preemptionOdds } };
    return runAlone({ command, env: {}, project }, 1, {}, undefined, policy);
  });
  expect(second.output).toBe(first.output);
  expect(second.hash).not.toBe(first.hash);
});

test("the hash covers the bytes, places and names of writes to files", () => {
  const project = compileScenarios("disk-calls");
  const hashOf = (call) => {
    const file = call.split(" ")[1];
    const command = ["./program", `create ${file} - 0 0 0`, `ftruncate ${file} - 0 8 0`, call];
    const { hash, output } = runAlone({ command, env: {}, project });
    expect(output).toBe("");
    return hash;
  };
  const calls = [
    "pwrite a - 0",
    "pwrite a - 1",
    "pwrite b - 0",
    "store a - 0",
    "pwrite /tmp/a - 0",
  ].flatMap((it) => [`${it} 4 65`, `${it} 4 66`]);
  expect(new Set([...calls, calls[0]].map(hashOf)).size).toBe(calls.length);
});
