import type { NodeId } from "../../../harness/core/ids.ts";
import type { Body } from "../../../harness/node/message.ts";
import type { Env } from "../../../harness/node/program.ts";

/** One request that is sent to several nodes. */
export interface RoundRequest<A> {
  readonly targets: readonly NodeId[];
  readonly timeoutMs: number;
  /** The request body for a target, without the round ID. */
  bodyFor(target: NodeId): Body;
  /** Called for each target's first response. */
  onResponse(from: NodeId, response: A, round: Round): void;
  /** Called after the request was resent to the targets that have not responded. */
  onRetry?(missing: readonly NodeId[], round: Round): void;
  /** Called when all targets have responded or the round times out, but not if it was abandoned. */
  onEnd?(missing: readonly NodeId[]): void;
}

export interface Round {
  /** Sends the request to more nodes. */
  add(targets: readonly NodeId[]): void;
  /** Ends the round and ignores further responses. */
  abandon(): void;
}

interface OpenRound<A> {
  readonly id: string;
  readonly question: RoundRequest<A>;
  readonly deadlineMs: number;
  readonly targets: NodeId[];
  readonly answered: Set<NodeId>;
  readonly handle: Round;
}

export interface RoundsOptions {
  readonly env: Env;
  /** The node's boot number. Round IDs include it, so responses meant for an earlier incarnation are ignored. */
  readonly boot: () => number;
  readonly retryMs: number;
  /** Delivers a request to this node itself. */
  readonly askSelf: (body: Body) => void;
  /** For the bug `count-node-twice`: duplicate responses are counted too. */
  readonly countsTwice: boolean;
}

/**
 * Rounds of requests to several nodes, possibly including this one. Messages can be lost, so requests are retried until
 * they get a response or time out. Duplicate responses are ignored.
 */
export class Rounds<A> {
  readonly #options: RoundsOptions;
  /** The prefix of the timer names. */
  readonly #timer: string;
  readonly #open = new Map<string, OpenRound<A>>();
  #count = 0;

  constructor(kind: string, options: RoundsOptions) {
    this.#timer = `${kind} round `;
    this.#options = options;
  }

  get openCount(): number {
    return this.#open.size;
  }

  begin(question: RoundRequest<A>): void {
    const { boot, env } = this.#options;
    const id = `${boot()}.${++this.#count}`;
    const round: OpenRound<A> = {
      id,
      question,
      targets: [],
      answered: new Set(),
      deadlineMs: env.clock.monotonic() + question.timeoutMs,
      handle: {
        add: (targets) => this.#add(round, targets),
        abandon: () => this.#close(round),
      },
    };
    this.#open.set(id, round);
    this.#setTimer(round);
    this.#add(round, question.targets);
  }

  onResponse(id: string, from: NodeId, response: A): void {
    const round = this.#open.get(id);
    if (!round?.targets.includes(from)) return;
    if (round.answered.has(from) && !this.#options.countsTwice) return;
    round.answered.add(from);
    round.question.onResponse(from, response, round.handle);
    if (this.#open.has(id) && missingOf(round).length === 0) this.#end(round);
  }

  onTimer(name: string): void {
    if (!name.startsWith(this.#timer)) return;
    const round = this.#open.get(name.slice(this.#timer.length));
    if (!round) return;
    if (this.#options.env.clock.monotonic() >= round.deadlineMs) {
      this.#end(round);
      return;
    }
    const missing = missingOf(round);
    this.#setTimer(round);
    this.#ask(round, missing);
    if (this.#open.has(round.id)) round.question.onRetry?.(missing, round.handle);
  }

  #add(round: OpenRound<A>, targets: readonly NodeId[]): void {
    if (!this.#open.has(round.id)) return;
    const added = targets.filter((target) => !round.targets.includes(target));
    round.targets.push(...added);
    this.#ask(round, added);
  }

  /** Sends to this node last, because its response can arrive synchronously, before the others have been asked. */
  #ask({ id, question }: OpenRound<A>, targets: readonly NodeId[]): void {
    const { askSelf, env } = this.#options;
    for (const target of targets)
      if (target !== env.self) env.send(target, { ...question.bodyFor(target), id });
    if (targets.includes(env.self)) askSelf({ ...question.bodyFor(env.self), id });
  }

  #setTimer({ id, deadlineMs }: OpenRound<A>): void {
    const { env, retryMs } = this.#options;
    const leftMs = Math.max(0, Math.ceil(deadlineMs - env.clock.monotonic()));
    env.setTimer(this.#timer + id, Math.min(retryMs, leftMs));
  }

  #end(round: OpenRound<A>): void {
    this.#close(round);
    round.question.onEnd?.(missingOf(round));
  }

  #close({ id }: OpenRound<A>): void {
    this.#open.delete(id);
    this.#options.env.clearTimer(this.#timer + id);
  }
}

function missingOf({ targets, answered }: OpenRound<unknown>): readonly NodeId[] {
  return targets.filter((target) => !answered.has(target));
}
