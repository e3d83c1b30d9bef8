import { requestedVersionOf } from "../../../cluster/server/roles.ts";
import type { Role } from "../../../cluster/server/server.ts";
import { ASM } from "../../../simulator/code/code.ts";
import { findInstallation, homeWithVersions } from "../../../software/software.ts";
import type { Settings } from "../../../system/system.ts";
import { findBase } from "../images/base-image.ts";
import { hashOf } from "../images/build-context.ts";
import { type ImageOptions, imageId } from "../images/build-image.ts";
import { ensurePackagedImage } from "../in-images.ts";

/** The stepper is compiled on first use. Many client programs and Maelstrom programs need Python, and have no `packages`. */
const PACKAGES = ["gcc", "libc6-dev", "python3"];

interface SimulationImage {
  readonly image: string;
  /** It has its own cache, because programs that the host has compiled may need a newer C library. */
  readonly home: string;
  /** The installed versions to mount, because the container's /tmp can hide the image's copy. */
  readonly versions: readonly string[];
}

/** Builds one image with the software of all roles, unless it exists. */
export async function ensureSimulationImage(
  options: ImageOptions,
  roles: readonly Role[],
  settings: Settings,
): Promise<SimulationImage> {
  const { docker, platform } = options.daemon;
  const base = await findBase(options);
  const software = roles.map((role) => ({
    packages: role.packages,
    installation: findInstallation(role, requestedVersionOf(role, settings), platform),
  }));
  let image = await ensurePackagedImage({ ...options, base: base.name }, PACKAGES);
  const compiler = hashOf([], (await imageId(docker, image)) ?? image);
  const distinct = new Map(software.map((it) => [`${it.packages} ${it.installation?.folder}`, it]));
  for (const { installation, packages } of distinct.values())
    image = await ensurePackagedImage({ ...options, base: image }, packages, installation);
  const installations = [...software.map((it) => it.installation), findInstallation(ASM)].flatMap(
    (it) => it ?? [],
  );
  const versions = installations.filter((it) => !it.setup).map((it) => it.folder);
  return { image, versions, home: homeWithVersions(compiler, installations, platform) };
}
