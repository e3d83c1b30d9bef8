import { type Cluster, runsRealPrograms } from "../../../cluster/cluster.ts";
import {
  type ExplicitLeaderTransfer,
  explicitLeaderTransferSchema,
} from "../../../core/faults/explicit-values.ts";
import type { FaultRecord } from "../../../core/faults/faults.ts";
import { random, type Seed } from "../../../core/random.ts";
import { type Administered, AdminRequests, awaitEffect } from "../../admin-requests.ts";
import type { TargetSpec } from "../../attempt.ts";
import { FaultNemesis } from "../../fault-nemesis.ts";
import type { UnderWay } from "../../package.ts";
import { findLeaders, NO_LEADER } from "../../targets.ts";

export const LEADER_TRANSFER_TARGETS = ["member"] as const;
export type LeaderTransferTarget = (typeof LEADER_TRANSFER_TARGETS)[number];

/** The stop operation has nothing to undo: the current leader stays in place. */
export const TRANSFER_OPERATIONS = {
  name: "hand-over",
  start: "hand-over",
  stop: "stop-hand-over",
} as const;

const TIMEOUT_MS = 1_000;

type Transfer = ExplicitLeaderTransfer["handOver"];

const FORMAT = {
  ...TRANSFER_OPERATIONS,
  targets: LEADER_TRANSFER_TARGETS,
  explicit: explicitLeaderTransferSchema,
  example: '{"handOver":{"ask":"n1","to":"n2"}}',
};

/** Requests that the leader transfer leadership to another member. */
export class LeaderTransferNemesis extends FaultNemesis<
  LeaderTransferTarget,
  ExplicitLeaderTransfer
> {
  readonly #administered: Administered;
  readonly #requests: AdminRequests;
  #pending: { readonly target: string; readonly handOver: Transfer } | null = null;

  constructor(cluster: Cluster, seed: Seed, administered: Administered) {
    super(FORMAT, cluster, seed);
    this.#administered = administered;
    this.#requests = new AdminRequests(cluster);
  }

  underWay(): UnderWay | null {
    if (this.#pending === null) return null;
    const { handOver, target } = this.#pending;
    const description = `leadership transfer from ${handOver.ask} to ${handOver.to}, in progress when the run ended`;
    const record = { ...this.skipped(target, description), effect: { handOver: { ...handOver } } };
    return { f: FORMAT.start, record };
  }

  async #pickTransfer(
    start: number,
    preferred: readonly string[] = [],
  ): Promise<Transfer | string> {
    const [ask] = await findLeaders(this.cluster);
    if (ask === undefined) return NO_LEADER;
    const view = await this.cluster.inspect(ask);
    const { nodes, processes } = this.cluster;
    const members = (view && this.#administered.administration.membersIn(view)) ?? nodes;
    const others = members.filter((node) => node !== ask && processes.state(node) === "running");
    if (others.length === 0) return `${ask} is the only running member`;
    // A transfer that is aimed at a node that is down tests whether the leader gives up on it.
    const to = [...others, ...members].find((node) => node !== ask && preferred.includes(node));
    return { ask, to: to ?? random(this.seed, "hand-over", start).pick(others) };
  }

  protected async start(
    spec: TargetSpec<LeaderTransferTarget, ExplicitLeaderTransfer>,
    start: number,
  ): Promise<FaultRecord> {
    const { target } = spec;
    const facts = { fault: "hand-over", phase: "start", target } as const;
    const handOver =
      spec.kind === "explicit"
        ? spec.explicit.handOver
        : await this.#pickTransfer(start, spec.among);
    if (typeof handOver === "string") return this.skipped(target, handOver);
    const { ask, to } = handOver;
    const request = this.#administered.administration.transferRequest?.(to);
    if (request === undefined || ![ask, to].every((node) => this.cluster.nodes.includes(node)))
      return this.skipped(target, `cannot request a leadership transfer from ${ask} to ${to}`);
    this.#pending = { target, handOver };
    // A real server may hold an election before it has a new leader.
    const timeoutMs = (runsRealPrograms(this.cluster) ? 3 : 1) * TIMEOUT_MS;
    const answer = await this.#requests.ask(ask, request, timeoutMs);
    const hasMoved = (leaders: readonly string[]) => leaders.length > 0 && !leaders.includes(ask);
    const leaders = await awaitEffect(
      this.cluster,
      this.#administered.clock,
      () => findLeaders(this.cluster),
      (seen) => answer.kind !== "done" || hasMoved(seen),
    );
    this.#pending = null;
    const isVerified = hasMoved(leaders);
    const whyNot =
      answer.kind === "done"
        ? `acknowledged, but ${leaders.length > 0 ? `${ask} still leads` : "no node leads yet"}`
        : `${answer.kind} (${answer.text})`;
    const outcome = isVerified ? `${leaders.join(" ")} is the leader` : whyNot;
    return {
      ...facts,
      outcome: isVerified ? "installed" : "skipped",
      nodes: isVerified ? [ask, ...leaders] : [],
      description: `leadership transfer from ${ask} to ${to}: ${outcome}`,
      evidence: { answer: `${answer.kind}: ${answer.text}`, leaders },
      effect: { handOver: { ask, to } },
    };
  }

  protected override async stop(): Promise<FaultRecord> {
    return this.nothingToUndo({ leaders: await findLeaders(this.cluster) });
  }
}
