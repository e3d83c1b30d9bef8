import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { connectDaemon, type Daemon } from "../daemon.ts";
import { type BaseImage, localBase } from "./base-image.ts";
import { buildImage, imageId } from "./build-image.ts";
import { ensureImages, findImages } from "./images.ts";

const TAG = `faultline-trial:${process.pid}`;
const LABEL = `faultline.trial=${process.pid}`;
const silent = (): void => {};

describe("images", () => {
  let daemon: Daemon;
  let base: BaseImage | null;
  beforeAll(async () => {
    daemon = await connectDaemon();
    base = await localBase(daemon);
  });
  afterAll(async () => {
    // Repeat, because a parent image is listed only after its children are gone, and a running build holds its image.
    for (let ids = await trials(daemon); ids.length > 0; ids = await trials(daemon)) {
      const removals = ids.map((id) => daemon.docker.getImage(id).remove({ force: true }));
      await Promise.allSettled(removals);
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  });

  it("tutorial: builds missing images, and builds nothing the second time", async () => {
    const names = await ensureImages({ daemon, onProgress: silent });
    const again: string[] = [];
    expect(await ensureImages({ daemon, onProgress: (line) => again.push(line) })).toEqual(names);
    expect(again).toEqual([]);
    expect(await findImages(daemon)).toEqual({ base: names.base, image: names.image });
  });

  it("the image has the tools, and the programs with all that they import", async () => {
    const { image } = await ensureImages({ daemon, onProgress: silent });
    const script = [
      "set -e",
      "for tool in iptables-restore tc ip ss mkfs.ext4 losetup ps gcc-is-absent; do",
      '  command -v $tool >/dev/null || echo "no $tool"; done',
      "test -x /usr/local/bin/faultline-queue",
      "ls /usr/lib/*/faketime/libfaketime.so.1 >/dev/null",
      // The agent exits on empty input, and would report a missing module first.
      "node /faultline/dist/harness/drivers/network/agent/agent-main.js </dev/null 2>&1 |",
      "  grep -i 'cannot find' || true",
      "stat -c %a /data",
    ].join("\n");
    expect(await printed(daemon, image, ["sh", "-c", script])).toEqual([
      "no gcc-is-absent",
      "1777",
    ]);
  });

  it("two concurrent identical builds give one image", async () => {
    const steps: string[] = [];
    const build = {
      tag: TAG,
      args: {},
      onProgress: (line: string) => steps.push(line),
      files: [dockerfile(`RUN echo ${process.pid} > /trial`)],
    };
    await Promise.all([buildImage(daemon.docker, build), buildImage(daemon.docker, build)]);
    const id = await imageId(daemon.docker, TAG);
    expect(id).toMatch(/^sha256:/);
    await buildImage(daemon.docker, build);
    expect(await imageId(daemon.docker, TAG)).toBe(id);
    expect(steps[0]).toMatch(/^faultline-trial:\d+: step 1 of 3, \d+ s: FROM /);
  });

  it("shows the last lines of a build that fails, and leaves no container", async () => {
    const failing = `RUN echo about to fail ${process.pid}; exit 3`;
    const build = {
      tag: `${TAG}-bad`,
      args: {},
      onProgress: silent,
      files: [dockerfile(failing)],
    };
    await expect(buildImage(daemon.docker, build)).rejects.toMatchObject({
      exitCode: 255,
      message: expect.stringMatching(/returned a non-zero code: 3\n.*\n {4}about to fail \d/s),
      hint: expect.stringContaining("faultline doctor --fix"),
    });
    expect(await imageId(daemon.docker, build.tag)).toBeNull();
    const containers = await daemon.docker.listContainers({ all: true });
    expect(containers.filter(({ Command }) => Command.includes(failing.slice(4)))).toEqual([]);
  });

  it("recognizes a build that fails for lack of a network", async () => {
    const buildWithoutNetwork = (context, options) =>
      daemon.docker.buildImage(context, { ...options, networkmode: "none" });
    const docker = Object.create(daemon.docker, { buildImage: { value: buildWithoutNetwork } });
    const files = [dockerfile(NO_MIRROR)];
    const build = { tag: `${TAG}-cut`, args: {}, onProgress: silent, files };
    await expect(buildImage(docker, build)).rejects.toMatchObject({
      hint: expect.stringContaining("cannot reach the Debian mirrors"),
    });
  });

  it("aborts a build on a signal", async () => {
    const abort = new AbortController();
    const build = {
      tag: `${TAG}-long`,
      args: {},
      signal: abort.signal,
      files: [dockerfile(`RUN sleep 600 # ${process.pid}`)],
      onProgress: (line: string) => line.includes("sleep") && abort.abort(),
    };
    await expect(buildImage(daemon.docker, build)).rejects.toMatchObject({ exitCode: 255 });
    const isGone = async () => {
      const containers = await daemon.docker.listContainers({ all: true });
      return !containers.some(({ Command }) => Command.includes(`sleep 600 # ${process.pid}`));
    };
    await expect.poll(isGone).toBe(true);
  });

  const NO_MIRROR =
    "RUN apt-get -o Acquire::Retries=0 update && apt-get install -y no-such-package";

  function dockerfile(...lines: readonly string[]) {
    const text = [`FROM ${base?.name}`, `LABEL ${LABEL}`, ...lines].join("\n");
    return { path: "Dockerfile", content: Buffer.from(text) };
  }

  async function trials({ docker }: Daemon): Promise<readonly string[]> {
    const images = await docker.listImages({ filters: { label: [LABEL] } });
    return images.map(({ Id }) => Id);
  }
});

/** Runs a command in a new container and returns its output lines. */
async function printed(
  { docker }: Daemon,
  image: string,
  command: readonly string[],
): Promise<readonly string[]> {
  const container = await docker.createContainer({ Image: image, Cmd: [...command], Tty: true });
  try {
    await container.start();
    await container.wait();
    const log = await container.logs({ stdout: true, stderr: true });
    return log.toString().trim().split(/\r?\n/);
  } finally {
    await container.remove({ force: true });
  }
}
