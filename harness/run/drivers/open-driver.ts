import { assertNever } from "../../core/assert.ts";
import type { Plan } from "../../core/plan.ts";
import { assertStartable } from "../../system/find-system.ts";
import type { System } from "../../system/system.ts";
import { assertPackages } from "./assert-packages.ts";
import { openDockerDriver } from "./docker.ts";
import type { Driver } from "./driver.ts";
import { openExistingDriver } from "./existing.ts";
import { openLocalDriver } from "./local.ts";
import { openSimDriver } from "./sim.ts";

export interface DriverOptions {
  readonly on: Plan["driver"];
  readonly nodeCount: number;
  /** The system's settings, which can select the server version. */
  readonly settings: Plan["settings"];
  /** Reports slow steps. */
  readonly say: (message: string) => void;
}

/** @throws UsageError if the system does not run on this driver; HarnessError if the driver is unavailable. */
export async function openDriver(
  system: System,
  { nodeCount, on, say, settings }: DriverOptions,
): Promise<Driver> {
  assertStartable(system, on);
  if (system.nodes.kind === "server")
    await assertPackages(system.name, system.nodes.clientPackages);
  if (system.nodes.kind === "server" && system.nodes.existing)
    return openExistingDriver(system.nodes, system.nodes.existing, say);
  switch (on) {
    case "local":
      return openLocalDriver(system, nodeCount, settings);
    case "sim":
      return openSimDriver();
    case "docker":
      return openDockerDriver(system, settings, say);
    default:
      return assertNever(on);
  }
}
