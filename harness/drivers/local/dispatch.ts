import type { MessageCounts } from "../../cluster/cluster.ts";
import type { IncidentLog } from "../../cluster/common/incident-log.ts";
import type { Sessions } from "../../cluster/common/sessions.ts";
import type { NodeId } from "../../core/ids.ts";
import type { Message } from "../../node/message.ts";
import type { LocalClusterOptions } from "./options.ts";
import type { OutputDiagnosis } from "./output-diagnosis.ts";
import type { Inlet, Router } from "./router.ts";

export interface LocalMessageCounts extends MessageCounts {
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
  readonly router: Router;
  readonly sessions: Sessions;
  readonly hearing: OutputDiagnosis | null;
  readonly incidents: IncidentLog;
  readonly observer: LocalClusterOptions["observer"];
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

  counts(): LocalMessageCounts {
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
