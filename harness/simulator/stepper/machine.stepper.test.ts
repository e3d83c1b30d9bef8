import { mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import { machineEffectsText } from "../../core/faults/machine-effects.ts";
import { DEFAULT_POLICY } from "../../core/plans/stepper-policy.ts";
import { World } from "../engine/world.ts";
import { runAlone } from "./probe.ts";
import { SteppedNode } from "./stepped-node.ts";
import { compileScenarios, newFolder } from "./testing/scenarios.ts";

const project = compileScenarios("node");
const commandOf = (scenario) => ({ command: ["./program", scenario, "/data"], env: {}, project });
const outputOf = (scenario, seed = 1) => runAlone(commandOf(scenario), seed).output;
const shell = (script, folder = project) =>
  runAlone({ command: ["sh", "-c", script], env: {}, project: folder });

afterEach(() => vi.unstubAllEnvs());

/** `run` returns what the node prints until it waits or exits. */
async function nodeOf(scenario, name = "n1") {
  const world = new World();
  const texts = [];
  const node = new SteppedNode({
    ...{ name, seed: 1, policy: DEFAULT_POLICY, dataFolder: "/data", logs: [] },
    simulation: { world, fail: expect.unreachable },
    observer: { onOutput: (_node, _stream, text) => texts.push(text) },
    launch: () => ({ ...commandOf(scenario), files: { sparse: "x" } }),
    onEnd() {},
  });
  await node.prepare();
  onTestFinished(() => node.dispose());
  const run = (step = () => node.start()) => {
    step();
    while (world.step());
    return texts.splice(0).join("");
  };
  return { node, run };
}

test("a node has an eth0, and the same limits on every host", () => {
  expect(outputOf("addresses")).toBe("lo 127.0.0.1\neth0 10.0.0.1\n");
  expect(shell("ulimit -Sn; ulimit -Hn; echo $LSAN_OPTIONS").output).toBe(
    "65536\n262144\ndetect_leaks=0\n",
  );
});

test("each boot has its own clock and id, and can repeat the process ids", async () => {
  const bootOf = ({ run }) => {
    const [pid, ms, id] = run().split(" ");
    return { pid, ms: Number(ms), id };
  };
  const n1 = await nodeOf("boot");
  const first = bootOf(n1);
  expect(Math.abs(bootOf(await nodeOf("boot", "n2")).ms - first.ms)).toBeGreaterThan(1_000);
  let last = bootOf(n1);
  expect([last.id, last.ms >= first.ms, last.pid]).toEqual([first.id, true, "3"]);
  const texts = new Set();
  for (let count = 0; count < 6; count++) {
    const evidence = n1.node.losePower(1);
    const next = bootOf(n1);
    expect(next.ms).toBeCloseTo(evidence.boot.uptimeMs, -2);
    expect([next.id === last.id, next.pid === last.pid]).toEqual([
      false,
      evidence.boot.repeatsProcessIds,
    ]);
    texts.add(machineEffectsText({ n1: evidence }));
    last = next;
  }
  expect([...texts].sort()).toEqual([
    " with a reset monotonic clock",
    " with a reset monotonic clock and reused PIDs",
  ]);
});

test("a pause ends epoll_wait, but not poll", async () => {
  const { node, run } = await nodeOf("wait_for_events");
  run();
  expect(node.pause()).toEqual(["EINTR from epoll_wait"]);
  expect(run(() => node.resume())).toMatch(/^epoll_wait.*: Interrupted system call\n$/);
  expect([node.pause(), run(() => node.resume())]).toEqual([[], ""]);
});

test("on a full disk, a program can read a mapped hole, but not fill it", async () => {
  const { node, run } = await nodeOf("use_holes");
  node.disk.setFull(true);
  expect([run(), node.ending.how]).toEqual(["bytes[8192]: 0\n", "was ended by SIGBUS"]);
});

test("files have extended attributes, a time of creation and permissions", () => {
  expect(
    outputOf("file_facts")
      .match(/(?<=\): ).*/g)
      .join(),
  ).toBe("0,File exists,3,7,No data available,1,Permission denied");
});

test("a thread that moves data in small pieces is not slowed down", () => {
  const policy = { ...DEFAULT_POLICY, kernel: { ...DEFAULT_POLICY.kernel, maxBusyCalls: 200 } };
  expect(runAlone(commandOf("small_pieces"), 1, {}, undefined, policy).output).toBe("0 s\n");
});

test("no real value shows in /proc or in /dev/urandom", () => {
  const script =
    "./program random_at_offset . && cd /proc/self && cat stat maps ../uptime && ls -l fd";
  const first = shell(script);
  expect(first.ending.how).toBe("exited with status 0");
  expect(shell(script)).toEqual(first);
});

test("a node does not see the folders with results", () => {
  const folder = newFolder();
  mkdirSync(join(folder, "src/results/own"), { recursive: true });
  const look = () => shell("find .; ls results", folder);
  const first = look();
  expect(first.output).toContain("src/results/own");
  for (const name of ["results", "src/other"]) {
    mkdirSync(join(folder, name, "kv-set"), { recursive: true });
    symlinkSync("kv-set/20260101T000000.000Z-seed1", join(folder, name, "latest"));
  }
  expect(look()).toEqual(first);
});

test.runIf(process.arch === "x64")("rdrand repeats where cpuid cannot be trapped", () => {
  const usual = runAlone(commandOf("boot"));
  vi.stubEnv("FAULTLINE_STEPPER_CFLAGS", "-O0 -DCAN_TRAP_CPUID=0");
  const [first, second, other] = [1, 1, 2].map((seed) => outputOf("random_instructions", seed));
  expect(first).toMatch(/^f0c70f /);
  expect([second === first, other === first]).toEqual([true, false]);
  expect(runAlone(commandOf("boot"))).toEqual(usual);
});
