import type { Session } from "../../client/client.ts";
import { HarnessError } from "../../core/errors.ts";
import type { NodeId } from "../../core/ids.ts";
import type { Clock } from "../../core/time/clock.ts";
import type { Message } from "../../node/message.ts";
import type { NodeView } from "../../node/program.ts";
import type {
  Cluster,
  Incident,
  Network,
  NodeFaults,
  Processes,
  Verification,
} from "../cluster.ts";
import { IncidentLog } from "../common/incident-log.ts";
import { askView } from "../common/node-requests.ts";
import { Sessions } from "../common/sessions.ts";
import { startInOrder } from "../server/roles.ts";
import type { PlacedEndpoint } from "../server/server.ts";
import { type AdaptedServer, ServerAdapter } from "../server/server-adapter.ts";

/** Nodes that were started outside Faultline, and the faults that they support. */
export interface ExistingNodes {
  readonly driver: Exclude<Cluster["driver"], "sim">;
  readonly nodes: readonly NodeId[];
  readonly network: Network;
  readonly processes: Processes;
  readonly nodeFaults: NodeFaults;
  /** Attaches to the nodes. @throws HarnessError if a node is missing. */
  open(events: ExistingEvents): Promise<void>;
  /** The nodes that must be ready before this node restarts. */
  dependenciesOf(node: NodeId): readonly NodeId[];
  /** The node's current client address. */
  endpointOf(node: NodeId): Promise<PlacedEndpoint>;
  /** Restores all nodes to their original state. Never throws. */
  release(): Promise<void>;
}

/** What happens to existing nodes without Faultline's doing. */
export interface ExistingEvents {
  onDown(node: NodeId): void;
  /** The node's own supervisor has started it again. */
  onUp(node: NodeId): void;
  /** The node is down, and no supervisor will start it again. */
  onExited(node: NodeId, how: string, lastOutput: string): void;
  /** Faultline can no longer control the node, through no fault of the node. */
  onLost(node: NodeId, how: string, hint: string): void;
}

export interface ExistingOptions {
  readonly clock: Clock;
  readonly server: AdaptedServer;
  readonly existing: ExistingNodes;
}

/** A cluster of nodes that are already running and keep running after the test. */
export class ExistingCluster implements Cluster {
  readonly driver: Cluster["driver"];
  readonly nodes: readonly NodeId[];
  readonly network: Network;
  readonly processes: Processes;
  readonly nodeFaults: NodeFaults;
  readonly #options: ExistingOptions;
  readonly #sessions: Sessions;
  readonly #control: Session;
  readonly #adapters = new Map<NodeId, ServerAdapter>();
  readonly #incidents = new IncidentLog();
  readonly #restarts = new Map<NodeId, Promise<Verification>>();
  #isStopped = false;

  constructor(options: ExistingOptions) {
    const { clock, existing } = options;
    this.#options = options;
    this.driver = existing.driver;
    this.nodes = existing.nodes;
    this.network = existing.network;
    this.nodeFaults = existing.nodeFaults;
    this.#sessions = new Sessions(clock, (node, message) => this.#send(node, message));
    this.#control = this.#sessions.open();
    const { processes } = existing;
    const ended = async <P>(node: NodeId, action: Promise<P>): Promise<P> => {
      this.#disconnect(node);
      return action;
    };
    this.processes = {
      ...processes,
      kill: (node) => ended(node, processes.kill(node)),
      terminate: (node) => ended(node, processes.terminate(node)),
      restart: (node) => {
        const restart = this.#restart(node);
        this.#restarts.set(node, restart);
        return restart;
      },
    };
  }

  async start(): Promise<void> {
    try {
      await this.#options.existing.open({
        onDown: (node) => this.#disconnect(node),
        // A node that is not ready yet keeps its adapter, so its clients get the errors.
        onUp: (node) => void this.#connect(node).catch(() => {}),
        onExited: (node, how, lastOutput) => this.#incidents.exited(node, how, lastOutput, null),
        onLost: (node, how, hint) => this.#incidents.infrastructure(node, how, hint),
      });
      await startInOrder(this.#options.server, this.nodes, async (node) => {
        const problem = await this.#connect(node);
        if (problem !== null)
          throw new HarnessError(`${node} is not accepting client requests: ${problem}`, {
            hint: "Start the node before you run Faultline, and check its port in the definition.",
          });
      });
    } catch (thrown) {
      await this.stop();
      throw thrown;
    }
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#sessions.closeAll();
    for (const node of this.nodes) this.#disconnect(node);
    await this.#options.existing.release();
  }

  openSession(): Session {
    return this.#sessions.open();
  }

  inspect(node: NodeId): Promise<NodeView | null> {
    return askView(this.#control, node);
  }

  incidents(): readonly Incident[] {
    return this.#incidents.list();
  }

  onIncident(listener: (incident: Incident) => void): void {
    this.#incidents.listen(listener);
  }

  nodeNotes(): readonly [] {
    return [];
  }

  messageCounts(): null {
    return null;
  }

  /** Nodes restart in parallel, but each waits for the restarts of the nodes that it depends on. */
  async #restart(node: NodeId): Promise<Verification> {
    const { existing } = this.#options;
    // Let the caller request the other restarts first.
    await null;
    await Promise.allSettled(
      existing.dependenciesOf(node).map((other) => this.#restarts.get(other)),
    );
    const started = await existing.processes.restart(node);
    const notYet = await this.#connect(node);
    // As on the other drivers, a node that runs counts as restarted even if it is still catching up.
    return notYet === null
      ? started
      : { ...started, evidence: { start: started.evidence, notYet } };
  }

  /** Waits until the node accepts client requests. @returns null on success, otherwise the reason. */
  async #connect(node: NodeId): Promise<string | null> {
    const { clock, existing, server } = this.#options;
    const adapter = new ServerAdapter(clock, server, await existing.endpointOf(node));
    if (this.#isStopped) return "the run has ended";
    this.#adapters.get(node)?.close();
    this.#adapters.set(node, adapter);
    const init = { src: this.#control.id, dest: node, body: { type: "init" } };
    const { body } = await adapter.answer(init);
    return body.type === "init_ok" ? null : String(body.text);
  }

  #disconnect(node: NodeId): void {
    this.#adapters.get(node)?.close();
    this.#adapters.delete(node);
    this.#sessions.nodeGone(node);
  }

  #send(node: NodeId, message: Message): boolean {
    const adapter = this.#adapters.get(node);
    if (!adapter) return false;
    void adapter.answer(message).then((reply) => {
      // Drop replies from an adapter that has been closed.
      if (this.#adapters.get(node) === adapter) this.#sessions.deliver(reply);
    });
    return true;
  }
}
