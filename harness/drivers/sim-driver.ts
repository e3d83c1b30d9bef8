import type { Capabilities } from "../cluster/cluster.ts";
import { rolesOf } from "../cluster/server/roles.ts";
import { UsageError } from "../core/errors.ts";
import { assertPackages } from "../core/optional-packages.ts";
import { deriveSeed } from "../core/random.ts";
import type { Case } from "../run/case.ts";
import type { Breach, Watch } from "../run/runner/watch.ts";
import { EmittingFeed } from "../simulator/cluster/emitting-feed.ts";
import { SERVICE_CAPABILITIES } from "../simulator/cluster/service-faults.ts";
import { createSimCluster } from "../simulator/cluster/sim-cluster.ts";
import { SIM_CAPABILITIES } from "../simulator/cluster/sim-node-faults.ts";
import { guardRealWorld } from "../simulator/engine/real-world.ts";
import { runInVirtualTime } from "../simulator/engine/virtual-time.ts";
import { World } from "../simulator/engine/world.ts";
import type { ServiceObserver } from "../simulator/nodejs/incarnation.ts";
import type { SimObserver } from "../simulator/programs/observer.ts";
import type { SimNode } from "../simulator/programs/sim-node.ts";
import type { Invariants, Program, System } from "../system/system.ts";
import type { ClusterSetup, Driver } from "./driver.ts";
import { managedDriver } from "./managed-driver.ts";

/** Opens the driver that runs all nodes in this process, in virtual time. */
export async function openSimDriver(
  system: System,
  options: SimSetupOptions = {},
): Promise<Driver> {
  const setUp = await setUpFor(system);
  return { capabilities: simCapabilities(system), stage: (testCase) => setUp(testCase, options) };
}

/** The faults that the simulator supports for this system, which are the same on every machine. */
export function simCapabilities({ nodes }: System): Capabilities {
  return nodes.kind === "server" ? SERVICE_CAPABILITIES : SIM_CAPABILITIES;
}

/** Sets up a simulated cluster for any system that the simulator can run, with the hooks of its definition. */
export async function stageSim(testCase: Case, options: SimSetupOptions = {}): Promise<SimSetup> {
  const { system } = testCase;
  if (system.nodes.kind !== "server") return setUpSim(testCase, options);
  const driver = await managedDriver(
    system,
    system.nodes,
    () => {},
    (it) => openSimDriver(it, options),
  );
  // The simulator uses no run folder, and the managed driver keeps the properties of its setup.
  return driver.stage(testCase, undefined as never) as SimSetup;
}

/**
 * Keeps the patches for Node.js programs installed between runs, because each change makes V8 discard optimized code.
 * Returns a function that removes them.
 */
export async function keepPatches(system: System | undefined): Promise<() => void> {
  if (system?.nodes.kind !== "server") return () => {};
  return (await import("../simulator/nodejs/event-loop.ts")).installPatches();
}

/** The runtime for Node.js programs is loaded only when it is needed. */
async function setUpFor({ name, nodes }: System): Promise<typeof setUpSim> {
  if (nodes.kind !== "server") return setUpSim;
  if (process.platform === "win32")
    throw new UsageError("The simulator cannot run Node.js programs on Windows", {
      hint: "Simulated nodes behave like Linux, and cannot load files from Windows paths. Use WSL.",
    });
  // A client can import a package during a run only if it is already loaded.
  for (const { clientPackages, origin } of rolesOf(nodes))
    await assertPackages(origin?.system ?? name, clientPackages);
  const { setUpServices } = await import("../simulator/cluster/set-up-services.ts");
  return ({ plan }, { lookAtServices } = {}) => {
    const world = new World();
    return { ...setUpServices(world, plan, nodes, lookAtServices?.(world) ?? {}), world };
  };
}

export interface SimSetup extends ClusterSetup {
  readonly world: World;
  readonly watch: Watch;
  /** How often the nodes reported each coverage mark. */
  readonly marks: ReadonlyMap<string, number>;
}

export interface SimSetupOptions {
  /** Creates an observer of all simulator events. */
  readonly look?: (world: World) => SimObserver;
  /** The same for a system whose nodes are Node.js programs. */
  readonly lookAtServices?: (world: World) => ServiceObserver;
}

/** Sets up a simulated cluster of a built-in program. */
export function setUpSim(
  { plan, system }: Case,
  { look = () => ({}) }: SimSetupOptions = {},
): SimSetup {
  const program = programOf(system);
  const {
    ignoresInvariants = false,
    nodes,
    latency,
    lossPpm,
    duplicatePpm,
    reorderPpm,
    bugs,
    settings,
  } = plan;
  const world = new World();
  const { watch, onHandled } = watchInvariants(
    world,
    ignoresInvariants ? null : (program.invariants?.() ?? null),
  );
  const marks = new Map<string, number>();
  const own = look(world);
  const logs = new EmittingFeed();
  const cluster = createSimCluster({
    world,
    nodes,
    createProgram: program.create,
    createByzantine: program.createByzantine,
    program: { bugs: new Set(bugs), settings },
    seed: deriveSeed(plan.noiseSeed, "cluster"),
    clockDriftPpm: program.clockDriftPpm?.(settings) ?? 0,
    linkConditions: { latency, lossPpm, duplicatePpm, reorderPpm },
    observer: {
      ...own,
      onHandled(node) {
        own.onHandled?.(node);
        onHandled(node);
      },
      onNote(node, event, detail) {
        own.onNote?.(node, event, detail);
        logs.note(node.id, event, detail);
        marks.set(event, (marks.get(event) ?? 0) + 1);
      },
    },
  });
  return {
    clock: world.clock,
    cluster,
    logs,
    world,
    watch,
    marks,
    play: (work) => runGuarded(world, work),
  };
}

function programOf({ nodes }: System): Program {
  if (nodes.kind === "program") return nodes;
  throw new UsageError("The simulator runs only built-in systems and Node.js programs", {
    hint: "Define a Node.js service with defineSystem. Run other programs with --on local.",
  });
}

async function runGuarded<T>(world: World, work: () => Promise<T>): Promise<T> {
  const removeGuards = guardRealWorld();
  try {
    return await runInVirtualTime(world, work());
  } finally {
    removeGuards();
  }
}

/** Checks the invariants after every event, until the first violation. */
function watchInvariants(
  world: World,
  invariants: Invariants | null,
): { readonly watch: Watch; readonly onHandled: (node: SimNode) => void } {
  let isChecking = invariants !== null;
  let report = (_: Breach): void => {};
  return {
    watch: {
      hash: () => world.hash,
      eventCount: () => world.eventCount,
      onBreach: (listener) => {
        report = listener;
      },
    },
    onHandled(node) {
      if (!isChecking || node.program === null) return;
      const message = invariants?.observe(node.id, node.program) ?? null;
      if (message === null) return;
      isChecking = false;
      world.wake();
      report({ name: nameOf(message), message, node: node.id });
    },
  };
}

/** Extracts the invariant's name, which is the part of the message before the colon. */
function nameOf(message: string): string {
  return message.split(":")[0] ?? message;
}
