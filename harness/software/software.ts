// Where a server's programs come from: Debian, conda-forge, Maven Central, a Go module or an image. Each source is one
// handler in the table of `sources.ts`. A run only looks versions up, and `doctor --fix` installs them. One installed
// folder serves local processes, the simulator and the images of containers, unless the Docker daemon has another platform.

export { cacheFolderOf, homeWithVersions } from "./cache.ts";
export { debianVersionOf, installPackages, pinnedPackages } from "./debian.ts";
export { imageAt, tagOf } from "./image.ts";
export {
  installCommand,
  installVersion,
  jdkHomeOf,
  lacksConda,
  versionNotInstalled,
} from "./install.ts";
export { hostPlatform, type Platform, platformOf } from "./platform.ts";
export { isProgramHere, outputOf, versionPrintedBy } from "./programs.ts";
export type { Installation, Progress, Software } from "./source.ts";
export {
  assertVersion,
  defaultVersionOf,
  environmentOf,
  findInstallation,
  hasAnyVersion,
  hasVersion,
  isPackaged,
} from "./sources.ts";
