import { register } from "../../../workloads/registry.ts";
import type { AuditedOperation } from "../../core/history/audit.ts";
import type { NodeId, TimeNs } from "../../core/ids.ts";
import { hasRealPrograms } from "../../core/plans/plan.ts";
import { traitsOf } from "../../system/node-traits.ts";
import type { Case } from "../case.ts";
import { invokeUnrecorded } from "../runner/audit.ts";
import { type ReplicaAccess, readCopies } from "../runner/read-replica.ts";
import type { RunOptions } from "../runner/run-options.ts";
import type { Answers } from "./answers.ts";
import type { Answer } from "./healthy-answers.ts";

const NO_CLIENT = { type: "fail", error: "no-client" } as const;
export type Access = ReplicaAccess & Required<Pick<RunOptions, "clientNodes" | "openClient">>;

/**
 * Looks for new writes in each replica. Any of them will do, because a late failover can lose some. If the system takes
 * writes to new keys, they are sent outside the history. Otherwise they are the clients' additions to sets.
 */
export class Markers {
  readonly operation: AuditedOperation | undefined;
  /** Whether the markers show that writes work, so that the clients' operations need not. */
  areWritten = false;
  acknowledged: Pick<Answer, "key" | "value">[] = [];
  readonly #reading = new Set<NodeId>();
  #count = 0;

  constructor({ plan, system, workload }: Case) {
    const isPlainRun = hasRealPrograms(plan) && !plan.isOneOfMany && workload === register;
    const mayRead =
      traitsOf(system).clientMethods?.includes("readReplica") &&
      system.canAudit?.(plan.settings) !== false;
    this.operation = plan.audit?.operation ?? (isPlainRun && mayRead ? "write" : undefined);
  }

  async probe(node: NodeId, time: TimeNs, access: Access, answers: Answers): Promise<void> {
    const { operation } = this;
    if (operation === undefined) return;
    const op = { f: operation, key: `back-${this.#count}`, value: this.#count++, time };
    if (operation === "write") {
      const answer = await invokeUnrecorded(access, node, op).catch(() => NO_CLIENT);
      if (time < answers.sinceNs) return;
      if (answer.type === "ok") this.acknowledged.push(op);
      this.areWritten ||= answer.type === "ok";
      if (this.areWritten) answers.add(node, { ...op, ...answer });
    }
    const replica = answers.part("replica", node);
    if (replica.isBack || this.acknowledged.length === 0) return;
    answers.record(replica, { ...op, type: "fail" });
    if (this.#reading.has(node)) return;
    this.#reading.add(node);
    const reader = { ...access, audit: { operation } };
    const writes = this.acknowledged.map((it) => ({ key: "", ...it, invoked: 0, acknowledged: 0 }));
    const copies = await readCopies(reader, node, writes).catch(() => null);
    this.#reading.delete(node);
    const own = copies?.filter(({ state }) => state !== "elsewhere");
    const isCurrent = own?.length === 0 || own?.some(({ state }) => state === "present");
    if (isCurrent && time >= answers.sinceNs) answers.record(replica, { ...op, type: "ok" });
  }
}
