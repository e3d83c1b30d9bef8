import type { Clog, Grudge, LinkConditions, Loss, Verification } from "../../cluster/cluster.ts";
import { type Cloggable, Clogs } from "../../cluster/common/clogs.ts";
import { type LinkBaseline, messageOutcomeOf } from "../../cluster/common/message-outcome.ts";
import { assert } from "../../core/assert.ts";
import type { NodeId } from "../../core/ids.ts";
import { deriveSeed, drawBelow, type Seed } from "../../core/random.ts";
import { copyJson } from "../../node/copy-json.ts";
import type { Message } from "../../node/message.ts";
import { type EventLabel, eventLabel, type World } from "../engine/world.ts";

/** A message in flight between nodes. */
export interface Envelope {
  readonly from: NodeId;
  readonly to: NodeId;
  /** The incarnation of the sender. */
  readonly incarnation: number;
  readonly message: Message;
}

export interface NetworkEvents {
  /** Delivers the envelope to its node. Returns false if the node is down. */
  deliver(envelope: Envelope): boolean;
  onSent?(envelope: Envelope): void;
  /** The network duplicated the envelope. `copy` is delivered or lost independently. */
  onCopied?(envelope: Envelope, copy: Envelope): void;
  onLost?(envelope: Envelope, why: Loss): void;
}

interface Link extends Cloggable<InFlight> {
  readonly name: string;
  readonly character: LinkBaseline;
  /** The streams of the sender's current `incarnation`, by message type. */
  readonly streams: Map<string, Stream>;
  incarnation: number;
  isBlocked: boolean;
  lastDueUs: number;
}

/** A envelope in flight on a specific link. */
interface InFlight extends Envelope {
  readonly link: Link;
  readonly label: EventLabel;
}

/** The messages of one type that one incarnation of a node sends over one link. */
interface Stream {
  /** Together with a message's index, determines its outcome. */
  readonly seed: Seed;
  readonly label: EventLabel;
  count: number;
}

const US_PER_MS = 1_000;
const CLOG_LABEL = eventLabel("clog", "network", "");
const FASTEST_US = 50;
const SLOWEST_US = 1_000;
const TAIL_PPM = 1_000;
const TAIL_US = 20_000;

/** The network between nodes: a directed link for each pair, each with its own fixed baseline delay. */
export class SimNetwork {
  readonly #world: World;
  readonly #seed: Seed;
  readonly #events: NetworkEvents;
  readonly #links = new Map<NodeId, Map<NodeId, Link>>();
  readonly #general: LinkConditions;
  readonly #always: readonly LinkConditions[];
  /** By sender: the network-wide conditions, followed by the sender's own. */
  readonly #special = new Map<NodeId, readonly LinkConditions[]>();
  readonly #clogs: Clogs<InFlight, Link>;
  readonly counts = { sent: 0, delivered: 0, blocked: 0, lost: 0, refused: 0 };

