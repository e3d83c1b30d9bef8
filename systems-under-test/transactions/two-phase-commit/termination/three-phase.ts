import type { NodeId } from "../../../../harness/core/ids.ts";
import type { Branch } from "../branch.ts";
import type { PeerMessageOf } from "../messages.ts";
import type { Shard } from "../shard.ts";
import type { Shared } from "../shared.ts";
import { dueForInquiry, endUnvoted } from "./open-branches.ts";
import type { Termination } from "./termination.ts";

type State = Pick<PeerMessageOf<"state">, "phase" | "isRecovered">;

/** The replies received in one round of inquiries. */
interface Round {
  readonly sinceMs: number;
  readonly participants: Map<NodeId, State>;
  coordinator: State | null;
}

/**
 * The termination protocol of three-phase commit (Skeen, "Nonblocking commit protocols", SIGMOD 1981; Bernstein,
 * Hadzilacos and Goodman 1987, chapter 7). A node that is silent for `suspect-after-ms` is presumed down. Among the
 * participants that have stayed up since voting, the first by name decides. If none of them is pre-committed, no node
 * can have committed, so it aborts. Otherwise it pre-commits the rest and then commits.
 *
 * A restarted participant only inquires, because others may have decided without it. If all participants have
 * restarted, they and the coordinator must all be back before deciding, so that any earlier decision is found.
 *
 * In a partition, each side presumes the other down, and the two sides can decide differently.
 */
export class ThreePhaseTermination implements Termination {
  readonly #shared: Shared;
  readonly #shard: Shard;
  readonly #rounds = new Map<string, Round>();

  constructor(shared: Shared, shard: Shard) {
    this.#shared = shared;
    this.#shard = shard;
  }

  onInquire(from: NodeId, { id }: PeerMessageOf<"inquire">): void {
    const { send } = this.#shared;
    if (this.#shard.boot === 0) return;
    const branch = this.#shard.branch(id);
    if (branch?.isPrepared) {
      send(from, { type: "state", id, role: "participant", ...stateOf(branch) });
      return;
    }
    if (this.#shard.outcome(id) === undefined) this.#shard.end(id, false);
    send(from, { type: "decision", id, commit: this.#shard.outcome(id) === true });
  }

  onState(from: NodeId, { id, isRecovered, phase, role }: PeerMessageOf<"state">): void {
    const round = this.#rounds.get(id);
    if (!round) return;
    if (role === "coordinator") round.coordinator = { phase, isRecovered };
    else round.participants.set(from, { phase, isRecovered });
  }

  onTimer(): void {
    if (this.#shard.boot === 0) return;
    const { env, settings } = this.#shared;
    endUnvoted(this.#shared, this.#shard);
    for (const branch of dueForInquiry(this.#shared, this.#shard)) {
      const round = this.#rounds.get(branch.id);
      if (!round) this.#begin(branch);
      else if (env.clock.monotonic() - round.sinceMs >= settings.suspectAfterMs) {
        this.#conclude(branch, round);
        this.#begin(branch);
      }
      if (this.#shard.branch(branch.id)) this.#inquire(branch);
    }
    for (const id of this.#rounds.keys()) if (!this.#shard.branch(id)) this.#rounds.delete(id);
  }

  #begin({ id }: Branch): void {
    const sinceMs = this.#shared.env.clock.monotonic();
    this.#rounds.set(id, { sinceMs, participants: new Map(), coordinator: null });
  }

  #inquire(branch: Branch): void {
    const { env, send } = this.#shared;
    this.#shard.noteInquiry(branch);
    for (const node of new Set([branch.coordinator, ...branch.participants]))
      if (node !== env.self || node === branch.coordinator)
        send(node, { type: "inquire", id: branch.id });
  }

  #conclude(branch: Branch, { coordinator, participants }: Round): void {
    const { env, send } = this.#shared;
    if (!branch.hasVoted || coordinator?.phase === "deciding") return;
    participants.set(env.self, stateOf(branch));
    const allResponded =
      coordinator !== null && branch.participants.every((node) => participants.has(node));
    const deciders = decidersAmong(participants, allResponded);
    if (deciders[0] !== env.self) return;
    const inPhase = (phase: State["phase"]): readonly NodeId[] =>
      deciders.filter((node) => participants.get(node)?.phase === phase);
    const uncertain = inPhase("uncertain");
    if (inPhase("committable").length === 0) this.#decide(branch, false);
    else if (uncertain.length === 0) this.#decide(branch, true);
    else for (const node of uncertain) send(node, { type: "pre-commit", id: branch.id });
  }

  #decide(branch: Branch, commit: boolean): void {
    const { env, log, mark, send } = this.#shared;
    const { coordinator, id, participants } = branch;
    mark({ kind: "terminated", id, commit, participants });
    if (commit) this.#shard.commit(branch);
    else this.#shard.end(id, false);
    log.sync(() => {
      for (const node of new Set([coordinator, ...participants]))
        if (node !== env.self) send(node, { type: "decision", id, commit });
    });
  }
}

/** The participants that are allowed to decide, sorted by name. */
function decidersAmong(
  states: ReadonlyMap<NodeId, State>,
  allResponded: boolean,
): readonly NodeId[] {
  const nodes = [...states.keys()].sort();
  const neverRestarted = nodes.filter((node) => states.get(node)?.isRecovered === false);
  if (neverRestarted.length > 0) return neverRestarted;
  return allResponded ? nodes : [];
}

function stateOf({ isCommittable, isRecovered }: Branch): State {
  return { phase: isCommittable ? "committable" : "uncertain", isRecovered };
}
