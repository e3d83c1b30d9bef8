import { isProgramHere } from "../../cluster/server/program-in-path.ts";
import { UsageError } from "../../core/errors.ts";
import { findNamed } from "../../core/find-named.ts";
import { connectDaemon } from "../../drivers/docker/daemon.ts";
import { repairImages } from "../../drivers/docker/images/repair-images.ts";
import { ensureServerImage } from "../../drivers/docker/images/server-image.ts";
import { installPackages } from "../../drivers/local/install-packages.ts";
import { missingNetworkPackages } from "../../drivers/local/probe-networks.ts";
import type { Registry } from "../../system/registry.ts";
import type { System } from "../../system/system.ts";
import {
  examineClientPackages,
  installClientPackages,
  missingClientPackages,
} from "./client-packages.ts";
import { examineClockLibrary, missingCompilerPackages } from "./clock-library.ts";
import { condaServers, examineCondaServers, installCondaServers } from "./conda-servers.ts";
import { examineDocker } from "./docker.ts";
import { localFaults } from "./faults.ts";
import type { Finding } from "./finding.ts";
import { examineMachine } from "./machine.ts";
import {
  examineServers,
  missingPackages,
  type PackagedServer,
  packagedServers,
} from "./servers.ts";

export interface DoctorRequest {
  /** The systems that the user wants to run. Empty for all. */
  readonly names: readonly string[];
  /** The conda-forge versions of the one named server. Empty for its default. */
  readonly versions: readonly string[];
  /** The results folder. */
  readonly out: string;
  /** Whether to install what is missing first. */
  readonly fix: boolean;
  readonly onProgress: (message: string) => void;
}

/** Reports what this machine has of the things that runs need. @throws UsageError for an unknown system or version. */
export async function examine(
  request: DoctorRequest,
  registry: Registry,
): Promise<readonly Finding[]> {
  const { fix, names, onProgress, out, versions } = request;
  const asked = names.map((name) => findNamed("system", name, registry));
  const named = registry.filter((system) => asked.includes(system));
  assertVersions(versions, named);
  const wanted = names.length === 0 ? registry : named;
  const servers = packagedServers(wanted);
  const fromConda = condaServers(wanted, versions);
  let clients = await missingClientPackages(named);
  if (fix) {
    await installCondaServers(fromConda);
    clients = await installClientPackages(clients);
    await installPackages(missingCompilerPackages(wanted));
    await installMissing(servers, servers.length + fromConda.length > 0, onProgress);
  }
  return [
    ...(await examineMachine(out, registry)),
    examineServers(servers),
    ...examineCondaServers(fromConda),
    ...examineClockLibrary(wanted),
    ...examineClientPackages(clients),
    localFaults(),
    ...(await examineDocker()),
  ];
}

function assertVersions(versions: readonly string[], named: readonly System[]): void {
  const hint = "For example: faultline doctor seaweedfs --fix --server-version 4.09";
  for (const version of versions) {
    if (!/^\d[\w.]*$/.test(version))
      throw new UsageError(`--server-version ${version}: expected a version number`, { hint });
    if (named.length !== 1 || condaServers(named, versions).length === 0)
      throw new UsageError(
        `--server-version ${version} needs the name of one server that conda-forge has`,
        { hint },
      );
  }
}

/** Skips the images if there is no Docker daemon; the findings report that afterwards. */
async function installMissing(
  servers: readonly PackagedServer[],
  hasServers: boolean,
  onProgress: DoctorRequest["onProgress"],
): Promise<void> {
  const forPartitions = hasServers && isProgramHere("apt-get") ? missingNetworkPackages() : [];
  await installPackages([...missingPackages(servers), ...forPartitions]);
  const daemon = await connectDaemon().catch(() => null);
  if (daemon === null) return;
  const building = { daemon, onProgress };
  const { base } = await repairImages(building);
  for (const { packages } of servers) await ensureServerImage(building, base, packages);
}
