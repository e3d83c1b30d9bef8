import { dirname } from "node:path";
import { buffer } from "node:stream/consumers";
import { type ContextFile, hashOf } from "./build-context.ts";
import { buildImage, type ImageOptions, imageId } from "./build-image.ts";

const SERVER = "faultline-server";
const LABEL = "LABEL faultline.image=server";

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
export async function ensureImageWithFolder(
  options: ImageOptions,
  base: string,
  folder: string,
): Promise<string> {
  const { execa } = await import("execa");
  // If execa buffered the archive, it would quote all of it in an error message.
  const tar = execa({ buffer: { stdout: false }, cleanup: false })`tar -c -C / ${folder.slice(1)}`;
  const [content] = await Promise.all([buffer(tar.stdout), tar]);
  const lines = [
    "ADD folder.tar /",
    // Otherwise only root could access a folder under root's home.
    `RUN ${JSON.stringify(["chmod", "a+x", ...foldersAbove(folder)])}`,
    `ENV PATH="${folder}/bin:$PATH"`,
  ];
  return ensure(options, base, lines, [{ path: "folder.tar", content }]);
}

export function foldersAbove(folder: string): readonly string[] {
  const above = dirname(folder);
  return above === folder ? [] : [above, ...foldersAbove(above)];
}

async function ensure(
  { daemon, onProgress, signal }: ImageOptions,
  base: string,
  lines: readonly string[],
  others: readonly ContextFile[] = [],
): Promise<string> {
  const dockerfile = ["ARG BASE_IMAGE", "FROM $BASE_IMAGE", LABEL, ...lines].join("\n");
  const files = [{ path: "Dockerfile", content: Buffer.from(dockerfile) }, ...others];
  const tag = `${SERVER}:${hashOf(files, base)}`;
  if ((await imageId(daemon.docker, tag)) === null)
    await buildImage(daemon.docker, {
      tag,
      files,
      onProgress,
      signal,
      args: { BASE_IMAGE: base },
    });
  return tag;
}
