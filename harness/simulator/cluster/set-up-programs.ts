import type { Breach, ClusterSetup, StagedRun, Watch } from "../../cluster/driver.ts";
import type { MessageObserver } from "../../cluster/message-observer.ts";
import { UsageError } from "../../core/errors.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { startMsOf } from "../../core/plans/start-time.ts";
import { deriveSeed } from "../../core/random.ts";
import type { Invariants, Program, System } from "../../system/system.ts";
import type { ServiceObserver } from "../engine/incarnation.ts";
import { guardRealWorld } from "../engine/real-world.ts";
import { runInVirtualTime } from "../engine/virtual-time.ts";
import { World } from "../engine/world.ts";
import type { SimObserver } from "../programs/observer.ts";
import type { SimNode } from "../programs/sim-node.ts";
import { EmittingFeed } from "./emitting-feed.ts";
import { createSimCluster } from "./sim-cluster.ts";

export interface SimulatedCase extends Partial<StagedRun> {
  readonly plan: Plan;
  readonly system: System;
}

/** Where the messages and the stderr of a Maelstrom program go. Default: nowhere. */
export interface SimOutputs {
  readonly messageObserver?: MessageObserver | undefined;
  readonly nodesPath?: string | undefined;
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
  /** The same for a system whose nodes are Node.js programs or binaries. */
  readonly lookAtServices?: (world: World) => ServiceObserver;
}

/** Sets up a simulated cluster of a built-in program. */
export function setUpSim(
  { plan, system }: SimulatedCase,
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
  const world = new World(startMsOf(plan));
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
