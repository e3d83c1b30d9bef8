// The entry of the drivers. `openDriver` returns a `Driver`, which says what it supports and sets up clusters.
// See planning.ts for what is known before that, and machine.ts for preparing and cleaning up.

import type { Driver } from "../cluster/driver.ts";
import { rolesOf } from "../cluster/server/roles.ts";
import { assertNever } from "../core/assert.ts";
import { UsageError } from "../core/errors.ts";
import { assertPackages } from "../core/optional-packages.ts";
import type { Plan } from "../core/plans/plan.ts";
import { outside } from "../simulator/simulator.ts";
import type { System } from "../system/system.ts";
import { withClientPrograms } from "./client-programs/with-client-programs.ts";
import { managedDriver } from "./managed-driver.ts";
import { assertStartable } from "./planning.ts";
import { assertVersionSettings } from "./server-version.ts";
import { openSimDriver } from "./sim-driver.ts";

export { trialResults } from "./common/trial-cache.ts";

export interface DriverOptions {
  readonly on: Plan["driver"];
  /** On Kubernetes: the context of the kubeconfig, and where to push images. */
  readonly context?: string | undefined;
  readonly registry?: string | undefined;
  /** The system's settings, which can select the server version. */
  readonly settings: Plan["settings"];
  /** Reports slow steps. */
  readonly printStatus: (message: string) => void;
}

/** @throws UsageError if the system does not run on this driver; HarnessError if the driver is unavailable. */
export async function openDriver(system: System, options: DriverOptions): Promise<Driver> {
  assertStartable(system, options.on);
  // A driver builds its images before there is a plan.
  assertVersionSettings(system, options.settings, options.on);
  const { name, nodes } = system;
  if (nodes.kind !== "server") return openPlainDriver(system, options);
  for (const { clientPackages, origin } of rolesOf(nodes))
    await assertPackages(origin?.system ?? name, clientPackages);
  // The simulator replaces timers and I/O while the hooks run, and progress output needs the real ones.
  const printStatus = (message: string): void => outside(() => options.printStatus(message));
  return managedDriver(system, nodes, printStatus, (managed) =>
    withClientPrograms(managed, printStatus, (it) => openPlainDriver(it, options)),
  );
}

/** Each process of a simulated hunt comes here, and Docker's client alone takes long to load. */
async function openPlainDriver(system: System, options: DriverOptions): Promise<Driver> {
  const { on, printStatus, settings } = options;
  const kubernetes = () => import("./kubernetes/kubernetes-driver.ts");
  const server = system.nodes.kind === "server" ? system.nodes : null;
  if (server?.existing && "kubernetes" in server.existing)
    return (await kubernetes()).openWorkloadsDriver(server, server.existing.kubernetes, options);
  const unused = (["context", "registry"] as const).find((flag) => options[flag] !== undefined);
  if (unused && (on !== "kubernetes" || server?.existing))
    throw new UsageError(`--${unused} ${options[unused]} applies only to runs on Kubernetes`, {
      hint: server?.existing ? "Remove the flag." : "Add --on kubernetes, or remove the flag.",
    });
  if (server?.existing) {
    const { openExistingDriver } = await import("./existing/existing-driver.ts");
    return openExistingDriver(server, server.existing, printStatus);
  }
  switch (on) {
    case "local":
      return (await import("./local/local-driver.ts")).openLocalDriver(
        system,
        settings,
        printStatus,
      );
    case "sim":
      return openSimDriver(system, {}, settings);
    case "docker":
      return (await import("./docker/docker-driver.ts")).openDockerDriver(
        system,
        settings,
        printStatus,
      );
    case "kubernetes":
      return (await kubernetes()).openKubernetesDriver(system, options);
    default:
      return assertNever(on);
  }
}
