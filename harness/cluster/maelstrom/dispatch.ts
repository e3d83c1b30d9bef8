import type { NodeId } from "../../core/ids.ts";
import type { Message } from "../../node/message.ts";
import type { MessageCounts } from "../cluster.ts";
import type { IncidentLog } from "../common/incident-log.ts";
import type { Sessions } from "../common/sessions.ts";
import type { MessageObserver } from "../message-observer.ts";
import type { OutputDiagnosis } from "./output-diagnosis.ts";

/** The input of a node or service. */
export interface Inlet {
  /**
   * Delivers a line. Returns false if the node is down or its queue is full.
   * @param isResponse whether the line is a response, which the node may need before it can become ready.
   */
  accept(line: string, isResponse: boolean): boolean;
  /** Whether this is a Maelstrom service. Its messages are subject to latency but to no other fault. */
  readonly isService?: boolean;
}

/** The network between the nodes and the services. */
export interface Carrier {
  carry(from: string, to: string, line: string, isResponse: boolean): void;
  readonly counts: Readonly<
    Record<
      "sent" | "delivered" | "droppedByPartition" | "lost" | "refused" | "betweenServers",
      number
    >
  >;
}

export interface RoutedMessageCounts extends MessageCounts {
  readonly droppedByCut: number;
  readonly droppedByLoss: number;
  /** The receiver was down or its input buffer was full. */
  readonly refused: number;
  /** Replies that arrived too late or matched no call. */
  readonly unmatchedReplies: number;
  readonly toUnknownDestination: number;
}

interface Receivers {
  /** The inputs of nodes and services. Messages to them go through the router. */
  readonly inlets: ReadonlyMap<string, Inlet>;
  readonly router: Carrier;
  readonly sessions: Sessions;
  readonly hearing: OutputDiagnosis | null;
  readonly incidents: IncidentLog;
  readonly observer: MessageObserver | undefined;
}

/** Routes each message that a node prints to the network or to a client, and counts the outcomes. */
export class Dispatch {
  readonly #receivers: Receivers;
  #toClientsCount = 0;
  #unknownDestinationCount = 0;

  constructor(receivers: Receivers) {
    this.#receivers = receivers;
  }

  route(from: NodeId, message: Message, line: string): void {
    const { hearing, incidents, inlets, router, sessions } = this.#receivers;
    const { body, dest } = message;
    const unmatched = sessions.unmatchedCount;
    if (inlets.has(dest)) router.carry(from, dest, line, body.in_reply_to !== undefined);
    else if (sessions.deliver(message, line)) {
      this.#toClientsCount++;
      hearing?.onResponse(from, body.type, sessions.unmatchedCount === unmatched);
      this.passBy(from, dest, line);
    } else {
      this.#unknownDestinationCount++;
      incidents.unknownDestination(from, dest);
    }
  }

  /** Reports a message between a client and a node to the observer. Such messages arrive immediately. */
  passBy(from: string, to: string, line: string): void {
    const { observer } = this.#receivers;
    observer?.onReceived(observer.onSent(from, to, line), from, to, line);
  }

  counts(): RoutedMessageCounts {
    const { router, sessions } = this.#receivers;
    const { betweenServers, sent, delivered, droppedByPartition, lost, refused } = router.counts;
    return {
      sent: sent + this.#toClientsCount + this.#unknownDestinationCount,
      delivered: delivered + this.#toClientsCount,
      dropped: droppedByPartition + lost + refused + this.#unknownDestinationCount,
      betweenServers,
      droppedByCut: droppedByPartition,
      droppedByLoss: lost,
      refused,
      unmatchedReplies: sessions.unmatchedCount,
      toUnknownDestination: this.#unknownDestinationCount,
    };
  }
}
