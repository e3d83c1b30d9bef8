import { deriveSeed, drawBelow, type Seed } from "../../core/random.ts";
import { type EventLabel, eventLabel } from "../engine/world.ts";

const FASTEST_US = 10;
const SLOWEST_US = 500;

/** One direction of the connection between a client and a node. Messages are never lost but can be reordered. */
export class ClientRoute {
  readonly #seed: Seed;
  readonly #from: string;
  readonly #to: string;
  readonly #labels = new Map<string, EventLabel>();
  #count = 0;

  /** @param seed shared by all routes. Each derives its own from its endpoints, so clients do not affect each other. */
  constructor(seed: Seed, from: string, to: string) {
    this.#seed = deriveSeed(seed, "client-way", `${from}>${to}`);
    this.#from = from;
    this.#to = to;
  }

  /** The delay of the next message. */
  nextDelayUs(): number {
    return FASTEST_US + drawBelow(this.#seed, this.#count++, SLOWEST_US - FASTEST_US);
  }

  /** The cached event label for messages of `type` that arrive as `kind`. */
  labelOf(kind: EventLabel["kind"], type: string): EventLabel {
    let label = this.#labels.get(type);
    if (!label) {
      label = eventLabel(kind, this.#to, kind === "deliver" ? `${type} from ${this.#from}` : type);
      this.#labels.set(type, label);
    }
    return label;
  }
}
