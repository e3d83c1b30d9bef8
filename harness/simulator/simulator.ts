// The entry of the deterministic simulator. It sets up a `Cluster` that runs in this process, in virtual time.
// To observe a simulation, see tracing.ts. For the third-party servers that it can run, see engines.ts.

import type { Capabilities } from "../cluster/cluster.ts";
import { rolesOf } from "../cluster/server/roles.ts";
import { UsageError } from "../core/errors.ts";
import { assertPackages } from "../core/optional-packages.ts";
import { startMsOf } from "../core/plans/start-time.ts";
import type { Settings, System } from "../system/system.ts";
import { SERVICE_CAPABILITIES } from "./cluster/service-faults.ts";
import {
  type SimOutputs,
  type SimSetup,
  type SimSetupOptions,
  type SimulatedCase,
  setUpSim,
} from "./cluster/set-up-programs.ts";
import { SIM_CAPABILITIES } from "./cluster/sim-node-faults.ts";
import { STEPPED_CAPABILITIES } from "./cluster/stepped-faults.ts";
import { World } from "./engine/world.ts";
import { hasSteppedRoles } from "./engines.ts";
import { MAELSTROM_CAPABILITIES } from "./maelstrom/maelstrom-faults.ts";

export { type Activity, watchActivity } from "./activity.ts";
export { outside } from "./nodejs/sim-process.ts";
export type { SimOutputs, SimSetup, SimSetupOptions, SimulatedCase };
export { setUpSim };

/** The faults that the simulator supports for this system, which are the same on every machine. */
export function simCapabilities(system: System, settings: Settings = {}): Capabilities {
  if (system.nodes.kind === "binary") return MAELSTROM_CAPABILITIES;
  if (system.nodes.kind !== "server") return SIM_CAPABILITIES;
  return hasSteppedRoles(system, settings) ? STEPPED_CAPABILITIES : SERVICE_CAPABILITIES;
}

/**
 * Keeps the patches for Node.js programs installed between runs, because each change makes V8 discard optimized code.
 * Returns a function that removes them.
 */
export async function keepPatches(system: System | undefined): Promise<() => void> {
  if (system?.nodes.kind !== "server") return () => {};
  return (await import("./nodejs/event-loop.ts")).installPatches();
}

type SetUp = (testCase: SimulatedCase, options?: SimSetupOptions, outputs?: SimOutputs) => SimSetup;

/** Returns the function that sets up simulated clusters of a system. The runtime for Node.js programs is loaded on demand. */
export async function loadSimulator({ name, nodes }: System): Promise<SetUp> {
  if (nodes.kind === "binary") {
    const { setUpMaelstrom } = await import("./maelstrom/set-up-maelstrom.ts");
    return (testCase, options, outputs) => setUpMaelstrom(nodes, testCase, options, outputs);
  }
  if (nodes.kind !== "server") return setUpSim;
  if (process.platform === "win32")
    throw new UsageError("The simulator cannot run Node.js programs on Windows", {
      hint: "Simulated nodes behave like Linux, and cannot load files from Windows paths. Use WSL.",
    });
  // A client can import a package during a run only if it is already loaded.
  for (const { clientPackages, origin } of rolesOf(nodes))
    await assertPackages(origin?.system ?? name, clientPackages);
  const { setUpServices } = await import("./cluster/set-up-services.ts");
  return ({ plan }, { lookAtServices } = {}) => {
    const world = new World(startMsOf(plan));
    return { ...setUpServices(world, plan, nodes, lookAtServices?.(world) ?? {}), world };
  };
}
