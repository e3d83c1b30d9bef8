import { assert } from "../../core/assert.ts";
import { UsageError } from "../../core/errors.ts";
import type { Engine } from "../docker/engine.ts";
import { type ImageOptions, imageId } from "../docker/images/build-image.ts";
import { ensureImageWithFolder, ensureServerImage } from "../docker/images/server-image.ts";
import type { ServersInImages } from "../docker/options.ts";
import type { Server, ServerNode } from "./server.ts";
import { folderOf, inVersion, upgraded } from "./versions.ts";

type Settings = ServerNode["settings"];

/**
 * Resolves the image for the server's version and, if `upgrade` is set, for the version that the `upgrade` fault
 * installs. Builds the images where possible.
 * @param base The base image on which packages are installed.
 * @throws UsageError if an image or version is unavailable, or HarnessError if a build fails.
 */
export async function inImages(
  building: ImageOptions,
  base: string,
  server: Server,
  settings: Settings,
): Promise<ServersInImages> {
  const next = settings.upgrade === undefined ? null : upgraded(settings);
  // Report a missing version before building anything.
  if (next && server.image === undefined) folderOf(server, next);
  const image = await imageOf(building, base, server, settings);
  const first = { server: { ...server, image } };
  if (next === null) return first;
  const nextImage = await imageOf(building, base, server, next);
  return { ...first, upgraded: { server: { ...server, image: nextImage }, settings: next } };
}

async function imageOf(
  building: ImageOptions,
  base: string,
  server: Server,
  settings: Settings,
): Promise<string> {
  const { image, packages } = inVersion(server, settings);
  if (image !== undefined) {
    await assertImage(building.engine, image);
    return image;
  }
  assert(packages !== undefined, "the caller has checked that the server can run in containers");
  const folder = folderOf(server, settings);
  const installed = await ensureServerImage(building, base, packages);
  return folder === null ? installed : ensureImageWithFolder(building, installed, folder);
}

async function assertImage({ docker }: Engine, image: string): Promise<void> {
  if ((await imageId(docker, image)) !== null) return;
  throw new UsageError(`Docker has no image '${image}'.`, {
    hint: `Run \`docker build -t ${image} .\` or \`docker pull ${image}\`.`,
  });
}
