import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { type Cluster, PERFECT_LINKS } from "../../../cluster/cluster.ts";
import { sleep } from "../../../core/time/waiting.ts";
import { packageRoot } from "../../../node/compiled-entry.ts";
import { ServiceCluster } from "../../cluster/service-cluster.ts";
import type { ServiceClusterOptions } from "../../cluster/service-processes.ts";
import { World } from "../../engine/world.ts";

export const PORT = 8_080;

export interface Scenario {
  /** The files of the project. The first is the main file of every node. */
  readonly files: Readonly<Record<string, string>>;
  /** Default: one. The nodes are named n1, n2, and so on, and get their name in NODE. */
  readonly nodeCount?: number;
  readonly seed?: number;
  readonly holdsPackets?: boolean;
  /** More environment variables for every node. */
  readonly env?: Readonly<Record<string, string>>;
  /** Default: `node` and the first file. */
  readonly command?: readonly string[];
  /** Whether the command runs under a stepper. */
  readonly isStepped?: boolean;
  /** Default: a node is ready at once. */
  readonly ready?: () => Promise<boolean>;
  /** Runs in the clients' process after the nodes have been started. Default: waits for a minute. */
  readonly drive?: (cluster: Cluster, wait: (ms: number) => Promise<void>) => Promise<unknown>;
}

export interface Outcome {
  /** The lines that the nodes printed. With several nodes, each starts with the node's name. */
  readonly lines: readonly string[];
  /** How each process ended. */
  readonly endings: readonly string[];
  readonly incidents: readonly string[];
  readonly hash: string;
  /** What `drive` returned. */
  readonly result: unknown;
}

/** Writes the files to a new folder that can import this project's packages. Returns the folder. */
export function writeProject(files: Scenario["files"]): string {
  const folder = mkdtempSync(join(tmpdir(), "faultline-program-"));
  if (!Object.keys(files).some((name) => name.startsWith("node_modules/")))
    symlinkSync(join(packageRoot(), "node_modules"), join(folder, "node_modules"));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

/** Simulates programs without a workload. A string is the main file of an ES module. */
export async function runPrograms(given: Scenario | string): Promise<Outcome> {
  const scenario = typeof given === "string" ? { files: { "main.mjs": given } } : given;
  const folder = writeProject(scenario.files);
  try {
    return await runInFolder(folder, scenario);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

export async function runInFolder(folder: string, scenario: Scenario): Promise<Outcome> {
  const { files, nodeCount = 1, seed = 1, drive = (_, wait) => wait(60_000) } = scenario;
  const world = new World();
  const lines: string[] = [];
  const endings: string[] = [];
  const server: ServiceClusterOptions["server"] = {
    kind: "server",
    command: () => scenario.command ?? ["node", Object.keys(files)[0] ?? ""],
    env: ({ name }) => ({ NODE: name, PORT: String(PORT), ...scenario.env }),
    ports: { client: PORT },
    ready: scenario.ready ?? (() => true),
  };
  const cluster = new ServiceCluster({
    world,
    server,
    ...(scenario.isStepped && { stepped: new Set([server]) }),
    nodes: Array.from({ length: nodeCount }, (_, at) => `n${at + 1}`),
    settings: {},
    folder,
    seed,
    holdsPackets: scenario.holdsPackets,
    linkConditions: PERFECT_LINKS,
    observer: {
      onOutput(node, _, text) {
        for (const line of text.trimEnd().split("\n"))
          lines.push(nodeCount > 1 ? `${node} ${line}` : line);
      },
      onProcess(_, event) {
        if (event.kind === "ended" && !event.isRunOver) endings.push(event.how);
      },
    },
  });
  const result = await cluster.play(async () => {
    await cluster.start();
    return drive(cluster, (ms) => sleep(world.clock, ms));
  });
  const incidents = cluster.incidents().map(({ message }) => message);
  return { lines, endings, incidents, result, hash: world.hash };
}

/** The lines that the first file prints under the real Node.js, and in the simulator. */
export async function realAndSimulated(files: Scenario["files"]) {
  const folder = writeProject(files);
  try {
    const args = ["--no-warnings", Object.keys(files)[0] ?? ""];
    const real = execFileSync(process.execPath, args, { cwd: folder, encoding: "utf8", env: {} });
    return {
      real: real.trimEnd().split("\n"),
      simulated: (await runInFolder(folder, { files })).lines,
    };
  } finally {
    rmSync(folder, { recursive: true });
  }
}
