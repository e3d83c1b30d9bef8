import type { Session } from "../../client/client.ts";
import { assert } from "../../core/assert.ts";
import type { Incident } from "../../core/history/notes.ts";
import type { NodeId } from "../../core/ids.ts";
import type { Clock } from "../../core/time/clock.ts";
import type { NodeNote } from "../../core/verdicts/blocking.ts";
import type { Message } from "../../node/message.ts";
import type { NodeView } from "../../node/program.ts";
import type { Cluster, MessageCounts } from "../cluster.ts";
import type { FaultControls } from "../fault-table.ts";
import { ByzantineNodes } from "./byzantine-nodes.ts";
import { IncidentLog } from "./incident-log.ts";
import { askView } from "./node-requests.ts";
import { Sessions, type SessionsOptions } from "./sessions.ts";

/** What the clusters of all drivers share: their members, sessions and incidents. */
export abstract class BaseCluster<Member> implements Cluster {
  abstract readonly driver: Cluster["driver"];
  readonly nodes: readonly NodeId[];
  protected abstract readonly controls: FaultControls;
  /** The session for the cluster's own requests, such as `init`, `inspect` and fault verification. */
  protected abstract readonly control: Session;
  protected readonly members = new Map<NodeId, Member>();
  protected readonly sessions: Sessions;
  protected readonly incidentLog = new IncidentLog();
  protected readonly byzantine: ByzantineNodes;

  constructor(nodes: readonly NodeId[], clock: Clock, options?: SessionsOptions) {
    this.nodes = nodes;
    this.sessions = new Sessions(clock, (node, message) => this.submit(node, message), options);
    this.byzantine = new ByzantineNodes(this, clock);
  }

  abstract start(): Promise<void>;
  abstract stop(): Promise<void>;
  /** Sends a client's message to a node. Returns false if it definitely will not arrive. */
  protected abstract submit(node: NodeId, message: Message): boolean;

  get network(): Cluster["network"] {
    return this.controls.network;
  }

  get processes(): Cluster["processes"] {
    return this.controls.processes;
  }

  get nodeFaults(): Cluster["nodeFaults"] {
    return this.controls.nodeFaults;
  }

  openSession(): Session {
    return this.sessions.open();
  }

  inspect(node: NodeId): Promise<NodeView | null> {
    return askView(this.control, node);
  }

  incidents(): readonly Incident[] {
    return this.incidentLog.list();
  }

  onIncident(listener: (incident: Incident) => void): void {
    this.incidentLog.listen(listener);
  }

  nodeNotes(): readonly NodeNote[] {
    return [];
  }

  messageCounts(): MessageCounts | null {
    return null;
  }

  protected member(id: NodeId): Member {
    const member = this.members.get(id);
    assert(
      member !== undefined,
      () => `'${id}' is not a node of this cluster, or was never started`,
    );
    return member;
  }
}
