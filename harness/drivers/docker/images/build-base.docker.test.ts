import { afterEach, describe, expect, it } from "vitest";
import { connectDaemon, type Daemon } from "../daemon.ts";
import { importOutput } from "./build-base.ts";
import { imageId } from "./build-image.ts";

const NAME = `faultline-trial:base-${process.pid}`;
const ARCHIVE = "tar -c -C / etc/hostname";

describe("building a base image", () => {
  let daemon: Daemon;
  afterEach(async () => {
    await daemon.docker
      .getImage(NAME)
      .remove()
      .catch(() => {});
  });

  it("tutorial: imports a command's output as an image", async () => {
    expect(await made(`echo 'I: extracting archives...' >&2; ${ARCHIVE}`)).toEqual([
      "faultline-base: extracting archives...",
    ]);
    expect(await imageId(daemon.docker, NAME)).toMatch(/^sha256:/);
  });

  it("creates no image from the output of a command that fails", async () => {
    await expect(made(`${ARCHIVE}; echo E: no such suite >&2; exit 5`)).rejects.toMatchObject({
      exitCode: 255,
      message: "Building a base image failed: sh exited with status 5\n    E: no such suite",
    });
    await expect(made("exit 5")).rejects.toThrow("sh exited with status 5");
    expect(await imageId(daemon.docker, NAME)).toBeNull();
  });

  it("reports why the daemon rejects the archive", async () => {
    await expect(made("echo this is no archive")).rejects.toThrow(/image failed: .*(tar|archive)/i);
    expect(await imageId(daemon.docker, NAME)).toBeNull();
  });

  /** Returns the progress lines. */
  async function made(script: string): Promise<readonly string[]> {
    daemon = await connectDaemon();
    const lines: string[] = [];
    const options = { daemon, onProgress: (line: string) => lines.push(line) };
    await importOutput(options, ["sh", "-c", script], NAME);
    return lines;
  }
});