  constructor(
    world: World,
    seed: Seed,
    nodes: readonly NodeId[],
    conditions: LinkConditions,
    events: NetworkEvents,
  ) {
    this.#world = world;
    this.#seed = seed;
    this.#events = events;
    this.#general = conditions;
    this.#always = [conditions];
    this.#clogs = new Clogs({
      linkOf: (from, to) => this.#link(from, to),
      later: (delayMs, action) => world.after(Math.round(delayMs * US_PER_MS), CLOG_LABEL, action),
      // Post each as its own event at the current time, so that it arrives before anything sent later.
      release: (_, waited) => {
        for (const flight of waited) world.post(world.nowUs, flight.label, this.#arrive, flight);
      },
    });
    for (const from of nodes)
      this.#links.set(from, new Map(nodes.map((to) => [to, createLink(seed, from, to)])));
  }

  /** Sends a message from the given incarnation of its sender. */
  send(message: Message, incarnation: number): void {
    const { src: from, dest: to } = message;
    const link = this.#link(from, to);
    const stream = this.#streamOf(link, incarnation, message.body.type);
    const { label } = stream;
    const flight: InFlight = { from, to, incarnation, message, link, label };
    this.counts.sent++;
    this.#events.onSent?.(flight);
    const outcome = messageOutcomeOf(
      stream.seed,
      stream.count++,
      link.character,
      this.#conditionsOf(from),
    );
    if (outcome.delayUs === null) {
      this.counts.lost++;
      this.#events.onLost?.(flight, "loss");
      return;
    }
    let dueUs = this.#world.nowUs + outcome.delayUs;
    if (!outcome.overtaken) {
      dueUs = Math.max(dueUs, link.lastDueUs);
      link.lastDueUs = dueUs;
    }
    this.#world.post(dueUs, label, this.#arrive, flight);
    if (outcome.secondUs === null) return;
    const copy = { ...flight, message: copyJson({ ...message }) };
    this.#events.onCopied?.(flight, copy);
    this.#world.post(this.#world.nowUs + outcome.secondUs, label, this.#arrive, copy);
  }

  /** Replaces the current partition with `grudge`. */
  partition(grudge: Grudge): void {
    for (const links of this.#links.values())
      for (const link of links.values()) link.isBlocked = false;
    for (const [to, unheard] of grudge)
      for (const from of unheard) this.#link(from, to).isBlocked = true;
  }

  /** Replaces the set of clogged links with `clogs`. */
  clog(clogs: readonly Clog[]): Verification {
    return this.#clogs.replace(clogs);
  }

  isBlocked(from: NodeId, to: NodeId): boolean {
    return this.#link(from, to).isBlocked;
  }

  /**
   * Sets additional conditions for the messages that the node sends. Null removes them. In-flight messages keep their
   * delay and later ones cannot overtake them, so removing a long constant delay releases a burst.
   */
  shape(node: NodeId, conditions: LinkConditions | null): void {
    if (conditions) this.#special.set(node, [this.#general, conditions]);
    else this.#special.delete(node);
  }

  #conditionsOf(from: NodeId): readonly LinkConditions[] {
    return (this.#special.size > 0 ? this.#special.get(from) : undefined) ?? this.#always;
  }

  #streamOf(link: Link, incarnation: number, type: string): Stream {
    if (link.incarnation !== incarnation) {
      link.incarnation = incarnation;
      link.streams.clear();
    }
    let stream = link.streams.get(type);
    if (!stream) {
      const label = eventLabel("deliver", link.to, `${type} from ${link.from}`);
      const seed = deriveSeed(this.#seed, link.name, incarnation, type);
      stream = { seed, label, count: 0 };
      link.streams.set(type, stream);
    }
    return stream;
  }

  /** Partitions and clogs are checked on arrival, so they also affect messages that were already in flight. */
  readonly #arrive = (flight: InFlight): void => {
    const { link } = flight;
    if (link.isBlocked) {
      this.counts.blocked++;
      this.#events.onLost?.(flight, "cut");
    } else if (link.waiting !== null) {
      if (this.#clogs.hold(link, flight)) return;
      this.counts.lost++;
      this.#events.onLost?.(flight, "clogged");
    } else if (this.#events.deliver(flight)) this.counts.delivered++;
    else {
      this.counts.refused++;
      this.#events.onLost?.(flight, "receiver-down");
    }
  };

  #link(from: NodeId, to: NodeId): Link {
    const link = this.#links.get(from)?.get(to);
    assert(link !== undefined, () => `there is no link from '${from}' to '${to}'`);
    return link;
  }
}

function createLink(seed: Seed, from: NodeId, to: NodeId): Link {
  const name = `${from}>${to}`;
  const baseUs =
    FASTEST_US + drawBelow(deriveSeed(seed, "character", name), 0, SLOWEST_US - FASTEST_US);
  const character = { baseUs, tailPpm: TAIL_PPM, tailUs: TAIL_US };
  return {
    name,
    from,
    to,
    character,
    streams: new Map(),
    incarnation: 0,
    isBlocked: false,
    waiting: null,
    lastDueUs: 0,
  };
}
