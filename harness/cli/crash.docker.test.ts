import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { connectDaemon } from "../drivers/docker/daemon.ts";
import { crash, expectNothingLost, hasOkOperation, REAPED_MS } from "./testing/crash.ts";
import { waitUntil } from "./testing/wait-until.ts";

/** Total number of kills, shared with crash.live.test.ts. Use 50 for a thorough search. */
const CRASHES = Number(process.env.FAULTLINE_CRASHES ?? 7);

const { docker } = await connectDaemon();

/** The containers, networks and volumes of the controller with this process ID, with their labels. */
async function resourcesOf(pid) {
  const filters = { label: [`faultline.pid=${pid}`] };
  const [containers, networks, volumes] = await Promise.all([
    docker.listContainers({ all: true, filters }),
    docker.listNetworks({ filters }),
    docker.listVolumes({ filters }),
  ]);
  return [...containers, ...networks, ...(volumes.Volumes ?? [])];
}

/** The loop devices and mounts of these runs on this machine. */
function disksOf(runs) {
  const files = readdirSync("/sys/block")
    .filter((name) => name.startsWith("loop"))
    .map((name) => contentOf(`/sys/block/${name}/loop/backing_file`));
  const mounts = contentOf("/proc/self/mountinfo").split("\n");
  return [...files, ...mounts].filter((line) => runs.some((run) => line.includes(run)));
}

function contentOf(path) {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return "";
  }
}

const run = (seed) => [
  "run",
  "raft-kv",
  "--on",
  "docker",
  "--nemesis",
  "pause,partition,kill,disk-full",
  "--nemesis-interval",
  "2",
  "--time-limit",
  "60",
  "--seed",
  seed,
];
const CASES = [
  {
    name: "while nodes are partitioned and paused",
    args: run,
    hasBegun: hasOkOperation,
    withinMs: 12_000,
  },
  {
    name: "before there is a cluster",
    args: run,
    hasBegun: async (_, pid) => (await resourcesOf(pid)).length > 0,
    withinMs: 2_000,
  },
];

const kills = Array.from(
  { length: Math.max(CASES.length, Math.round(0.3 * CRASHES)) },
  (_, seed) => seed,
);
test.each(kills.map((seed) => ({ seed, course: CASES[seed % CASES.length] })))(
  `kill -9 of the controller leaves no Docker resources after ${REAPED_MS / 1_000} s: $course.name ($seed)`,
  async ({ course, seed }) => {
    const runs = new Set();
    const hasBegun = async (cwd, pid) => {
      for (const { Labels } of await resourcesOf(pid)) runs.add(Labels["faultline.run"]);
      return course.hasBegun(cwd, pid);
    };
    const crashed = await crash({ ...course, hasBegun }, seed);
    const isGone = async () =>
      (await resourcesOf(crashed.pid)).length === 0 && disksOf([...runs]).length === 0;
    await waitUntil(isGone, REAPED_MS);
    expect(await resourcesOf(crashed.pid)).toEqual([]);
    expect(disksOf([...runs])).toEqual([]);
    await expectNothingLost(crashed);
  },
  240_000,
);
