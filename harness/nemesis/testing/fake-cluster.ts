import type { Session } from "../../client/client.ts";
import type {
  Clog,
  Cluster,
  Grudge,
  Injected,
  ProcessState,
  Verification,
} from "../../cluster/cluster.ts";
import type { FileCorruption, Injection, NodeFault } from "../../core/faults/fault-types.ts";
import type { NodeId } from "../../core/ids.ts";
import type { NodeView } from "../../node/program.ts";

/** Ways in which a driver, or its machine, can fail to do what was requested. */
export interface DriverFailures {
  /** Partitioning or healing has no effect, which verification detects. */
  partition?: boolean;
  heal?: boolean;
  /** Clogging has no effect. */
  clog?: boolean;
  /** Nodes on which the action has no effect. */
  kill?: readonly NodeId[];
  pause?: readonly NodeId[];
  resume?: readonly NodeId[];
  /** Nodes that restart but never respond. */
  restart?: readonly NodeId[];
  /** Nodes that exit again during startup. */
  refuse?: readonly NodeId[];
  /** Nodes whose disks have no data to corrupt. */
  empty?: readonly NodeId[];
  inject?: readonly NodeId[];
  healNode?: readonly NodeId[];
  /** Nodes on which every action throws. */
  throws?: readonly NodeId[];
}

/** A fake cluster for nemesis tests. It models only process states, partitions and node faults. */
export class FakeCluster implements Cluster {
  readonly driver = "sim" as const;
  readonly nodes: readonly NodeId[];
  readonly states: Map<NodeId, ProcessState>;
  readonly views = new Map<NodeId, NodeView>();
  /** Every action in order, such as `kill n1`. */
  readonly acts: string[] = [];
  /** Runs in the middle of each action, to simulate another lane. */
  meanwhile: () => void = () => {};
  failures: DriverFailures = {};
  grudge: Grudge = new Map();
  clogs: readonly Clog[] = [];
  readonly corruptions: FileCorruption[] = [];
  /** Keyed by node and kind, such as `n1 packet`. */
  readonly injected = new Map<string, Injection>();
  /** Nodes that a node fault has crashed. */
  readonly endedBy = new Map<NodeId, NodeFault["kind"]>();

  constructor(nodeCount: number) {
    this.nodes = Array.from({ length: nodeCount }, (_, i) => `n${i + 1}`);
    this.states = new Map(this.nodes.map((node) => [node, "running"]));
  }

  readonly network = {
    partition: async (grudge: Grudge): Promise<Verification> => {
      this.acts.push("partition");
      if (!this.failures.partition) this.grudge = grudge;
      return { holds: this.grudge === grudge, evidence: { lost: this.grudge.size } };
    },
    clog: async (clogs: readonly Clog[]): Promise<Verification> => {
      this.acts.push("clog");
      if (!this.failures.clog) this.clogs = clogs;
      return { holds: this.clogs === clogs, evidence: { clogged: this.clogs.length } };
    },
    heal: async (): Promise<Verification> => {
      this.acts.push("heal");
      if (!this.failures.heal) this.grudge = new Map();
      return { holds: this.grudge.size === 0, evidence: { lost: this.grudge.size } };
    },
  };

  readonly processes = {
    kill: (node: NodeId) => this.#perform("kill", node, "down"),
    terminate: (node: NodeId) => this.#perform("terminate", node, "down"),
    losePower: (node: NodeId) => this.#perform("lose-power", node, "down"),
    isCorrupted: (node: NodeId): boolean => this.failures.refuse?.includes(node) === true,
    restart: async (node: NodeId): Promise<Verification> => {
      const refuses = this.failures.refuse?.includes(node) === true;
      const { evidence } = await this.#perform("restart", node, refuses ? "down" : "running");
      return { holds: !refuses && !this.failures.restart?.includes(node), evidence };
    },
    pause: (node: NodeId) => this.#perform("pause", node, "paused"),
    resume: (node: NodeId) => this.#perform("resume", node, "running"),
    state: (node: NodeId): ProcessState => this.states.get(node) ?? "down",
  };

