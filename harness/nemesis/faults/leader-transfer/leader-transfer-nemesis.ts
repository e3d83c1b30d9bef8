import { z } from "zod";
import type { Cluster } from "../../../cluster/cluster.ts";
import { HarnessError } from "../../../core/errors.ts";
import type { FaultRecord } from "../../../core/faults/faults.ts";
import type { NodeId } from "../../../core/ids.ts";
import { random, type Seed } from "../../../core/random.ts";
import type { Json } from "../../../core/values/json.ts";
import { type Administered, AdminRequests } from "../../admin-requests.ts";
import { parseTargetSpec, type TargetSpecFormat } from "../../attempt.ts";
import { EXPLICIT } from "../../explicit-values.ts";
import type { Nemesis, UnderWay } from "../../package.ts";
import { findLeaders } from "../../targets.ts";

export const LEADER_TRANSFER_TARGETS = ["member"] as const;
export type LeaderTransferTarget = (typeof LEADER_TRANSFER_TARGETS)[number];

export const LEADER_TRANSFER = "hand-over";
/** The stop operation has nothing to undo: the current leader stays in place. */
export const STOP_LEADER_TRANSFER = "stop-hand-over";

const TIMEOUT_MS = 1_000;

/** The node that gets the request, and the new leader: `{"handOver":{"ask":"n1","to":"n2"}}`. */
export const explicitLeaderTransferSchema = z
  .object({ handOver: z.object({ ask: z.string(), to: z.string() }).readonly() })
  .readonly();

type ExplicitLeaderTransfer = z.infer<typeof explicitLeaderTransferSchema>;
type Transfer = ExplicitLeaderTransfer["handOver"];

const SPEC_FORMAT: TargetSpecFormat<LeaderTransferTarget, ExplicitLeaderTransfer> = {
  targets: LEADER_TRANSFER_TARGETS,
  explicit: explicitLeaderTransferSchema,
  example: '{"handOver":{"ask":"n1","to":"n2"}}',
};

/** Requests that the leader transfer leadership to another member. */
export class LeaderTransferNemesis implements Nemesis {
  readonly #cluster: Cluster;
  readonly #seed: Seed;
  readonly #administered: Administered;
  readonly #requests: AdminRequests;
  #starts = 0;
  #pending: { readonly target: string; readonly handOver: Transfer } | null = null;

  constructor(cluster: Cluster, seed: Seed, administered: Administered) {
    this.#cluster = cluster;
    this.#seed = seed;
    this.#administered = administered;
    this.#requests = new AdminRequests(cluster);
  }

  async invoke(f: string, value: Json): Promise<FaultRecord> {
    if (f === LEADER_TRANSFER) {
      const spec = parseTargetSpec(f, value, SPEC_FORMAT);
      const start = this.#starts++;
      if (spec.kind === "explicit") return this.#transfer(EXPLICIT, spec.explicit.handOver);
      return this.#transfer(spec.target, await this.#pickTransfer(start));
    }
    if (f === STOP_LEADER_TRANSFER) return this.#stop();
    throw new HarnessError(`The leader-transfer nemesis has no operation '${f}'`);
  }

  underWay(): UnderWay | null {
    if (this.#pending === null) return null;
    const { handOver, target } = this.#pending;
    return {
      f: LEADER_TRANSFER,
      record: {
        fault: "hand-over",
        phase: "start",
        outcome: "skipped",
        target,
        nodes: [],
        description: `leadership transfer from ${handOver.ask} to ${handOver.to}, in progress when the run ended`,
        evidence: null,
        effect: { handOver: { ...handOver } },
      },
    };
  }

  async #pickTransfer(start: number): Promise<Transfer | string> {
    const [ask] = await findLeaders(this.#cluster);
    if (ask === undefined) return "no running node reports being the leader";
    const view = await this.#cluster.inspect(ask);
    const { nodes, processes } = this.#cluster;
    const members = (view && this.#administered.administration.membersIn(view)) ?? nodes;
    const others = members.filter((node) => node !== ask && processes.state(node) === "running");
    if (others.length === 0) return `${ask} is the only running member`;
    return { ask, to: random(this.#seed, "hand-over", start).pick(others) };
  }

  async #transfer(target: string, handOver: Transfer | string): Promise<FaultRecord> {
    const facts = { fault: "hand-over", phase: "start", target } as const;
    const skipped = { ...facts, outcome: "skipped", nodes: [], evidence: null } as const;
    if (typeof handOver === "string") return { ...skipped, description: handOver };
    const { ask, to } = handOver;
    const request = this.#administered.administration.transferRequest?.(to);
    if (request === undefined || ![ask, to].every((node) => this.#cluster.nodes.includes(node)))
      return {
        ...skipped,
        description: `cannot request a leadership transfer from ${ask} to ${to}`,
      };
    this.#pending = { target, handOver };
    const answer = await this.#requests.ask(ask, request, TIMEOUT_MS);
    const leaders = await findLeaders(this.#cluster);
    this.#pending = null;
    const isVerified = leaders.length > 0 && !leaders.includes(ask);
    const outcome = isVerified
      ? `${leaders.join(" ")} is the leader`
      : `${answer.kind} (${answer.text})`;
    return {
      ...facts,
      outcome: isVerified ? "installed" : "skipped",
      nodes: isVerified ? [ask, ...leaders] : [],
      description: `leadership transfer from ${ask} to ${to}: ${outcome}`,
      evidence: { answer: `${answer.kind}: ${answer.text}`, leaders },
      effect: { handOver: { ask, to } },
    };
  }

  async #stop(): Promise<FaultRecord> {
    const leaders: readonly NodeId[] = await findLeaders(this.#cluster);
    return {
      fault: "hand-over",
      phase: "stop",
      outcome: "healed",
      target: "none",
      nodes: [],
      description: "nothing to undo",
      evidence: { leaders },
    };
  }
}
