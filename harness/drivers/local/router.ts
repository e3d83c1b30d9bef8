import {
  type Clog,
  type Grudge,
  type LinkConditions,
  PERFECT_LINKS,
  type Verification,
} from "../../cluster/cluster.ts";
import { type Cloggable, Clogs } from "../../cluster/common/clogs.ts";
import { isPerfect, messageOutcomeOf } from "../../cluster/common/message-outcome.ts";
import type { Carrier, Inlet } from "../../cluster/maelstrom/dispatch.ts";
import type { MessageObserver } from "../../cluster/message-observer.ts";
import { assert } from "../../core/assert.ts";
import { type NodeId, NS_PER_MS } from "../../core/ids.ts";
import type { Seed } from "../../core/random.ts";
import { deriveSeed } from "../../core/random.ts";
import type { Clock } from "../../core/time/clock.ts";
import { Flights } from "./flights.ts";

/** Called once with the outcome of a probe. */
export type ProbeEnd = (arrived: boolean) => void;

interface RoutedMessage {
  readonly kind: "message";
  readonly line: string;
  readonly isResponse: boolean;
  /** The id that the observer assigned to the message. */
  readonly sent: number;
}

/** A message, or a probe, which takes the same path but is not written to the node. */
type Payload = RoutedMessage | { readonly kind: "probe"; readonly end: ProbeEnd };

/** A clogged link buffers messages. Probes pass through, because they test only for partitions. */
interface Link extends Cloggable<RoutedMessage> {
  readonly loop: boolean;
  readonly isService: boolean;
  /** Together with a message's index, determines its outcome. */
  readonly seed: Seed;
  count: number;
  isBlocked: boolean;
  /** The due time of the last in-order message. */
  lastDueNs: number;
  /** The number of in-order messages in flight. */
  inOrderCount: number;
}

interface Flight {
  readonly link: Link;
  readonly cargo: Payload;
  readonly inOrder: boolean;
}

/** No baseline delay is added, because real pipes already have their own. */
const AT_ONCE = { baseUs: 0, tailPpm: 0, tailUs: 0 };

/**
 * The network between nodes: one directed link for each ordered pair, FIFO unless a message is reordered. As in
 * Maelstrom, partitions are checked on arrival, so they also drop messages that were already in flight.
 */
export class Router implements Carrier {
  readonly #clock: Clock;
  readonly #inlets: ReadonlyMap<NodeId, Inlet>;
  readonly #links: ReadonlyMap<NodeId, ReadonlyMap<NodeId, Link>>;
  readonly #flights: Flights<Flight>;
  #conditions: LinkConditions = PERFECT_LINKS;
  #serviceConditions: LinkConditions = PERFECT_LINKS;
  #perfect = true;
  #closed = false;
  /** Per-sender conditions, applied in addition to the network-wide conditions. */
  readonly #nodeFaults = new Map<NodeId, LinkConditions>();
  readonly #clogs: Clogs<RoutedMessage, Link>;
  readonly #observer: MessageObserver | null;
  readonly counts = {
    sent: 0,
    delivered: 0,
    droppedByPartition: 0,
    lost: 0,
    refused: 0,
    betweenServers: 0,
  };

