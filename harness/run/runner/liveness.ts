import type { Cluster } from "../../cluster/cluster.ts";
import type { NodeId } from "../../core/ids.ts";
import { canonicalJson, type Json, type JsonObject } from "../../core/values/json.ts";
import type { Generator, OpTemplate } from "../../generator/generator.ts";
import {
  any,
  concat,
  delay,
  emitEach,
  onThreads,
  timeLimit,
  untilOk,
} from "../../generator/index.ts";
import type { Journal } from "./journal.ts";
import { type CoreOptions, corruptedOf, healCore, pickCore, servedNodes } from "./liveness-core.ts";

export interface LivenessOptions extends CoreOptions {
  /** The time that the core's clients have to complete their operations. */
  readonly budgetMs: number;
  /** The operations that a client must complete, in order. `attempt` is different on every try. */
  readonly requirements: (client: number, attempt: number) => readonly OpTemplate[];
}

export interface LivenessPhase {
  readonly liveness: LivenessOptions;
  readonly cluster: Cluster;
  readonly journal: Journal;
  /** The node that each thread's client uses. */
  readonly homes: readonly NodeId[];
  /** Runs a generator to completion. Resolves to false if something else ended the run in the meantime. */
  readonly drive: (generator: Generator) => Promise<boolean>;
}

interface Requirement {
  readonly thread: number;
  readonly node: NodeId;
  readonly opsOf: (attempt: number) => readonly OpTemplate[];
}

/** The delay between a client's attempts, so that a node that refuses immediately is not flooded. */
const RETRY_MS = 20;

/** An upper bound on the attempts in one round, which keeps attempt numbers unique across rounds. */
const MAX_ATTEMPTS = 10_000;

/**
 * The liveness phase. Heals a random majority of nodes (the core) and makes the faults on all other nodes permanent:
 * those nodes are partitioned, and stay down, paused or degraded. One client per core node must then complete its
 * operations in time, or a `stall` note is added to the history. Ordinary faults heal too quickly to expose a system
 * that would never recover from one (TigerBeetle's VOPR, "liveness mode").
 *
 * If membership can change, the core is a majority of every configuration that its nodes use, and only nodes in all of
 * those configurations must serve clients. If the core turns out to need more nodes, for example because a pending
 * change completes, it grows and its clients get a new time budget.
 *
 * Nodes that cannot start because of disk corruption are never in the core. If there is no majority without them,
 * progress is not required, and the history records that.
 */
export async function requireProgress(phase: LivenessPhase): Promise<void> {
  const picked = pickCore(phase, phase.homes);
  const core = picked && (await healCore(phase, picked));
  if (!core) return noteProgressNotRequired(phase);
  phase.journal.note({ note: "liveness", core: [...core] });
  if ((await servedNodes(phase, core)).length > 0) return requireOf(phase, core);
  if (!(await settle(phase, core))) return;
  const settled = await healCore(phase, core);
  return settled ? requireOf(phase, settled) : noteProgressNotRequired(phase);
}

async function requireOf(phase: LivenessPhase, initialCore: readonly NodeId[]): Promise<void> {
  const { cluster, homes, journal, liveness } = phase;
  let core = initialCore;
  for (let round = 1; ; round++) {
    const requirements = requirementsOf(phase, await servedNodes(phase, core), round);
    const before = journal.history().columns.count;
    if (!(await phase.drive(requiredOperations(liveness.budgetMs, requirements)))) return;
    const done = journal.history().operationsWhere((row) => row >= before);
    const grown = await healCore(phase, core);
    if (!grown) return noteProgressNotRequired(phase);
    const served = await servedNodes(phase, grown);
    const unmet = requirements.flatMap(({ thread, node, opsOf }) => {
      const own = done.filter(({ invoke }) => Number(invoke.process) % homes.length === thread);
      const next = opsOf(0)[own.filter(({ completion }) => completion?.type === "ok").length];
      if (next === undefined || !served.includes(node)) return [];
      return [`the client on ${node} is waiting for ${opText(next)}`];
    });
    if (unmet.length === 0) return;
    if (grown.length === core.length) {
      journal.note({ note: "stall", waitingFor: await describeStall(cluster, core, unmet) });
      return;
    }
    core = grown;
  }
}

/**
 * If all nodes crashed during a membership change, they may restart with configurations that have no core node in
 * common. Gives them time to agree before progress is required, while all their clients keep trying.
 * @returns false if something else ended the run.
 */
function settle(phase: LivenessPhase, core: readonly NodeId[]): Promise<boolean> {
  return phase.drive(requiredOperations(phase.liveness.budgetMs, requirementsOf(phase, core, 0)));
}

function noteProgressNotRequired({ cluster, journal }: LivenessPhase): void {
  journal.note({ note: "liveness-not-owed", damaged: [...corruptedOf(cluster)] });
}

/** The required operations for one client per core node. Nodes without a client are skipped. */
function requirementsOf(
  { homes, liveness }: LivenessPhase,
  core: readonly NodeId[],
  round: number,
): readonly Requirement[] {
  return core.flatMap((node) => {
    const thread = homes.indexOf(node);
    const opsOf = (attempt: number) =>
      liveness.requirements(thread, round * MAX_ATTEMPTS + attempt);
    return thread < 0 ? [] : [{ thread, node, opsOf }];
  });
}

/** Each client runs its operations in order, retrying each one until it succeeds. */
function requiredOperations(budgetMs: number, requirements: readonly Requirement[]): Generator {
  const clients = requirements.map(({ thread, opsOf }) => {
    // A step is polled many times before it starts, so its generator is created only once.
    const steps = concat(
      ...opsOf(0).map((_, step) =>
        untilOk(emitEach((attempt) => opsOf(attempt)[step] as OpTemplate)),
      ),
    );
    return onThreads((other) => other === thread, delay(RETRY_MS, steps));
  });
  return timeLimit(budgetMs, any(...clients));
}

/** For example: `the core n1 n2 has no leader: n1 candidate (term 9), n2 is down; the client on n1 ...`. */
async function describeStall(
  cluster: Cluster,
  core: readonly NodeId[],
  unmet: readonly string[],
): Promise<string> {
  const views = await Promise.all(
    core.map(async (node) => ({ node, view: await cluster.inspect(node) })),
  );
  const leaders = views.filter(({ view }) => view?.leader === true).map(({ node }) => node);
  const head =
    leaders.length === 0
      ? `the core ${core.join(" ")} has no leader`
      : `the core ${core.join(" ")} is led by ${leaders.join(" and ")}`;
  const states = views.map(({ node, view }) =>
    view === null ? `${node} is ${cluster.processes.state(node)}` : viewText(node, view),
  );
  return `${head}: ${states.join(", ")}; ${unmet.join("; ")}`;
}

function viewText(node: NodeId, view: JsonObject): string {
  const { role, leader: _, ...more } = view;
  const facts = Object.entries(more).map(([name, value]) => `${name} ${plain(value)}`);
  return `${node} ${plain(role)} (${facts.join(", ")})`;
}

function opText({ f, key, value }: OpTemplate): string {
  const of = key === undefined ? "" : ` of key ${plain(key)}`;
  return `'${f}'${of}${value === undefined || value === null ? "" : ` (${plain(value)})`}`;
}

function plain(value: Json | undefined): string {
  return typeof value === "string" ? value : canonicalJson(value ?? null);
}
