import type Dockerode from "dockerode";
import { type Labels, labelsOf } from "../../labels.ts";
import type { DockerForTests } from "../../testing/docker-for-tests.ts";

/** Creates a run id that is unique among concurrent tests. A sweep removes whatever a test leaves behind. */
export function newRun(name: string): { readonly runId: string; readonly labels: Labels } {
  const runId = `test-${process.pid}-${name}`;
  return { runId, labels: labelsOf(runId) };
}

export interface TrialNode {
  readonly container: Dockerode.Container;
  /** Kills the program and waits for it to exit. */
  kill(): Promise<void>;
  start(): Promise<void>;
  /** Waits until the program has printed `count` lines since its last start, and returns them. */
  lines(count: number): Promise<readonly string[]>;
  remove(): Promise<void>;
}

/** Runs a program in an unprivileged container, like a node. */
export async function startProgram(
  { daemon, image }: DockerForTests,
  { runId, labels }: ReturnType<typeof newRun>,
  program: string,
  options: {
    readonly mounts?: readonly Dockerode.MountSettings[];
    readonly env?: readonly string[];
  } = {},
): Promise<TrialNode> {
  const container = await daemon.docker.createContainer({
    name: `faultline-${runId}-program-${++programs}`,
    Image: image,
    Labels: { ...labels },
    Env: [...(options.env ?? [])],
    Entrypoint: ["node"],
    Cmd: ["-e", program],
    User: "1000:1000",
    HostConfig: {
      NetworkMode: "none",
      CapDrop: ["ALL"],
      ReadonlyRootfs: true,
      Mounts: [...(options.mounts ?? [])],
    },
  });
  let before = 0;
  // Count lines instead of filtering by time, because early output can have a timestamp before the start.
  const start = async (): Promise<void> => {
    before = (await printed(container)).length;
    await container.start();
  };
  await start();
  return {
    container,
    start,
    async kill() {
      await container.kill();
      await container.wait();
    },
    async lines(count) {
      for (;;) {
        const lines = (await printed(container)).slice(before);
        if (lines.length >= count) return lines;
        await new Promise((resolve) => setTimeout(resolve, 50));
      }
    },
    async remove() {
      await container.remove({ force: true, v: true });
    },
  };
}

let programs = 0;

async function printed(container: Dockerode.Container): Promise<readonly string[]> {
  const log = await container.logs({ stdout: true, stderr: true });
  return framesOf(log).split("\n").slice(0, -1);
}

/** Docker prefixes each chunk with an eight-byte header that holds its stream and its length. */
function framesOf(log: Buffer): string {
  let text = "";
  for (let at = 0; at + 8 <= log.length; ) {
    const end = at + 8 + log.readUInt32BE(at + 4);
    text += log.toString("utf8", at + 8, end);
    at = end;
  }
  return text;
}
