import { rolesOf } from "../../cluster/server/roles.ts";
import type { Role, Server, ServerNode } from "../../cluster/server/server.ts";
import { folderOf, inVersion, upgraded } from "../../cluster/server/versions.ts";
import { UsageError } from "../../core/errors.ts";
import type { Daemon } from "./daemon.ts";
import { type ImageOptions, imageId } from "./images/build-image.ts";
import { ensureImageWithFolder, ensureServerImage } from "./images/server-image.ts";
import type { RoleInImage, ServerInImage, ServersInImages } from "./options.ts";

type Settings = ServerNode["settings"];

/**
 * Resolves each role's image for the server's version and, if `upgrade` is set, for the version that the `upgrade` fault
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
  for (const role of rolesOf(server).filter(({ image }) => image === undefined))
    for (const wanted of next ? [settings, next] : [settings]) folderOf(role, wanted);
  const first = { server: await withImages(building, base, server, settings) };
  if (next === null) return first;
  return {
    ...first,
    upgraded: { server: await withImages(building, base, server, next), settings: next },
  };
}

async function withImages(
  building: ImageOptions,
  base: string,
  server: Server,
  settings: Settings,
): Promise<ServerInImage> {
  const inImage = async (role: Role): Promise<RoleInImage> => ({
    ...role,
    image: await imageOf(building, base, role, settings),
    source: role.image
      ? "image"
      : (role.packages ?? role.versionedPackage)
        ? "packages"
        : "project",
  });
  const roles: Record<string, RoleInImage> = {};
  // One at a time, because roles often share an image.
  for (const [name, role] of Object.entries(server.roles ?? {})) roles[name] = await inImage(role);
  const { image, source } = await inImage(server);
  return { ...server, image, source, roles: server.roles && roles };
}

async function imageOf(
  building: ImageOptions,
  base: string,
  role: Role,
  settings: Settings,
): Promise<string> {
  const { image, packages, versionedPackage } = inVersion(role, settings);
  if (image !== undefined) {
    await assertImage(building.daemon, image);
    return image;
  }
  const folder = folderOf(role, settings);
  if (versionedPackage !== undefined && packages === undefined && folder === null)
    throw new UsageError(`No version of the conda-forge package ${versionedPackage} is selected`, {
      hint: `Pass --set version=VERSION, or write condaPackage: "${versionedPackage}=VERSION".`,
    });
  if (folder !== null && process.platform !== "linux")
    throw new UsageError(
      `${folder} holds programs for ${process.platform}, which cannot run in a Linux container`,
      {
        hint: "Use --on local, or give the role an `image`.",
      },
    );
  const installed = packages ? await ensureServerImage(building, base, packages) : base;
  return folder === null ? installed : ensureImageWithFolder(building, installed, folder);
}

async function assertImage({ docker }: Daemon, image: string): Promise<void> {
  if ((await imageId(docker, image)) !== null) return;
  throw new UsageError(`Docker has no image '${image}'.`, {
    hint: `Run \`docker build -t ${image} .\` or \`docker pull ${image}\`.`,
  });
}