  constructor(
    clock: Clock,
    seed: Seed,
    inlets: ReadonlyMap<NodeId, Inlet>,
    observer: MessageObserver | null = null,
  ) {
    this.#clock = clock;
    this.#observer = observer;
    this.#inlets = inlets;
    const nodes = [...inlets.keys()];
    this.#flights = new Flights(clock, ({ link, cargo, inOrder }) => {
      if (inOrder) link.inOrderCount--;
      this.#arrive(link, cargo);
    });
    this.#clogs = new Clogs({
      linkOf: (from, to) => this.#link(from, to),
      later: (delayMs, action) => clock.schedule(clock.now() + delayMs * NS_PER_MS, action),
      release: (link, waited) => {
        for (const message of waited) this.#arrive(link, message);
      },
    });
    this.#links = new Map(
      nodes.map((from) => [
        from,
        new Map(
          nodes.map((to) => {
            const isService = [from, to].some((end) => inlets.get(end)?.isService);
            return [to, createLink(seed, { from, to, isService })];
          }),
        ),
      ]),
    );
  }

  /** Sets the conditions of every link, for messages sent from now on. */
  shape(conditions: LinkConditions): void {
    this.#conditions = conditions;
    this.#serviceConditions = { ...PERFECT_LINKS, latency: conditions.latency };
    this.#perfect = isPerfect(conditions);
  }

  /** Sets additional conditions for the messages that `from` sends to others from now on. Null removes them. */
  applyNodeFault(from: NodeId, conditions: LinkConditions | null): void {
    if (conditions) this.#nodeFaults.set(from, conditions);
    else this.#nodeFaults.delete(from);
  }

  nodeFaultOf(from: NodeId): LinkConditions | null {
    return this.#nodeFaults.get(from) ?? null;
  }

  /** Replaces the current partition with `grudge`. A node's messages to itself are never blocked. */
  partition(grudge: Grudge): void {
    for (const node of [...grudge.keys(), ...[...grudge.values()].flatMap((set) => [...set])])
      assert(
        this.#links.has(node),
        `a partition names '${node}', which is not a node of this cluster`,
      );
    for (const [from, links] of this.#links)
      for (const [to, link] of links)
        link.isBlocked = !link.loop && (grudge.get(to)?.has(from) ?? false);
  }

  /** Replaces the set of clogged links with `clogs`. */
  clog(clogs: readonly Clog[]): Verification {
    return this.#clogs.replace(clogs);
  }

  isBlocked(from: NodeId, to: NodeId): boolean {
    return this.#link(from, to).isBlocked;
  }

  /** Routes a line from one node to another. */
  carry(from: NodeId, to: NodeId, line: string, isResponse = false): void {
    this.counts.sent++;
    this.counts.betweenServers++;
    const sent = this.#observer?.onSent(from, to, line) ?? 0;
    this.#dispatch(this.#link(from, to), { kind: "message", line, isResponse, sent });
  }

  /** Sends a probe along the same path as a message. */
  probe(from: NodeId, to: NodeId, end: ProbeEnd): void {
    this.#dispatch(this.#link(from, to), { kind: "probe", end });
  }

  /** Delivers a client's line directly to a node, without going through a link. */
  handOver(from: string, to: NodeId, line: string): boolean {
    this.counts.sent++;
    const sent = this.#observer?.onSent(from, to, line) ?? 0;
    return this.#deliver(from, to, { kind: "message", line, isResponse: false, sent });
  }

  /** Drops all in-flight messages, and all messages sent from now on. */
  close(): void {
    this.#closed = true;
    this.#clogs.close();
    for (const { link, cargo } of this.#flights.close()) this.#lose(link, cargo);
  }

  #link(from: NodeId, to: NodeId): Link {
    const link = this.#links.get(from)?.get(to);
    assert(link !== undefined, () => `no link from '${from}' to '${to}'`);
    return link;
  }

  #dispatch(link: Link, cargo: Payload): void {
    if (this.#closed) {
      this.#lose(link, cargo);
      return;
    }
    const nodeFault = link.isService ? undefined : this.#nodeFaults.get(link.from);
    if (link.loop || (this.#perfect && !nodeFault && link.inOrderCount === 0)) {
      this.#arrive(link, cargo);
      return;
    }
    const general = link.isService ? this.#serviceConditions : this.#conditions;
    const conditions = nodeFault ? [general, nodeFault] : [general];
    const { delayUs, overtaken, secondUs } = messageOutcomeOf(
      link.seed,
      link.count++,
      AT_ONCE,
      conditions,
    );
    if (delayUs === null) this.#lose(link, cargo);
    else if (delayUs === 0 && link.inOrderCount === 0) this.#arrive(link, cargo);
    else this.#launch(link, cargo, delayUs, !overtaken);
    if (secondUs !== null && cargo.kind === "message") this.#launch(link, cargo, secondUs, false);
  }

  #lose(link: Link, cargo: Payload): void {
    if (cargo.kind === "probe") {
      cargo.end(false);
      return;
    }
    this.counts.lost++;
    this.#observer?.onLost(cargo.sent, link.from, link.to, cargo.line, "loss");
  }

  #launch(link: Link, cargo: Payload, delayUs: number, inOrder: boolean): void {
    const earliestNs = this.#clock.now() + delayUs * 1000;
    const dueNs = inOrder ? Math.max(earliestNs, link.lastDueNs) : earliestNs;
    if (inOrder) {
      link.lastDueNs = dueNs;
      link.inOrderCount++;
    }
    this.#flights.launch({ link, cargo, inOrder }, dueNs);
  }

  #arrive(link: Link, cargo: Payload): void {
    if (cargo.kind === "probe") {
      cargo.end(!link.isBlocked);
      return;
    }
    const { from, to } = link;
    if (link.isBlocked) {
      this.counts.droppedByPartition++;
      this.#observer?.onLost(cargo.sent, from, to, cargo.line, "cut");
    } else if (link.waiting === null) this.#deliver(from, to, cargo);
    else if (!this.#clogs.hold(link, cargo)) {
      this.counts.lost++;
      this.#observer?.onLost(cargo.sent, from, to, cargo.line, "clogged");
    }
  }

  #deliver(from: string, to: NodeId, { isResponse, line, sent }: RoutedMessage): boolean {
    const inlet = this.#inlets.get(to);
    // A service responds inside `accept`, so report the request first to keep the events in order.
    if (inlet?.isService) this.#observer?.onReceived(sent, from, to, line);
    const accepted = inlet?.accept(line, isResponse) ?? false;
    if (accepted) {
      this.counts.delivered++;
      if (!inlet?.isService) this.#observer?.onReceived(sent, from, to, line);
    } else {
      this.counts.refused++;
      this.#observer?.onLost(sent, from, to, line, "receiver-down");
    }
    return accepted;
  }
}

function createLink(seed: Seed, ends: Pick<Link, "from" | "to" | "isService">): Link {
  const { from, to } = ends;
  const state = { count: 0, isBlocked: false, waiting: null, lastDueNs: 0, inOrderCount: 0 };
  return { ...ends, loop: from === to, seed: deriveSeed(seed, "link", `${from}>${to}`), ...state };
}
