import { z } from "zod";
import type { NodeId } from "../../../harness/core/ids.ts";
import type { DiskContents } from "../../../harness/node/program.ts";
import { readRecords } from "../../kit/read-records.ts";
import { HEARTBEAT_TIMER, type LeadershipState } from "./leadership.ts";

const FILE = "term";
const recordSchema = z.object({ term: z.number().int() });

/** Shared by bully and ring, where the highest reachable node leads: node ranks and term numbering. */
export class Ranks {
  /** All nodes, lowest rank first. */
  readonly order: readonly NodeId[];
  readonly #leadership: LeadershipState;
  #latestTerm: number;

  constructor(leadership: LeadershipState, recovered: DiskContents) {
    const { peers, self } = leadership.env;
    this.order = [self, ...peers].sort();
    this.#leadership = leadership;
    const [record] = readRecords("election", recovered, FILE, recordSchema);
    this.#latestTerm = record?.term ?? 0;
  }

  isAbove(one: NodeId, other: NodeId): boolean {
    return this.order.indexOf(one) > this.order.indexOf(other);
  }

  /** Becomes leader in the next term known to this node. No quorum is involved, so another node can do the same. */
  lead(): void {
    const { disk } = this.#leadership.env;
    const term = ++this.#latestTerm;
    disk.overwrite(FILE, [{ term }]);
    disk.sync(() => {
      if (term !== this.#latestTerm || this.#leadership.isHeld) return;
      this.#leadership.take(term);
      this.beat();
    });
  }

  beat(): void {
    const { env, setup, term } = this.#leadership;
    this.#leadership.broadcast({ type: "leads", term, atMs: env.clock.monotonic() });
    env.setTimer(HEARTBEAT_TIMER, setup.settings.heartbeatMs);
  }

  /** Handles another leader's heartbeat. Of two leaders, the higher-ranked one remains. */
  onLeader(from: NodeId, term: number): void {
    const { isHeld, leader, setup } = this.#leadership;
    this.#latestTerm = Math.max(this.#latestTerm, term);
    if (isHeld && setup.bugs.has("no-step-down")) return;
    if (leader === null || !this.isAbove(leader, from)) this.#leadership.follow(from, term);
  }
}
