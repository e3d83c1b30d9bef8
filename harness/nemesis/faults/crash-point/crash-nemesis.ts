import type { Verification } from "../../../cluster/cluster.ts";
import type { FaultRecord } from "../../../core/faults/faults.ts";
import type { NodeId } from "../../../core/ids.ts";
import type { Seed } from "../../../core/random.ts";
import type { Clock } from "../../../core/time/clock.ts";
import { createRealClock } from "../../../core/time/real-clock.ts";
import { sleep, withDeadline } from "../../../core/time/waiting.ts";
import { type Json, membersOf } from "../../../core/values/json.ts";
import type { NemesisContext } from "../../fault.ts";
import type { FaultOptions } from "../../fault-options.ts";
import type { Nemesis } from "../../package.ts";
import { KILLING_FAULT } from "../../processes/process-fault.ts";
import { type ProcessFault, ProcessNemesis } from "../../processes/process-nemesis.ts";
import { findLeaders, NO_LEADER } from "../../targets.ts";
import { crashOptionsSchema, secondAimOf, timeoutMsOf } from "./crash-options.ts";
import { NodeCrashes } from "./node-crashes.ts";

export const NEEDS_IO_SITES = "file, stall, during and again need a run that records I/O sites";

/** How long a node stays down before a restart with a crash point, so that it has writes to catch up on. */
const LAG_MS = 2_000;
/** How long the nodes of `with` wait for the others to be ready. */
const HEAD_START_MS = 15_000;

/** Crashes the targets at their points, and kills the other nodes that the options `during` and `with` involve. */
export class CrashNemesis implements Nemesis {
  readonly #fault: ProcessFault;
  readonly #context: NemesisContext;
  readonly #clock: Clock;
  readonly #crashes: NodeCrashes;
  readonly #targets: ProcessNemesis;
  readonly #oldLeaders: ProcessNemesis;
  readonly #companions: ProcessNemesis;
  /** The kills of the current injection. */
  readonly #kills: FaultRecord[] = [];
  #companionCount = 0;

  constructor(fault: ProcessFault, context: NemesisContext) {
    this.#fault = fault;
    this.#context = context;
    this.#clock = context.clock ?? createRealClock();
    this.#crashes = new NodeCrashes(context, this.#clock);
    const killing = (injectedLabel: string, healedLabel: string) =>
      new ProcessNemesis({ ...fault, ...KILLING_FAULT, injectedLabel, healedLabel }, context);
    this.#oldLeaders = killing("before its restart, killed the leader", "also restarted");
    this.#companions = killing("at the same moment, killed", "then restarted");
    this.#targets = new ProcessNemesis(
      {
        ...fault,
        inject: (_, node, seed, options) => this.#crash(node, seed, options),
        heal: async (cluster, node) =>
          this.#crashes.takeFailedStart(node) ?? fault.heal(cluster, node),
      },
      context,
    );
  }

  async invoke(f: string, value: Json): Promise<FaultRecord> {
    const { stop } = this.#fault;
    if (f === stop) return this.#heal(value);
    const record = this.#crashes.withReachedPoints(await this.#targets.invoke(f, value));
    const kills = this.#kills.splice(0);
    if (record.outcome !== "skipped" || kills.length === 0) return merged(record, kills);
    // No heal follows a skipped fault.
    return { ...merged(record, [...kills, await this.#oldLeaders.invoke(stop, null)]), nodes: [] };
  }

  async #crash(node: NodeId, seed: Seed, given: FaultOptions): Promise<Verification> {
    const { cluster } = this.#context;
    const options = crashOptionsSchema.parse(given);
    const { during, file, stall = 0 } = options;
    if ((during || file || stall || secondAimOf(options)) && !cluster.ioSites?.())
      return { holds: false, evidence: null, unsupported: NEEDS_IO_SITES };
    if (during) {
      const killed = await cluster.processes.kill(node);
      if (!killed.holds) return killed;
      await sleep(this.#clock, LAG_MS);
    }
    if (during === "failover") await this.#kill(this.#oldLeaders, await findLeaders(cluster));
    // Asking for the leader at the crash would take too long.
    const companions = await Promise.all(
      options.with?.split("+").map((it) => this.#nodesOf(it)) ?? [],
    );
    const crashed = await this.#crashes.crash(node, seed, options, {
      withinMs: timeoutMsOf(options),
      by: options.by,
      stallMs: stall,
      startsNode: during !== undefined,
      onReached: async () => {
        if (companions.length === 0) return;
        const { nodes } = await this.#kill(this.#companions, companions.flat());
        this.#companionCount += nodes.length;
      },
    });
    // A node without a data folder was refused before its restart.
    const isLeftDown = during && crashed.unsupported && cluster.processes.state(node) === "down";
    const restart = isLeftDown ? await cluster.processes.restart(node) : null;
    return restart?.holds === false ? restart : crashed;
  }

  async #nodesOf(name: string): Promise<readonly NodeId[]> {
    const { cluster, roles } = this.#context;
    if (name === "leader") return findLeaders(cluster);
    return name === "all" ? cluster.nodes : (roles?.[name] ?? [name]);
  }

  /** Spares the other targets, which wait for their own points. */
  async #kill(killer: ProcessNemesis, wanted: readonly NodeId[]): Promise<FaultRecord> {
    const { name } = this.#fault;
    const nodes = wanted.filter((node) => !this.#context.holds.isHeldBy(node, name));
    const record = await killer.invoke(name, { nodes });
    this.#kills.push(
      wanted.length > 0 ? record : { ...record, gaps: [`no leader was killed: ${NO_LEADER}`] },
    );
    return record;
  }

  /** If the others are a majority, the companions return last. Their disks would hide what the crashed node has lost. */
  async #heal(value: Json): Promise<FaultRecord> {
    const { stop } = this.#fault;
    const first = Promise.all([
      this.#targets.invoke(stop, value),
      this.#oldLeaders.invoke(stop, value),
    ]);
    if (this.#companionCount > 0 && 2 * this.#companionCount < this.#context.cluster.nodes.length)
      await withDeadline(this.#clock, HEAD_START_MS, first, () => null);
    this.#companionCount = 0;
    const [[targets, oldLeaders], companions] = await Promise.all([
      first,
      this.#companions.invoke(stop, value),
    ]);
    return merged(targets, [oldLeaders, companions]);
  }
}

/** Keeps the effect of the targets, because its options name the other nodes. */
function merged(record: FaultRecord, others: readonly FaultRecord[]): FaultRecord {
  const all = [record, ...others.filter((it) => it.nodes.length > 0 || it.outcome === "failed")];
  const gaps = [record, ...others].flatMap((it) => it.gaps ?? []);
  return {
    ...record,
    outcome: all.some(({ outcome }) => outcome === "failed") ? "failed" : record.outcome,
    nodes: all.flatMap(({ nodes }) => nodes),
    description: all.map(({ description }) => description).join("; "),
    evidence: Object.assign({}, ...all.map(({ evidence }) => membersOf(evidence))),
    ...(gaps.length > 0 && { gaps }),
  };
}
