import { messageOf } from "../../core/errors.ts";
import { buildImages, missingNetworkPackages } from "../../drivers/machine.ts";
import { installPackages, isProgramHere, type Progress } from "../../software/software.ts";
import { findSystem } from "../../system/find-system.ts";
import { traitsOf } from "../../system/node-traits.ts";
import type { Registry } from "../../system/registry.ts";
import type { System } from "../../system/system.ts";
import {
  examineClientPackages,
  installClientPackages,
  missingClientPackages,
} from "./client-packages.ts";
import { examineClockLibrary, missingCompilerPackages } from "./clock-library.ts";
import { examineDocker } from "./docker.ts";
import { localFaults } from "./faults.ts";
import type { Finding } from "./finding.ts";
import { installServers, withDaemonBuilds } from "./install-servers.ts";
import { examineJvmAgent } from "./jvm-agent.ts";
import { examineMachine } from "./machine.ts";
import { defaultServers, examineServers, serversInVersions } from "./servers.ts";
import { examineStepper } from "./stepper.ts";

export interface DoctorRequest extends Progress {
  /** The systems that the user wants to run. Empty for all. */
  readonly names: readonly string[];
  /** The versions of the one named server. Empty for its default. */
  readonly versions: readonly string[];
  /** The results folder. */
  readonly out: string;
  /** Whether to install what is missing first. */
  readonly fix: boolean;
  /** The file that defines the user's own systems. */
  readonly config?: string | undefined;
}

/** Reports what this machine has of the things that runs need. @throws UsageError for an unknown system or version. */
export async function examine(
  request: DoctorRequest,
  registry: Registry,
): Promise<readonly Finding[]> {
  const { config, fix, names, onProgress, out, versions } = request;
  const named = await Promise.all(
    [...new Set(names)].map((name) => systemNamed(name, config, registry)),
  );
  const wanted = names.length === 0 ? registry : named;
  const servers = await withDaemonBuilds(
    versions.length > 0
      ? serversInVersions(named, versions)
      : // A server without a default version is not missing, unless the user asks for it.
        defaultServers(wanted).filter((it) => names.length > 0 || it.version || it.role.packages),
  );
  let clients = await missingClientPackages(named);
  if (fix) {
    await installServers(servers, versions.length > 0, request);
    clients = await installClientPackages(clients);
    const forPartitions =
      servers.length > 0 && isProgramHere("apt-get") ? missingNetworkPackages() : [];
    // Servers run without these, so a user who cannot become root goes on. The findings say what is missing.
    await installPackages([...missingCompilerPackages(wanted), ...forPartitions]).catch((thrown) =>
      onProgress(messageOf(thrown)),
    );
    await buildImages(servers, request);
  }
  return [
    ...(await examineMachine(out, registry)),
    examineServers(servers),
    ...examineClockLibrary(wanted),
    ...(wanted.some((it) => traitsOf(it).server !== null)
      ? [await examineStepper(fix, request)]
      : []),
    ...(await examineJvmAgent(wanted, fix, request)),
    ...examineClientPackages(clients),
    localFaults(),
    ...(await examineDocker()),
  ];
}

/** The configuration may fail to load until a shipped server's client is installed, so that must not stop `--fix`. */
function systemNamed(
  name: string,
  config: string | undefined,
  registry: Registry,
): Promise<System> {
  const shipped = config === undefined ? registry.find((it) => it.name === name) : undefined;
  return findSystem({ config, system: name }, registry).catch(
    (thrown) => shipped ?? Promise.reject(thrown),
  );
}
