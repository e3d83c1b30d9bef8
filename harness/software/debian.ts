import { HarnessError } from "../core/errors.ts";
import { matchesVersion } from "../core/values/version-order.ts";
import { aptInstallCommand } from "./apt-install.ts";
import { hostPlatform } from "./platform.ts";
import { isProgramHere, outputOf, versionPrintedBy } from "./programs.ts";
import type { Source } from "./source.ts";

/** `["etcd-server", "etcd-client"]`: the one version that the machine's distribution has. The first is the server. */
export const debian: Source = ({ packages, versionCommand }, platform) => {
  if (packages === undefined || platform !== hostPlatform()) return null;
  const installed = () =>
    versionCommand ? versionPrintedBy(versionCommand) : debianVersionOf(packages);
  return {
    kind: "system",
    source: "Debian",
    has: (version) => matchesVersion(installed(), version),
    async install(version) {
      const offered = installed() ?? debianVersionOf(packages, "Candidate");
      if (!matchesVersion(offered, version))
        throw new Error(
          offered ? `only ${offered} is available` : `apt does not know ${packages[0]}`,
        );
      await installPackages(packages);
    },
  };
};

/** The upstream version of the first package. */
export function debianVersionOf(
  [first = ""]: readonly string[],
  state: "Installed" | "Candidate" = "Installed",
): string | undefined {
  const policy = outputOf(["apt-cache", "policy", first], { LC_ALL: "C" }) ?? "";
  return new RegExp(`${state}: (?:\\d+:)?(\\d+(?:\\.\\d+)*)`).exec(policy)?.[1];
}

/** The arguments with which apt installs this version of the first package, or fails. */
export function pinnedPackages(
  [first, ...others]: readonly string[],
  version: string,
): readonly string[] {
  return [`${first}=${version}*`, ...others];
}

/**
 * Installs Debian packages as root or through sudo. The output of apt goes to stderr.
 * @throws HarnessError if the packages do not exist or cannot be installed.
 */
export async function installPackages(packages: readonly string[]): Promise<void> {
  if (packages.length === 0) return;
  if (!isProgramHere("apt-get"))
    throw new HarnessError(`Cannot install ${packages.join(", ")}: this machine has no apt-get`, {
      hint: "Install the packages with your system's package manager.",
    });
  const command = aptInstallCommand(packages);
  const [file = "", ...rest] = process.getuid?.() === 0 ? command : ["sudo", ...command];
  const { execa } = await import("execa");
  const end = await execa(file, rest, { stdio: ["inherit", 2, 2], reject: false, cleanup: false });
  if (!end.failed) return;
  const ending = `exited with status ${end.exitCode ?? end.signal ?? end.code}`;
  throw new HarnessError(`Cannot install ${packages.join(", ")}: apt-get ${ending}`, {
    hint: "See the output above. Faultline never removes a package. If one conflicts, remove it yourself, or run with --on docker.",
  });
}
