import { type LinkConditions, PERFECT_LINKS } from "../../cluster/cluster.ts";
import { isPerfect, meanMsOf } from "../../cluster/common/message-outcome.ts";
import { SerialQueue } from "../../cluster/common/serial-queue.ts";
import type { Json } from "../../core/values/json.ts";
import type { AgentClient } from "./agent/agent-client.ts";
import type { Applied, DesiredState } from "./agent/protocol.ts";

/** The network faults that can be active on one node at the same time. Each is set independently. */
interface Faults {
  /** The addresses whose traffic this node drops. */
  readonly unheard: readonly Unheard[];
  /** The addresses that drop this node's traffic. */
  readonly unheardAt: readonly Unheard[];
  readonly packet: LinkConditions | null;
  readonly bandwidthKbit: number | null;
  readonly reset: boolean;
}

export interface Unheard {
  readonly address: string;
  /** Whether the opposite direction is open. If so, the packets that it depends on are not dropped. */
  readonly hears: boolean;
}

export interface TrafficOptions {
  readonly agent: AgentClient;
  /** The addresses of all other nodes. */
  readonly peers: readonly string[];
  readonly peerPort: number;
  /** The known Kubernetes Services that lead to nodes. If present, even if empty, senders apply partitions too. */
  readonly services?: readonly { readonly address: string; readonly port: number }[] | undefined;
  /** The TCP ports that a partition blocks. If empty, it blocks all ports and protocols. */
  readonly blockedPorts: readonly number[];
  /** Baseline conditions of all links, for the whole run. */
  readonly linkConditions: LinkConditions;
}

/** Probes of a node that has no port go to the discard port (RFC 863). The kernel's refusal shows an open link. */
const CLOSED_PORT = 9;

/**
 * The combined network faults of one node. The agent receives the complete state whenever any fault changes. Changes
 * made while the agent is busy are applied together.
 */
export class Traffic {
  readonly options: TrafficOptions;
  #faults: Faults = { unheard: [], unheardAt: [], packet: null, bandwidthKbit: null, reset: false };
  readonly #queue = new SerialQueue();
  #droppedPackets = 0;

  constructor(options: TrafficOptions) {
    this.options = options;
  }

  get peerPort(): number {
    return this.options.peerPort || CLOSED_PORT;
  }

  /** Whether a partition blocks traffic to this node. */
  get isPartitioned(): boolean {
    return this.#faults.unheard.length > 0;
  }

  /** A new object after each change. */
  get faults(): Faults {
    return this.#faults;
  }

  get isReset(): boolean {
    return this.#faults.reset;
  }

  /** The effective conditions for packets that this node sends. */
  get conditions(): LinkConditions {
    return combined(this.options.linkConditions, this.#faults.packet ?? PERFECT_LINKS);
  }

  /** @throws HarnessError if the agent has exited or fails. */
  change(faults: Partial<Faults>): Promise<Applied> {
    this.#faults = { ...this.#faults, ...faults };
    return this.#queue.take(async () => {
      const applied = await this.options.agent.apply(this.#desiredState());
      this.#droppedPackets += Number(applied.evidence.droppedPackets ?? 0);
      return applied;
    });
  }

  /** The number of the system's own packets that partitions dropped, from the previous call to the last change. */
  takeDroppedPackets(): number {
    const count = this.#droppedPackets;
    this.#droppedPackets = 0;
    return count;
  }

  #desiredState(): DesiredState {
    const { peers, blockedPorts, services } = this.options;
    const ports = blockedPorts.length > 0 ? blockedPorts : [null];
    const { unheard, unheardAt, bandwidthKbit, reset } = this.#faults;
    const { conditions, peerPort } = this;
    const dropsOf = <End>({ hears }: Unheard, end: End) =>
      ports.map((port) => ({ ...end, port, what: hears ? "payload" : "everything" }) as const);
    return {
      drops: unheard.flatMap((link) => dropsOf(link, { from: link.address })),
      ...(services && {
        outgoingDrops: unheardAt.flatMap((link) => dropsOf(link, { to: link.address })),
        services: services.map(({ address }) => address),
      }),
      resets: reset ? peers : [],
      packet: isPerfect(conditions) ? null : conditions,
      bandwidthKbit,
      peers,
      peerPort,
    };
  }
}

/** Converts an agent's result to verification evidence. */
export function evidenceOf({ ok, evidence, tookMs }: Applied): Record<string, Json> {
  return { readBack: ok, tookMs, ...evidence };
}

/** Adds a fault to the baseline conditions: the longer latency wins, and the probabilities are independent. */
function combined(base: LinkConditions, fault: LinkConditions): LinkConditions {
  return {
    latency: meanMsOf(fault) >= meanMsOf(base) ? fault.latency : base.latency,
    lossPpm: either(base.lossPpm, fault.lossPpm),
    duplicatePpm: either(base.duplicatePpm, fault.duplicatePpm),
    reorderPpm: either(base.reorderPpm, fault.reorderPpm),
  };
}

function either(aPpm: number, bPpm: number): number {
  return Math.round(aPpm + bPpm - (aPpm * bPpm) / 1_000_000);
}
