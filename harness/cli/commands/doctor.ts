import { connectDaemon } from "../../cluster/docker/daemon.ts";
import { repairImages } from "../../cluster/docker/images/repair-images.ts";
import { ensureServerImage } from "../../cluster/docker/images/server-image.ts";
import { installPackages } from "../../cluster/local/install-packages.ts";
import { missingNetworkPackages } from "../../cluster/local/probe-networks.ts";
import { isProgramHere } from "../../cluster/local/program-in-path.ts";
import { UsageError } from "../../core/errors.ts";
import { asJson } from "../../report/text/as-json.ts";
import {
  examineClientPackages,
  installClientPackages,
  missingClientPackages,
} from "../../setup/doctor/client-packages.ts";
import {
  condaServers,
  examineCondaServers,
  installCondaServers,
} from "../../setup/doctor/conda-servers.ts";
import { examineDocker } from "../../setup/doctor/docker.ts";
import { localFaults } from "../../setup/doctor/faults.ts";
import { asText } from "../../setup/doctor/finding.ts";
import { examineMachine } from "../../setup/doctor/machine.ts";
import {
  examineServers,
  missingPackages,
  type PackagedServer,
  packagedServers,
} from "../../setup/doctor/servers.ts";
import type { Command } from "../command.ts";
import { print, printStatus } from "../output.ts";

export const doctorCommand: Command = {
  builder: (yargs) =>
    yargs
      .positional("systems", {
        describe: "the systems that you want to run (default: all)",
        type: "string",
        array: true,
        default: [],
      })
      .option("out", {
        describe: "folder that runs will be written to",
        default: "results",
        requiresArg: true,
      })
      .option("fix", {
        describe:
          "install the third-party servers and the client libraries of those that you name, and build the images that --on docker needs",
        type: "boolean",
        default: false,
      })
      .option("server-version", {
        describe: "a conda-forge version of the named server, instead of its default (repeatable)",
        type: "string",
        requiresArg: true,
      })
      .option("json", { type: "boolean", default: false, describe: "print JSON on stdout" })
      .example("$0 doctor --fix", "prepare for third-party servers and --on docker")
      .example("$0 doctor raft-kv redis --fix", "install only what these two systems need"),
  handler: async (argv) => {
    const names = (argv.systems as readonly string[]).map(String);
    const servers = packagedServers(names);
    const fromConda = condaServers(names, versionsOf(argv.serverVersion, names));
    let clients = await missingClientPackages(names);
    if (argv.fix) {
      await installCondaServers(fromConda);
      clients = await installClientPackages(clients);
      await installMissing(servers, servers.length + fromConda.length > 0);
    }
    const findings = [
      ...(await examineMachine(String(argv.out))),
      examineServers(servers),
      ...examineCondaServers(fromConda),
      ...examineClientPackages(clients),
      localFaults(),
      ...(await examineDocker()),
    ];
    print(argv.json ? asJson(findings) : asText(findings));
    process.exitCode = findings.some(({ state }) => state === "missing") ? 255 : 0;
  },
};

function versionsOf(given: unknown, names: readonly string[]): readonly string[] {
  const versions = [given ?? []].flat().map(String);
  const hint = "For example: faultline doctor seaweedfs --fix --server-version 4.09";
  for (const version of versions) {
    if (!/^\d[\w.]*$/.test(version))
      throw new UsageError(`--server-version ${version}: expected a version number`, { hint });
    if (names.length !== 1 || condaServers(names, versions).length === 0)
      throw new UsageError(
        `--server-version ${version} needs the name of one server that conda-forge has`,
        { hint },
      );
  }
  return versions;
}

/** Skips the images if there is no Docker daemon; the findings report that afterwards. */
async function installMissing(
  servers: readonly PackagedServer[],
  hasServers: boolean,
): Promise<void> {
  const forPartitions = hasServers && isProgramHere("apt-get") ? missingNetworkPackages() : [];
  await installPackages([...missingPackages(servers), ...forPartitions]);
  const daemon = await connectDaemon().catch(() => null);
  if (daemon === null) return;
  const building = { daemon, onProgress: printStatus };
  const { base } = await repairImages(building);
  for (const { packages } of servers) await ensureServerImage(building, base, packages);
}
