import { missingProgram } from "../../cluster/server/missing-program.ts";
import type { Server } from "../../cluster/server/server.ts";
import { traitsOf } from "../../system/node-traits.ts";
import type { System } from "../../system/system.ts";
import type { Finding } from "./finding.ts";

/** A third-party server that Faultline can run from Debian packages. */
export interface PackagedServer {
  readonly name: string;
  readonly server: Server;
  readonly packages: readonly string[];
}

export function packagedServers(systems: readonly System[]): readonly PackagedServer[] {
  return systems.flatMap((system) => {
    const { name } = system;
    const { server } = traitsOf(system);
    return server?.packages ? { name, server, packages: server.packages } : [];
  });
}

/** Reports which of the servers are installed. */
export function examineServers(servers: readonly PackagedServer[]): Finding {
  const missing = servers.filter(isMissing);
  const here = servers.filter((it) => !missing.includes(it));
  if (missing.length === 0)
    return { name: "servers", state: "ok", message: `installed: ${namesOf(here)}` };
  const others = here.length === 0 ? "" : `; installed: ${namesOf(here)}`;
  return {
    name: "servers",
    state: "limited",
    message: `not installed: ${namesOf(missing)}; --on local and the simulator need them${others}`,
    fix: `On Debian-based systems, \`faultline doctor --fix\` installs ${missingPackages(servers).join(", ")}.`,
  };
}

/** The packages of the servers that are not installed. */
export function missingPackages(servers: readonly PackagedServer[]): readonly string[] {
  return [...new Set(servers.filter(isMissing).flatMap(({ packages }) => packages))];
}

function isMissing({ server }: PackagedServer): boolean {
  return missingProgram(server) !== null;
}

function namesOf(servers: readonly PackagedServer[]): string {
  return servers.length === 0 ? "none" : servers.map(({ name }) => name).join(", ");
}