  readonly nodeFaults = {
    inject: <Fault extends Injection>(node: NodeId, fault: Fault) =>
      this.#inject(node, fault) as Promise<Injected<Fault>>,
    heal: async (node: NodeId, kind: Injection["kind"]): Promise<Verification> => {
      if (kind === "freeze") return this.#perform("thaw", node, "running");
      const key = `${node} ${kind}`;
      await this.#begin("healNode", key, node);
      if (!this.failures.healNode?.includes(node)) this.injected.delete(key);
      if (this.endedBy.get(node) === kind) this.states.set(node, "running");
      return this.#isInjected(key, false);
    },
  };

  /** Makes the node report that it is the leader, in `term` if given. */
  elect(node: NodeId, term?: number): void {
    const view: NodeView = { role: "leader", leader: true };
    this.views.set(node, term === undefined ? view : { ...view, term });
  }

  async inspect(node: NodeId): Promise<NodeView | null> {
    return this.views.get(node) ?? null;
  }

  async start(): Promise<void> {}
  async stop(): Promise<void> {}
  openSession(): Session {
    throw new Error("a fake cluster has no clients");
  }
  incidents(): readonly never[] {
    return [];
  }
  onIncident(): void {}
  nodeNotes(): [] {
    return [];
  }

  messageCounts() {
    return { sent: 0, delivered: 0, dropped: 0 };
  }

  async #inject(node: NodeId, nodeFault: Injection): Promise<Verification | null> {
    const isEmpty = this.failures.empty?.includes(node);
    switch (nodeFault.kind) {
      case "freeze":
        return this.#perform("freeze", node, "frozen");
      case "stale-chunk":
        return this.#perform("restore-stale-chunk", node, "down");
      case "corruption":
        if (isEmpty) return null;
        this.corruptions.push(nodeFault.corruption);
        return this.#perform("corrupt", node, "down");
      case "crash-point": {
        if (isEmpty) return { holds: false, evidence: null, unsupported: `${node} made no call` };
        const [point] = nodeFault.points;
        await nodeFault.onReached?.();
        const { holds } = await this.#perform("crash-at", node, "down");
        return { holds, evidence: { ...point, call: `call ${point?.nth}` } };
      }
      default: {
        const key = `${node} ${nodeFault.kind}`;
        await this.#begin("inject", key, node);
        if (!this.failures.inject?.includes(node)) this.injected.set(key, nodeFault);
        return this.#isInjected(key, true);
      }
    }
  }

  async #perform(action: string, node: NodeId, after: ProcessState): Promise<Verification> {
    await this.#begin(action, node, node);
    const worksWhenDown = action === "restart" || after === "down";
    const isFit = worksWhenDown || this.states.get(node) !== "down";
    const isIneffective = this.#isIneffective(action, node);
    if (isFit && !isIneffective) this.states.set(node, after);
    return {
      holds: this.states.get(node) === after,
      evidence: { state: this.states.get(node) ?? null },
    };
  }

  #isIneffective(action: string, node: NodeId): boolean {
    const { kill, pause, resume } = this.failures;
    const failures: Readonly<Record<string, readonly NodeId[] | undefined>> = {
      kill,
      pause,
      resume,
    };
    return failures[action]?.includes(node) === true;
  }

  async #begin(action: string, what: string, node: NodeId): Promise<void> {
    this.acts.push(`${action} ${what}`);
    if (this.failures.throws?.includes(node)) throw new Error(`${action} of ${node} was refused`);
    await Promise.resolve();
    this.meanwhile();
  }

  #isInjected(key: string, expected: boolean): Verification {
    const isInjected = this.injected.has(key);
    return { holds: isInjected === expected, evidence: { isInjected } };
  }
}
