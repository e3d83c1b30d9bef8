import type { Grudge, LinkConditions } from "../../cluster/cluster.ts";
import {
  type LinkBaseline,
  type MessageOutcome,
  messageOutcomeOf,
} from "../../cluster/common/message-outcome.ts";
import { DEFAULT_POLICY, type StepperPolicy } from "../../core/plans/stepper-policy.ts";
import { deriveSeed, drawBelow, random, type Seed } from "../../core/random.ts";
import { CLIENT } from "../engine/incarnation.ts";
import { type EventLabel, eventLabel } from "../engine/world.ts";

/** Linux's minimum retransmission timeout. It doubles with each further loss. */
export const RETRANSMIT_US = 200_000;
const MAX_RETRANSMISSIONS = 6;

/** One direction between two hosts, which all their connections and datagrams share. */
export interface Link {
  readonly from: string;
  readonly to: string;
  readonly seed: Seed;
  readonly baseline: LinkBaseline;
  readonly label: EventLabel;
  /** False for loopback connections, clients and mocks, which network faults spare. */
  readonly isBetweenNodes: boolean;
  count: number;
  isBlocked: boolean;
}

export interface LinksOptions {
  readonly seed: Seed;
  readonly conditions: LinkConditions;
  readonly policy?: StepperPolicy["network"];
  /** The nodes that are mocks, with the outside host names that lead to each. Default: none. */
  readonly mocks?: ReadonlyMap<string, readonly string[]>;
}

/** The links between hosts: their delays and their faults. */
export class Links {
  /** How many packets partitions have dropped, including retransmissions. */
  heldPackets = 0;
  /** Called after each change of the partition. */
  onPartition = (): void => {};
  readonly policy: StepperPolicy["network"];
  readonly #options: LinksOptions;
  readonly #tail: Omit<LinkBaseline, "baseUs">;
  readonly #links = new Map<string, Link>();
  readonly #shaped = new Map<string, LinkConditions>();

  constructor(options: LinksOptions) {
    this.#options = options;
    this.policy = options.policy ?? DEFAULT_POLICY.network;
    this.#tail = random(options.seed, "tail").pick(this.policy.tails);
  }

  between(from: string, to: string): Link {
    const name = `${from}>${to}`;
    const known = this.#links.get(name);
    if (known) return known;
    const seed = deriveSeed(this.#options.seed, "link", name);
    const { fastestUs, spreadUs } = this.policy;
    const baseUs = fastestUs + drawBelow(deriveSeed(seed, "base"), 0, spreadUs);
    const baseline =
      from === to ? { baseUs: fastestUs, tailPpm: 0, tailUs: 0 } : { baseUs, ...this.#tail };
    const label = eventLabel("deliver", to, `tcp from ${from}`);
    const isSpared = (host: string): boolean =>
      host === CLIENT || this.#options.mocks?.has(host) === true;
    const isBetweenNodes = from !== to && !isSpared(from) && !isSpared(to);
    const link = { from, to, seed, baseline, label, isBetweenNodes, count: 0, isBlocked: false };
    this.#links.set(name, link);
    return link;
  }

  /** What happens to the link's next packet, unless a partition drops it. */
  nextOutcome(link: Link): MessageOutcome {
    const shaped = this.#shaped.get(link.from);
    const conditions = link.isBetweenNodes
      ? [this.#options.conditions, ...(shaped ? [shaped] : [])]
      : [];
    return messageOutcomeOf(link.seed, link.count++, link.baseline, conditions);
  }

  /** The delay of the link's next TCP packet, including its retransmissions. TCP hides everything but delays. */
  delayUs(link: Link): number {
    for (let losses = 0; ; losses++) {
      const { delayUs } = this.nextOutcome(link);
      if (delayUs !== null || losses === MAX_RETRANSMISSIONS)
        return (delayUs ?? 0) + RETRANSMIT_US * (2 ** losses - 1);
    }
  }

  /** When the data that is sent now arrives. */
  arrivalUs(link: Link, nowUs: number): number {
    const batchUs = link.from === CLIENT && link.to !== CLIENT ? this.policy.requestBatchUs : 1;
    return Math.ceil((nowUs + this.delayUs(link)) / batchUs) * batchUs;
  }

  /** Replaces the current partition. */
  partition(grudge: Grudge): void {
    for (const link of this.#links.values()) link.isBlocked = false;
    for (const [to, unheard] of grudge)
      for (const from of unheard) this.between(from, to).isBlocked = from !== to;
    this.onPartition();
  }

  isBlocked(from: string, to: string): boolean {
    return this.between(from, to).isBlocked;
  }

  /** Sets additional conditions for what the node sends to other nodes. Null removes them. */
  shape(node: string, conditions: LinkConditions | null): void {
    if (conditions) this.#shaped.set(node, conditions);
    else this.#shaped.delete(node);
  }
}
