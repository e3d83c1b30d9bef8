import { lstatSync, readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { buffer, text } from "node:stream/consumers";
import { versionIn } from "../../../core/values/version-order.ts";
import { trialCache } from "../../common/trial-cache.ts";
import { startAttached } from "../helper-container.ts";
import { labelsOf } from "../labels.ts";
import { inTrialRun } from "../trial-run.ts";
import { hashOf } from "./build-context.ts";
import { buildImage, type ImageOptions, imageId } from "./build-image.ts";

const SERVER = "faultline-server";
const VERSION_TIMEOUT_MS = 30_000;
const LABEL = "LABEL faultline.image=server";

const askedOnce = trialCache<string | undefined>("version", (version) => version !== undefined);

/**
 * Returns an image with these Debian packages. It is built if missing and kept for later runs.
 * @param base a Debian-based image from `ensureImages`.
 * @throws HarnessError if the build fails.
 */
export function ensureServerImage(
  options: ImageOptions,
  base: string,
  packages: readonly string[],
): Promise<string> {
  return ensure(options, base, [
    // Stop Debian packages from starting their services during the build.
    "RUN printf '#!/bin/sh\\nexit 101\\n' > /usr/sbin/policy-rc.d && chmod +x /usr/sbin/policy-rc.d \\",
    " && apt-get -o Acquire::http::Timeout=20 update \\",
    ` && DEBIAN_FRONTEND=noninteractive apt-get -o Acquire::http::Timeout=20 install -y --no-install-recommends ${packages.join(" ")} \\`,
    " && rm -rf /var/lib/apt/lists/*",
    "ENTRYPOINT []",
  ]);
}

/**
 * Returns an image that contains a local folder, with its `bin` first in PATH. It is built if it is missing or the
 * folder has changed. The folder keeps its absolute path, because its programs may depend on that path.
 * @throws HarnessError if the build fails.
 */
export function ensureImageWithFolder(
  options: ImageOptions,
  base: string,
  folder: string,
  env: Readonly<Record<string, string>> = {},
  setup?: readonly string[],
): Promise<string> {
  const lines = [
    "ADD folder.tar /",
    ...(setup ? [`RUN ${JSON.stringify(setup)}`] : []),
    // Otherwise only root could access a folder under root's home.
    `RUN ${JSON.stringify(["chmod", "a+x", ...foldersAbove(folder)])}`,
    `ENV PATH="${folder}/bin:$PATH"`,
    ...Object.entries(env).map(([name, value]) => `ENV ${name}="${value}"`),
  ];
  return ensure(options, base, lines, folder);
}

/** The version that a command prints in a container of the image. Undefined if the command fails there. */
export async function versionInImage(
  { daemon }: ImageOptions,
  image: string,
  command: readonly string[] | undefined,
): Promise<string | undefined> {
  if (command === undefined) return undefined;
  // The user can move a tag to another image.
  const subject = JSON.stringify([await imageId(daemon.docker, image), command]);
  return askedOnce(daemon, subject, () => askVersion(daemon, image, command));
}

function askVersion(daemon: ImageOptions["daemon"], image: string, command: readonly string[]) {
  return inTrialRun(daemon, async (runId) => {
    const { container, remove, streams } = await startAttached(
      daemon.docker,
      `faultline-${runId}-version`,
      {
        Entrypoint: [...command],
        Image: image,
        Labels: labelsOf(runId),
        HostConfig: { NetworkMode: "none" },
      },
    );
    const timer = setTimeout(remove, VERSION_TIMEOUT_MS);
    try {
      const printed = await Promise.all([text(streams.output), text(streams.errors)]);
      return (await container.wait()).StatusCode === 0 ? versionIn(printed.join("\n")) : undefined;
    } finally {
      clearTimeout(timer);
      await remove();
    }
  }).catch(() => undefined);
}

export function foldersAbove(folder: string): readonly string[] {
  const above = dirname(folder);
  return above === folder ? [] : [above, ...foldersAbove(above)];
}

async function ensure(
  { daemon, onProgress, signal }: ImageOptions,
  base: string,
  lines: readonly string[],
  folder?: string,
): Promise<string> {
  const dockerfile = ["ARG BASE_IMAGE", "FROM $BASE_IMAGE", LABEL, ...lines].join("\n");
  const files = [{ path: "Dockerfile", content: Buffer.from(dockerfile) }];
  const tag = `${SERVER}:${hashOf(files, base, ...(folder ? [listingOf(folder)] : []))}`;
  if ((await imageId(daemon.docker, tag)) === null)
    await buildImage(daemon.docker, {
      tag,
      files: folder ? [...files, { path: "folder.tar", content: await archiveOf(folder) }] : files,
      onProgress,
      signal,
      args: { BASE_IMAGE: base },
    });
  return tag;
}

/** Shows that a folder has changed, without reading hundreds of megabytes before each run. */
function listingOf(folder: string): string {
  const lines = readdirSync(folder).map((name) => {
    const stats = lstatSync(join(folder, name));
    return `${name} ${stats.isDirectory() ? listingOf(join(folder, name)) : [stats.size, stats.mtimeMs]}`;
  });
  return lines.join("\n");
}

async function archiveOf(folder: string): Promise<Buffer> {
  const { execa } = await import("execa");
  // macOS would add extended attributes, which Docker fails to set, and a "._" file for each.
  const flags = process.platform === "darwin" ? ["--no-xattrs"] : [];
  const env = { COPYFILE_DISABLE: "1" };
  // If execa buffered the archive, it would quote all of it in an error message.
  const tar = execa({
    buffer: { stdout: false },
    cleanup: false,
    env,
  })`tar -c -f - ${flags} -C / ${folder.slice(1)}`;
  return (await Promise.all([buffer(tar.stdout), tar]))[0];
}
