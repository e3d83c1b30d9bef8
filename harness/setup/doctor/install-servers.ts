import { messageOf } from "../../core/errors.ts";
import { inspectDocker } from "../../drivers/machine.ts";
import {
  hasAnyVersion,
  hostPlatform,
  installPackages,
  installVersion,
  isProgramHere,
  lacksConda,
  type Progress,
} from "../../software/software.ts";
import { missingPackages, type WantedServer } from "./servers.ts";

/** Adds the builds that containers need, if the Docker daemon has another platform than this machine. */
export async function withDaemonBuilds(
  servers: readonly WantedServer[],
): Promise<readonly WantedServer[]> {
  const cached = servers.filter(({ role, version }) => version && hasAnyVersion(role));
  const docker = cached.length > 0 ? await inspectDocker().catch(() => null) : null;
  const platform = docker?.daemon.platform ?? hostPlatform();
  return platform === hostPlatform()
    ? servers
    : [...servers, ...cached.map((it) => ({ ...it, platform }))];
}

/**
 * Without apt, Debian's packages are installed only in images.
 * @param isExplicit the user named the versions, so a missing conda is an error.
 * @throws HarnessError if a version can be installed for none of its platforms.
 */
export async function installServers(
  servers: readonly WantedServer[],
  isExplicit: boolean,
  progress: Progress,
): Promise<void> {
  if (isProgramHere("apt-get")) await installPackages(missingPackages(servers));
  const failed = new Set<WantedServer>();
  for (const server of servers) {
    const { name, platform, role, version } = server;
    if (version === undefined || (!isExplicit && lacksConda(role))) continue;
    await installVersion(name, role, version, progress, platform).catch((thrown) => {
      failed.add(server);
      const builds = servers.filter((it) => it.role === role && it.version === version);
      if (progress.signal.aborted || builds.every((it) => failed.has(it))) throw thrown;
      progress.onProgress(messageOf(thrown));
    });
  }
}
