import type { Env } from "../../../harness/node/program.ts";
import {
  HYBRID_START,
  type HybridTime,
  type HybridTimestamp,
  receive,
  tick,
} from "../../kit/building-blocks/hybrid-clock.ts";
import type { Stamp } from "./stamps.ts";

/**
 * Generates this node's write timestamps. The hybrid clock follows other clocks however far ahead they are. With a
 * drift limit, the node would acknowledge writes that lose to older ones.
 */
export class WriteClock {
  readonly #env: Env;
  readonly #boot: () => number;
  /** For the bug `clock-not-merged`: other nodes' timestamps are ignored. */
  readonly #ignoresPeers: boolean;
  #last: HybridTime = HYBRID_START;
  #count = 0;

  constructor(env: Env, boot: () => number, ignoresPeers: boolean) {
    this.#env = env;
    this.#boot = boot;
    this.#ignoresPeers = ignoresPeers;
  }

  /** A timestamp from the hybrid clock. */
  hybridStamp(): Stamp {
    const { wallMs, logical, node } = this.hybridTimestamp();
    return [wallMs, logical, node];
  }

  hybridTimestamp(): HybridTimestamp {
    this.#last = tick(this.#last, this.#env.clock.realtime());
    return { ...this.#last, node: this.#tag() };
  }

  /** A timestamp from the wall clock, which can be wrong. */
  wallStamp(): Stamp {
    return [this.#env.clock.realtime(), ++this.#count, this.#tag()];
  }

  /** An ABD timestamp: one more than the highest that a quorum reported. */
  stampAfter(newest: Stamp | null): Stamp {
    return [(newest?.[0] ?? 0) + 1, ++this.#count, this.#tag()];
  }

  /** Advances the hybrid clock past another node's timestamp. */
  observe([wallMs, logical]: Stamp): void {
    if (this.#ignoresPeers) return;
    const nowMs = this.#env.clock.realtime();
    const other = { wallMs, logical };
    this.#last = receive(this.#last, other, nowMs, Number.POSITIVE_INFINITY) ?? this.#last;
  }

  #tag(): string {
    return `${this.#env.self}.${this.#boot()}`;
  }
}
