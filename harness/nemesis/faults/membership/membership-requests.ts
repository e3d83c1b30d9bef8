import { type Cluster, runsRealPrograms } from "../../../cluster/cluster.ts";
import type { NodeId } from "../../../core/ids.ts";
import { sleep } from "../../../core/time/waiting.ts";
import type { NodeView } from "../../../node/program.ts";
import { type Administered, AdminRequests, type AdminResponse } from "../../admin-requests.ts";
import { viewsOf } from "../../views.ts";
import { majorityOf } from "../partition/grudges.ts";
import { changed, changeText, type RequestedChange } from "./membership-changes.ts";

/** A change that takes longer continues in the background, so later changes can overlap with it. */
const CHANGE_TIMEOUT_MS = 250;
const RESTORE_TIMEOUT_MS = 5_000;

/** A membership change that was sent to a node, and the response. */
export interface ChangeAttempt {
  readonly change: RequestedChange;
  readonly before: readonly NodeId[];
  readonly wanted: readonly NodeId[];
  readonly answer: AdminResponse;
}

/** The member list that each responding node reports. */
export type ReportedMembers = ReadonlyMap<NodeId, readonly NodeId[]>;

export interface Restoring {
  readonly wanted: readonly NodeId[];
  readonly answer: AdminResponse;
}

/** Sends membership changes to nodes and queries their member lists. */
export class MembershipRequests {
  readonly #cluster: Cluster;
  readonly #administered: Administered;
  readonly #requests: AdminRequests;
  #requested: RequestedChange[] = [];

  constructor(cluster: Cluster, administered: Administered) {
    this.#cluster = cluster;
    this.#administered = administered;
    this.#requests = new AdminRequests(cluster);
  }

  /** The changes requested since the last {@link forget}, including those without a response yet. */
  get asked(): readonly RequestedChange[] {
    return this.#requested;
  }

  forget(): void {
    this.#requested = [];
  }

  /** @param waitedMs how much of the change's `afterMs` delay has already elapsed. */
  async ask(change: RequestedChange, waitedMs = 0): Promise<ChangeAttempt> {
    const { add, ask, transferTo, remove } = change;
    this.#requested.push(change);
    const afterMs = (change.afterMs ?? 0) - waitedMs;
    const { administration, clock } = this.#administered;
    const transfer =
      transferTo === undefined ? undefined : administration.transferRequest?.(transferTo);
    const transferring = transfer && this.#requests.ask(ask, transfer, CHANGE_TIMEOUT_MS);
    if (afterMs > 0) await sleep(clock, afterMs);
    const before = this.membersBy(await this.#cluster.inspect(ask)) ?? [];
    const request = administration.changeRequest?.({ add, remove });
    // A real server under load needs longer, and only a confirmed change counts.
    const timeoutMs = (runsRealPrograms(this.#cluster) ? 12 : 1) * CHANGE_TIMEOUT_MS;
    const answer = await this.#requests.ask(ask, request, timeoutMs);
    await transferring;
    const wanted = answer.chosenMembers ?? changed(before, change);
    const actual = answer.chosenMembers &&
      before.length > 0 && {
        add: wanted.filter((node) => !before.includes(node)),
        remove: before.filter((node) => !wanted.includes(node)),
      };
    return { change: { ...change, ...actual }, before, wanted, answer };
  }

  /**
   * Restores the initial membership with a single change, if one is needed. `wanted` is the initial membership, minus
   * removed nodes that can no longer start because their disks are corrupted.
   */
  async requestRestore(asked: NodeId | undefined): Promise<Restoring> {
    const { administration, membersAtStart } = this.#administered;
    const view = asked === undefined ? null : await this.#cluster.inspect(asked);
    const members = this.membersBy(view);
    if (asked === undefined || view === null || members === null) {
      const text = "no node reports being the leader and lists the members";
      return { wanted: membersAtStart, answer: { kind: "refused", text } };
    }
    const { processes } = this.#cluster;
    const wanted = membersAtStart.filter(
      (node) => members.includes(node) || !processes.isCorrupted(node),
    );
    const add = wanted.filter((node) => !members.includes(node));
    const remove = members.filter((node) => !wanted.includes(node));
    if (add.length + remove.length > 0) {
      const request = administration.changeRequest?.({ add, remove });
      return { wanted, answer: await this.#requests.ask(asked, request, RESTORE_TIMEOUT_MS) };
    }
    const isSettled = (administration.quorumsIn?.(view).length ?? 1) === 1;
    const answer: AdminResponse = isSettled
      ? { kind: "done", text: "nothing to change" }
      : { kind: "refused", text: `${asked} has a membership change in progress` };
    return { wanted, answer };
  }

  async reportedMembers(): Promise<ReportedMembers> {
    const views = [...(await viewsOf(this.#cluster))];
    return new Map(
      views.flatMap(([node, view]) => {
        const members = this.membersBy(view);
        return members === null ? [] : [[node, members] as const];
      }),
    );
  }

  membersBy(view: NodeView | null | undefined): readonly NodeId[] | null {
    return view ? this.#administered.administration.membersIn(view) : null;
  }
}

/** Whether a majority of `members` report exactly this member list. */
export function isReportedByMajority(shown: ReportedMembers, members: readonly NodeId[]): boolean {
  const name = members.toSorted().join(" ");
  const agree = members.filter((node) => shown.get(node)?.toSorted().join(" ") === name);
  return agree.length >= majorityOf(members.length);
}

/** Describes a change, such as `n1: +n4 -n2, members are n1 n3 n4`, or why it was not verified. */
export function describeChangeAttempt(
  { change, wanted, answer }: ChangeAttempt,
  isVerified: boolean,
): string {
  const what = changeText(change);
  if (isVerified) return `${what}, members are ${wanted.join(" ")}`;
  switch (answer.kind) {
    case "done":
      return `${what}, acknowledged but not verified on a majority of the members`;
    case "refused":
      return `${what}, refused (${answer.text})`;
    case "open":
      return `${what}, not complete but may still take effect (${answer.text})`;
  }
}
