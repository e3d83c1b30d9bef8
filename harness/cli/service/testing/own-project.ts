import { mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { localBase } from "../../../drivers/docker/images/base-image.ts";
import { buildImage } from "../../../drivers/docker/images/build-image.ts";
import type { DockerForTests } from "../../../drivers/docker/testing/docker-for-tests.ts";
import { compiledEntry } from "../../../node/compiled-entry.ts";

const MAIN = compiledEntry("harness/cli/main.js");
const TIMEOUT_MS = 120_000;

/** A user's folder outside any package, and a way to run `faultline` in it. */
export interface OwnProject {
  readonly cwd: string;
  faultline(...args: readonly string[]): Promise<OwnRun>;
  remove(): void;
}

export interface OwnRun {
  readonly exitCode?: number;
  readonly stdout: string;
  readonly stderr: string;
}

export function ownProject(files: ReadonlyMap<string, string>, timeoutMs = TIMEOUT_MS): OwnProject {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), "faultline-own-")));
  for (const [file, content] of files) writeFileSync(join(cwd, file), content);
  return {
    cwd,
    faultline: (...args) =>
      execa(process.execPath, [MAIN, ...args], {
        cwd,
        reject: false,
        stdin: "ignore",
        timeout: timeoutMs,
      }),
    remove: () => rmSync(cwd, { recursive: true }),
  };
}

/**
 * Builds the service's image, runs `use`, and removes the image. The Dockerfile's base image is replaced with a local
 * one, because tests must not need a registry.
 */
export async function withServiceImage(
  { daemon }: DockerForTests,
  tag: string,
  { dockerfile, server }: { readonly dockerfile: string; readonly server: string },
  use: () => Promise<void>,
): Promise<void> {
  const base = await localBase(daemon);
  await buildImage(daemon.docker, {
    tag,
    files: [
      {
        path: "Dockerfile",
        content: Buffer.from(dockerfile.replace(/^FROM .*$/m, `FROM ${base?.name}`)),
      },
      { path: "server.mjs", content: Buffer.from(server) },
    ],
    args: {},
    onProgress: () => {},
  });
  try {
    await use();
  } finally {
    await daemon.docker.getImage(tag).remove({ force: true });
  }
}
