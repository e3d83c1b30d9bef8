import { messageOf } from "../../core/errors.ts";
import type { Injection } from "../../core/faults/fault-types.ts";
import type { Incident } from "../../core/history/notes.ts";
import { type NodeId, NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import { hasRealPrograms, type Plan } from "../../core/plans/plan.ts";
import type { Clock } from "../../core/time/clock.ts";
import { sleep } from "../../core/time/waiting.ts";
import type { Cluster, NodeFaults, Processes, Verification } from "../cluster.ts";
import { dependenciesOf, roleOf } from "./roles.ts";
import type { Server } from "./server.ts";

const RESTART_DELAY_MS = 200;
/** After this many exits in a row without a heal, the delay grows. Each start of a simulated node costs CPU time. */
const QUICK_RESTARTS = 20;
const LONGEST_DELAY_MS = 300_000;
/** Exits are in a row if each comes less than this after the restart. */
const STABLE_MS = 2_000;
/** A node that ends the run with this many exits in a row is watched until it is stable, or has exited as often again. */
const SUSPECT_EXITS = 3;
/** This many exits in a row after the last fault are a crash loop, even if they stop when the requests do. */
const UNEXPLAINED_EXITS = 6;

interface Exits {
  readonly count: number;
  /** How many of them came after the last fault was healed. */
  readonly unexplained: number;
  /** When the latest exit happened, plus the back-off that follows it. */
  readonly at: TimeNs;
  readonly incident: Incident;
}

/**
 * Stops nodes with their grace period, and restarts them as a process supervisor does: after the nodes that they depend
 * on and, with `restartOnExit`, whenever they exit. Such an exit fails a run only if it ends in a crash loop.
 */
export class Supervisor {
  readonly processes: Processes;
  readonly nodeFaults: NodeFaults;
  readonly #cluster: Cluster;
  readonly #server: Server;
  readonly #clock: Clock;
  readonly #incidents: Incident[] = [];
  readonly #listeners: ((incident: Incident) => void)[] = [];
  readonly #restarts = new Map<NodeId, Promise<Verification>>();
  /** The nodes that a fault has stopped. They stay down until it is healed. */
  readonly #held = new Set<NodeId>();
  /** The nodes that exited because of a fault such as a full disk, until that fault is healed. */
  readonly #crashedBy = new Map<NodeId, string>();
  readonly #exits = new Map<NodeId, Exits>();
  readonly #stopped = new AbortController();
  #healed = new AbortController();

  constructor(
    cluster: Cluster,
    server: Server,
    clock: Clock,
    printStatus: (message: string) => void,
    plan: Pick<Plan, "driver" | "gracePeriodMs">,
  ) {
    this.#cluster = cluster;
    this.#server = server;
    this.#clock = clock;
    const inner = cluster.processes;
    const graceMsOf = (node: NodeId) => roleOf(server, node).gracePeriodMs ?? plan.gracePeriodMs;
    const holding = (action: "kill" | "losePower") => (node: NodeId) => {
      this.#held.add(node);
      return inner[action](node);
    };
    this.processes = {
      ...inner,
      kill: holding("kill"),
      terminate: (node) => {
        this.#held.add(node);
        return inner.terminate(node, graceMsOf(node));
      },
      losePower: holding("losePower"),
      resume: (node) => inner.resume(node).finally(() => this.onHealed()),
      restart: (node) => {
        this.#held.delete(node);
        const restart = this.#restart(node);
        this.#restarts.set(node, restart);
        return restart.finally(() => {
          this.#restarts.delete(node);
          this.onHealed();
        });
      },
    };
    this.nodeFaults = {
      heal: (node, kind) => this.#heal(node, kind).finally(() => this.onHealed()),
      inject: (node, fault) => {
        const grace = fault.kind === "upgrade" && { graceMs: graceMsOf(node) };
        const injected = cluster.nodeFaults.inject(node, { ...fault, ...grace });
        if (fault.kind !== "crash-point") return injected;
        return injected.then((verification) => {
          if (verification?.holds) this.#held.add(node);
          else if (inner.state(node) !== "down") this.#held.delete(node);
          return verification;
        });
      },
    };
    // In earlier releases, a node that a fault had crashed stayed down until the heal.
    const isOldPlan = plan.driver === "sim" && plan.gracePeriodMs === undefined;
    cluster.onIncident((incident) => {
      const { cause, kind, node } = incident;
      if (kind !== "exited") return this.#report(incident);
      if (cause) this.#crashedBy.set(node, cause);
      else this.#crashedBy.delete(node);
      const { restartOnExit } = roleOf(server, node);
      if (cause || !restartOnExit) this.#report(incident);
      else if (!hasRealPrograms(plan))
        for (const listener of this.#listeners) listener({ ...incident, kind: "restarted" });
      if (!restartOnExit || (cause && (isOldPlan || inner.isCorrupted(node)))) return;
      if (this.#countExit(incident) === 1)
        printStatus(`${node} exited. Restarting it (restartOnExit).`);
      void this.#keepStarting(node);
    });
  }

  /** Waits for the restarts that are under way. @returns whether no fault keeps a node down. */
  async isHealed(): Promise<boolean> {
    await Promise.allSettled(this.#restarts.values());
    return this.#held.size === 0;
  }

  incidents(): readonly Incident[] {
    return [...this.#incidents];
  }

  onIncident(listener: (incident: Incident) => void): void {
    this.#listeners.push(listener);
  }

  /** Call this when a fault has been healed, which explains the exits so far. */
  onHealed(): void {
    for (const [node, exits] of this.#exits)
      this.#exits.set(node, {
        ...exits,
        unexplained: 0,
        at: Math.min(exits.at, this.#clock.now()),
      });
    this.#healed.abort();
    this.#healed = new AbortController();
  }

  /** Call this while the nodes still run. Takes a few seconds if a node may be in a crash loop. */
  async close(): Promise<void> {
    const suspects = [...this.#exits].filter(
      ([node, { count }]) => count >= SUSPECT_EXITS && !this.#isStoppedByFault(node),
    );
    await Promise.all(
      suspects.map(([node, { count }]) => this.#watch(node, count + SUSPECT_EXITS)),
    );
    this.#stopped.abort();
    this.#healed.abort();
  }

  /** A node that exited late in the run may well have recovered, and only more time can tell. */
  async #watch(node: NodeId, maxCount: number): Promise<void> {
    for (
      let exits = this.#exits.get(node);
      exits && this.#isRecent(exits.at);
      exits = this.#exits.get(node)
    ) {
      const { count, incident, unexplained } = exits;
      if (count < SUSPECT_EXITS) return;
      if (count >= maxCount || unexplained >= UNEXPLAINED_EXITS) {
        this.#exits.delete(node);
        this.#report({
          ...incident,
          message: `${node} exited ${count} times in a row. ${incident.message}`,
        });
        return;
      }
      await sleep(this.#clock, RESTART_DELAY_MS);
    }
  }

  /** A driver's heal tries once to start a node that the fault crashed, which fails if another node is still down. */
  async #heal(node: NodeId, kind: Injection["kind"]): Promise<Verification> {
    const { nodeFaults, processes } = this.#cluster;
    let healed = await nodeFaults.heal(node, kind);
    if (this.#crashedBy.get(node) !== kind) return healed;
    // Healing again shows whether the fault is gone, and only the start failed.
    if (!healed.holds) healed = await nodeFaults.heal(node, kind);
    if (healed.holds && processes.state(node) === "down" && !this.#held.has(node))
      healed = roleOf(this.#server, node).restartOnExit
        ? this.#restartLater(node)
        : await this.#restart(node);
    if (healed.holds) this.#crashedBy.delete(node);
    return healed;
  }

  async #restart(node: NodeId): Promise<Verification> {
    const { nodes, processes } = this.#cluster;
    const needed = dependenciesOf(this.#server, node, nodes);
    if (needed.length > 0) {
      // Restarts that the caller requests together have all been requested after this.
      await Promise.resolve();
      await Promise.allSettled(needed.map((other) => this.#restarts.get(other)));
    }
    const verification = await processes.restart(node);
    const isDown = !verification.holds && processes.state(node) === "down";
    if (!isDown || !roleOf(this.#server, node).restartOnExit) return verification;
    return this.#restartLater(node);
  }

  #restartLater(node: NodeId): Verification {
    void this.#keepStarting(node);
    return {
      holds: true,
      evidence: { notYet: "it exited while starting, and is being restarted" },
    };
  }

  async #keepStarting(node: NodeId): Promise<void> {
    const { processes } = this.#cluster;
    const { signal } = this.#stopped;
    for (;;) {
      const backOffMs = ((this.#exits.get(node)?.at ?? 0) - this.#clock.now()) / NS_PER_MS;
      if (backOffMs > 0) await sleep(this.#clock, Math.ceil(backOffMs), this.#healed.signal);
      await sleep(this.#clock, RESTART_DELAY_MS, signal);
      if (signal.aborted || this.#held.has(node) || this.#restarts.has(node)) return;
      if (processes.state(node) !== "down") return;
      const restart = await processes.restart(node).catch(messageOf);
      if (typeof restart === "string") {
        const message = `Faultline could not restart ${node}: ${restart}`;
        if (!signal.aborted) this.#report({ node, kind: "infrastructure", message });
        return;
      }
      if (restart.holds) return;
      const { error = "", how } = restart.evidence ?? {};
      this.#countExit({ node, kind: "exited", message: error, ...(how && { how }) });
    }
  }

  #countExit(incident: Incident): number {
    const last = this.#exits.get(incident.node);
    const before = last && this.#isRecent(last.at) ? last : { count: 0, unexplained: 0 };
    const [count, unexplained] = [before.count + 1, before.unexplained + 1];
    const growth = 1.5 ** Math.max(0, unexplained - QUICK_RESTARTS);
    const backOffMs = Math.round(Math.min(RESTART_DELAY_MS * (growth - 1), LONGEST_DELAY_MS));
    const at = this.#clock.now() + backOffMs * NS_PER_MS;
    this.#exits.set(incident.node, { count, unexplained, at, incident });
    return count;
  }

  #isRecent(at: TimeNs): boolean {
    return this.#clock.now() - at < STABLE_MS * NS_PER_MS;
  }

  #isStoppedByFault(node: NodeId): boolean {
    const needed = dependenciesOf(this.#server, node, this.#cluster.nodes);
    return [node, ...needed].some((it) => this.#held.has(it));
  }

  #report(incident: Incident): void {
    this.#incidents.push(incident);
    for (const listener of this.#listeners) listener(incident);
  }
}

/** The longest grace period that a role sets. */
export function longestGracePeriodMs(server: Server): number {
  const roles = [server, ...Object.values(server.roles ?? {})];
  return Math.max(...roles.map(({ gracePeriodMs = 0 }) => gracePeriodMs));
}
