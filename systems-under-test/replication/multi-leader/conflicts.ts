import { assertNever } from "../../../harness/core/assert.ts";
import { canonicalJson, type Json, type JsonObject } from "../../../harness/core/values/json.ts";
import type { Body } from "../../../harness/node/message.ts";
import type { Env } from "../../../harness/node/program.ts";
import {
  dotContextSchema,
  EMPTY_CONTEXT,
  nextDot,
  withDots,
} from "../../kit/building-blocks/dot-context.ts";
import {
  compareTimestamps,
  HYBRID_START,
  type HybridTimestamp,
  receive,
  tick,
} from "../../kit/building-blocks/hybrid-clock.ts";
import {
  mergeSiblings,
  NO_SIBLINGS,
  type Siblings,
  siblingValues,
} from "../../kit/building-blocks/siblings.ts";
import type { Change, Write } from "./messages.ts";
import type { MultiLeaderSetup } from "./settings.ts";

/**
 * The data of one node. Applying the same writes in any order gives the same data, which is why the nodes converge.
 * A run uses only one of the three maps.
 */
export class Data {
  readonly #env: Env;
  readonly #setup: MultiLeaderSetup;
  readonly #registers = new Map<string, { readonly value: Json; readonly time: HybridTimestamp }>();
  readonly #sets = new Map<string, Map<string, Json>>();
  readonly #siblings = new Map<string, Siblings>();
  #clock = HYBRID_START;

  constructor(env: Env, setup: MultiLeaderSetup) {
    this.#env = env;
    this.#setup = setup;
  }

  /**
   * Turns a client's request into a change, with more fields for the reply.
   * @returns null if the request is malformed.
   */
  prepare(key: string, body: Body): { readonly change: Change; readonly reply: JsonObject } | null {
    const { bugs, settings } = this.#setup;
    const { clock, self } = this.#env;
    const { conflict: kind } = settings;
    const { element, value } = body;
    if (kind === "merge")
      return element === undefined ? null : { change: { kind, element }, reply: {} };
    if (value === undefined) return null;
    if (kind === "last-write") {
      this.#clock = tick(
        bugs.has("wall-clock-order") ? HYBRID_START : this.#clock,
        clock.realtime(),
      );
      return { change: { kind, value, time: { ...this.#clock, node: self } }, reply: {} };
    }
    const given = dotContextSchema.safeParse(body.context ?? EMPTY_CONTEXT).data;
    if (given === undefined) return null;
    const own = (this.#siblings.get(key) ?? NO_SIBLINGS).context;
    const dot = nextDot(own, self);
    const context = withDots(bugs.has("overwrite-unseen-siblings") ? own : given, [dot]);
    return { change: { kind, delta: { context, siblings: [{ dot, value }] } }, reply: { context } };
  }

  apply({ change, key }: Write): void {
    switch (change.kind) {
      case "last-write":
        this.#clock = receive(this.#clock, change.time, 0, Number.POSITIVE_INFINITY) ?? this.#clock;
        if (this.#wins(change.time, this.#registers.get(key)?.time))
          this.#registers.set(key, change);
        break;
      case "merge": {
        const elements = this.#sets.get(key) ?? new Map<string, Json>();
        this.#sets.set(key, elements.set(canonicalJson(change.element), change.element));
        break;
      }
      case "application":
        this.#siblings.set(
          key,
          mergeSiblings(this.#siblings.get(key) ?? NO_SIBLINGS, change.delta),
        );
        break;
      default:
        assertNever(change);
    }
  }

  /** The fields of `read_ok`, or null if the key has never been written. */
  read(key: string): JsonObject | null {
    const register = this.#registers.get(key);
    const elements = this.#sets.get(key);
    const siblings = this.#siblings.get(key);
    if (register) return { value: register.value };
    if (elements) return { value: [...elements.values()] };
    return siblings ? { values: siblingValues(siblings), context: siblings.context } : null;
  }

  #wins(time: HybridTimestamp, old: HybridTimestamp | undefined): boolean {
    const { bugs } = this.#setup;
    if (old === undefined || bugs.has("arrival-order")) return true;
    return (
      compareTimestamps(bugs.has("no-tie-break") ? { ...time, node: old.node } : time, old) > 0
    );
  }
}
