import type { Grudge, LinkConditions } from "../../cluster/cluster.ts";
import { type LinkBaseline, messageOutcomeOf } from "../../cluster/common/message-outcome.ts";
import { deriveSeed, drawBelow, random, type Seed } from "../../core/random.ts";
import { CLIENT } from "../engine/incarnation.ts";
import { type EventLabel, eventLabel } from "../engine/world.ts";

const FASTEST_US = 50;
const SLOWEST_US = 1_000;
/**
 * How often a packet is late, and by how much at most. The seed picks one for each run. Races need some messages to be
 * much slower than a whole request, which a calm network almost never provides.
 */
const TAILS = [
  { tailPpm: 1_000, tailUs: 20_000 },
  { tailPpm: 50_000, tailUs: 10_000 },
  { tailPpm: 100_000, tailUs: 50_000 },
  { tailPpm: 300_000, tailUs: 20_000 },
] as const;
/** Linux's minimum retransmission timeout. It doubles with each further loss. */
export const RETRANSMIT_US = 200_000;
const MAX_RETRANSMISSIONS = 6;

/** One direction between two hosts, which all their connections share. */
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
  /** The nodes that are mocks, with the outside host names that lead to each. Default: none. */
  readonly mocks?: ReadonlyMap<string, readonly string[]>;
}

/** The links between hosts: their delays and their faults. TCP hides loss, so every fault here only delays data. */
export class Links {
  /** How many packets partitions have dropped, including retransmissions. */
  heldPackets = 0;
  /** Called after each change of the partition. */
  onPartition = (): void => {};
  readonly #options: LinksOptions;
  readonly #tail: (typeof TAILS)[number];
  readonly #links = new Map<string, Link>();
  readonly #shaped = new Map<string, LinkConditions>();

  constructor(options: LinksOptions) {
    this.#options = options;
    this.#tail = random(options.seed, "tail").pick(TAILS);
  }

  between(from: string, to: string): Link {
    const name = `${from}>${to}`;
    const known = this.#links.get(name);
    if (known) return known;
    const seed = deriveSeed(this.#options.seed, "link", name);
    const baseUs = FASTEST_US + drawBelow(deriveSeed(seed, "base"), 0, SLOWEST_US - FASTEST_US);
    const baseline =
      from === to ? { baseUs: FASTEST_US, tailPpm: 0, tailUs: 0 } : { baseUs, ...this.#tail };
    const label = eventLabel("deliver", to, `tcp from ${from}`);
    const isSpared = (host: string): boolean =>
      host === CLIENT || this.#options.mocks?.has(host) === true;
    const isBetweenNodes = from !== to && !isSpared(from) && !isSpared(to);
    const link = { from, to, seed, baseline, label, isBetweenNodes, count: 0, isBlocked: false };
    this.#links.set(name, link);
    return link;
  }

  /** The delay of the link's next packet, including its retransmissions. */
  delayUs(link: Link): number {
    const shaped = this.#shaped.get(link.from);
    const conditions = link.isBetweenNodes
      ? [this.#options.conditions, ...(shaped ? [shaped] : [])]
      : [];
    for (let losses = 0; ; losses++) {
      const { delayUs } = messageOutcomeOf(link.seed, link.count++, link.baseline, conditions);
      if (delayUs !== null || losses === MAX_RETRANSMISSIONS)
        return (delayUs ?? 0) + RETRANSMIT_US * (2 ** losses - 1);
    }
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
