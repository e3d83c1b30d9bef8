import { type LinkConditions, type Loss, PERFECT_LINKS } from "../../cluster/cluster.ts";
import type { Carrier, Inlet } from "../../cluster/maelstrom/dispatch.ts";
import type { MessageObserver } from "../../cluster/message-observer.ts";
import type { NodeId } from "../../core/ids.ts";
import { deriveSeed, type Seed } from "../../core/random.ts";
import type { World } from "../engine/world.ts";
import { ClientRoute } from "../programs/client-route.ts";
import { type Envelope, SimNetwork } from "../programs/sim-network.ts";

export interface LineNetworkOptions {
  readonly world: World;
  readonly seed: Seed;
  /** The inputs of the nodes and the services. */
  readonly inlets: ReadonlyMap<string, Inlet>;
  readonly conditions: LinkConditions;
  readonly observer: MessageObserver | undefined;
}

/** A message travels as its line, because parsing it would round 64-bit integers. */
type Cargo = {
  readonly type: "line";
  readonly line: string;
  readonly isResponse: boolean;
  /** The id that the observer assigned to the message. */
  readonly sent: number;
};

/** Carries the lines of Maelstrom programs over simulated links. */
export class LineNetwork implements Carrier {
  /** The links between different nodes. Faults affect no others. */
  readonly links: SimNetwork;
  readonly counts = {
    sent: 0,
    delivered: 0,
    droppedByPartition: 0,
    lost: 0,
    refused: 0,
    betweenServers: 0,
  };
  readonly #options: LineNetworkOptions;
  readonly #serviceLinks: SimNetwork;
  readonly #loopback: SimNetwork;
  readonly #routes = new Map<string, ClientRoute>();

  constructor(options: LineNetworkOptions) {
    const { conditions, inlets, seed, world } = options;
    this.#options = options;
    const create = (purpose: string, general: LinkConditions): SimNetwork =>
      new SimNetwork(world, deriveSeed(seed, purpose), [...inlets.keys()], general, {
        deliver: (envelope) => this.#deliver(envelope),
        onLost: (envelope, why) => this.#onLost(envelope, why),
      });
    this.links = create("network", conditions);
    this.#serviceLinks = create("service links", { ...PERFECT_LINKS, latency: conditions.latency });
    this.#loopback = create("loopback", PERFECT_LINKS);
  }

  carry(from: string, to: string, line: string, isResponse: boolean): void {
    const isService = [from, to].some((end) => this.#options.inlets.get(end)?.isService);
    const between = isService ? this.#serviceLinks : this.links;
    const { incarnation, message } = this.#envelopeOf(from, to, line, isResponse);
    this.counts.betweenServers++;
    (from === to ? this.#loopback : between).send(message, incarnation);
  }

  /** Sends a client's line to a node. */
  handOver(from: string, to: NodeId, line: string): void {
    const { seed, world } = this.#options;
    const key = `${from}>${to}`;
    const route = this.#routes.get(key) ?? new ClientRoute(seed, from, to);
    this.#routes.set(key, route);
    const envelope = this.#envelopeOf(from, to, line, false);
    world.after(route.nextDelayUs(), route.labelOf("deliver", "line"), () => {
      if (!this.#deliver(envelope)) this.#onLost(envelope, "receiver-down");
    });
  }

  #envelopeOf(from: string, to: string, line: string, isResponse: boolean): Envelope {
    this.counts.sent++;
    const sent = this.#options.observer?.onSent(from, to, line) ?? 0;
    const body: Cargo = { type: "line", line, isResponse, sent };
    return { from, to, incarnation: 0, message: { src: from, dest: to, body } };
  }

  #deliver({ from, message, to }: Envelope): boolean {
    const { inlets, observer } = this.#options;
    const { isResponse, line, sent } = message.body as Cargo;
    const inlet = inlets.get(to);
    // A service responds inside `accept`, so report the request first to keep the events in order.
    if (inlet?.isService) observer?.onReceived(sent, from, to, line);
    if (!inlet?.accept(line, isResponse)) return false;
    this.counts.delivered++;
    if (!inlet.isService) observer?.onReceived(sent, from, to, line);
    return true;
  }

  #onLost({ from, message, to }: Envelope, why: Loss): void {
    const { line, sent } = message.body as Cargo;
    if (why === "cut") this.counts.droppedByPartition++;
    else if (why === "receiver-down") this.counts.refused++;
    else this.counts.lost++;
    this.#options.observer?.onLost(sent, from, to, line, why);
  }
}
