import { randomInt } from "node:crypto";
import type { WorkloadOptions } from "../../../workloads/registry.ts";
import type { Client } from "../../client/client.ts";
import { History } from "../../core/history/history.ts";
import type { Op } from "../../core/history/op.ts";
import { NEMESIS, NS_PER_MS, type Process } from "../../core/ids.ts";
import {
  type ClientGroup,
  firstThreadOf,
  groupOfProcess,
  historyOfGroups,
  isLasting,
  KEYS_PER_GROUP,
} from "../../core/plans/client-groups.ts";
import { deriveSeed } from "../../core/random.ts";
import type { Generator } from "../../generator/generator.ts";
import { any } from "../../generator/index.ts";
import { onThreadsWatching } from "../../generator/on-threads.ts";
import { traitsOf } from "../../system/node-traits.ts";
import { type Case, caseOfGroup } from "../case.ts";
import { hasFinalStateModel } from "../claims.ts";
import { atRate, withBackoff } from "../request-rate.ts";
import { notBefore, until } from "../runner/until.ts";
import { paced } from "./pace.ts";
import { shifted, shiftKeys } from "./shift-keys.ts";
import { sparingClients } from "./spare-clients.ts";
import { TimerSlack } from "./timer-slack.ts";
import type { Volleys } from "./volleys.ts";

/** An operation that was generated within its window can start this much later. */
const LATE_MS = 1_000;

/** One group of a run. */
interface Part extends Case {
  readonly options: WorkloadOptions;
  readonly firstKey: number;
}

/** The operations and the clients of a run that has groups. */
export class GroupClients {
  readonly #plan: Case["plan"];
  readonly #parts: ReadonlyMap<ClientGroup, Part>;
  /** The open clients that have no work after their group's window. */
  readonly #temporary = new Set<{ readonly untilNs: number; closeIfIdle(): void }>();

  constructor(testCase: Case, optionsOf: (part: Case) => WorkloadOptions) {
    this.#plan = testCase.plan;
    // A running cluster still has the data of earlier runs, also of this same plan.
    const freshKey = traitsOf(testCase.system).server?.existing
      ? KEYS_PER_GROUP * randomInt(1, 1e10)
      : 0;
    this.#parts = new Map(
      testCase.plan.groups?.map((group) => {
        const part = caseOfGroup(testCase, group);
        const firstKey = group.firstKey + (part.workload.keys === "any" ? freshKey : 0);
        const awaitsConvergence = hasFinalStateModel(group.models);
        // If its first client only read, a healthy node would get no writes.
        const own = { awaitsConvergence, ...(group.hasSpares && { readers: false }) };
        return [group, { ...part, firstKey, options: { ...optionsOf(part), ...own } }];
      }),
    );
  }

  partOf(process: Process): Part | undefined {
    const group = groupOfProcess(this.#plan, process);
    return group && this.#parts.get(group);
  }

  generator(volleys: Volleys | null = null): Generator {
    const all = [...this.#parts].map(([group, { firstKey, options, plan, workload }]) => {
      const ops = shiftKeys(firstKey, workload.generator(options));
      const spares = {
        ...workload,
        nodeCount: options.nodes.length,
        timeoutMs: plan.callTimeoutMs,
      };
      const own = group.hasSpares ? sparingClients(spares, ops) : ops;
      const { perVolley } = group;
      const isPaced = volleys !== null && perVolley !== undefined;
      const spaced = isPaced ? withBackoff(own) : new TimerSlack(atRate(plan, own));
      const started = notBefore(group.fromMs * NS_PER_MS, spaced);
      const placed = this.#onThreadsOf(group, group.concurrency, started);
      const seed = deriveSeed(plan.seed, "pace", group.firstKey);
      const timed = isPaced ? paced({ ...group, perVolley, seed, volleys }, placed) : placed;
      return isLasting(group, this.#plan) ? timed : until(() => group.untilMs * NS_PER_MS, timed);
    });
    return any(...all);
  }

  finalGenerator(history: History): Generator | null {
    const all = [...this.#parts].flatMap(([group, { firstKey, options, workload }]) => {
      const { facts, ops } = historyOfGroups(history, this.#plan, (it) => it === group);
      const own = new History(
        ops.map((op) => shifted(op, -firstKey)),
        facts,
      );
      const reads = workload.finalGenerator(options, own);
      // Each reader reads every key, which takes minutes after a heavy load.
      const isCostly = workload.hasEqualReaders && this.#plan.volleys && !this.#plan.binary;
      const most = workload.keys === "any" || isCostly ? this.#fewestReadersOf(group) : Infinity;
      const readers = Math.min(most, this.#readersOf(group));
      return reads ? this.#onThreadsOf(group, readers, shiftKeys(firstKey, reads)) : [];
    });
    return all.length === 0 ? null : any(...all);
  }

  /** Closes the client after its last operation, because servers limit their connections. */
  closingWhenDone(process: Process, client: Client): Client {
    const group = groupOfProcess(this.#plan, process);
    if (!group || process === NEMESIS) return client;
    const position = (process % this.#plan.concurrency) - firstThreadOf(this.#plan, group);
    // A fixed schedule can run late.
    if (position < this.#readersOf(group) || this.#plan.schedule?.operations.length) return client;
    let isBusy = false;
    const close = (): void => {
      if (this.#temporary.delete(entry)) client.close();
    };
    const entry = {
      untilNs: (group.untilMs + LATE_MS) * NS_PER_MS,
      closeIfIdle: () => isBusy || close(),
    };
    this.#temporary.add(entry);
    return {
      close,
      invoke(op) {
        isBusy = true;
        return client.invoke(op).finally(() => {
          isBusy = false;
        });
      },
    };
  }

  onOp({ time }: Op): void {
    for (const entry of this.#temporary) if (time > entry.untilNs) entry.closeIfIdle();
  }

  /** The number of clients that stay open for the final reads. */
  #readersOf(group: ClientGroup): number {
    return isLasting(group, this.#plan)
      ? group.concurrency
      : Math.min(group.concurrency, this.#fewestReadersOf(group));
  }

  /** One for each node. Convergence means that two clients agree, even on a single node. */
  #fewestReadersOf(group: ClientGroup): number {
    const options = this.#parts.get(group)?.options;
    const { audit, volleys } = this.#plan;
    // The audit reads each node anyway, and such groups have many keys, which would cost a short simulated run much CPU.
    const isLarge = group.isAudited || group.hasSpares || group.perVolley === 0;
    if (audit && volleys && isLarge && !options?.awaitsConvergence) return 1;
    return Math.max(options?.awaitsConvergence ? 2 : 1, options?.nodes.length ?? 1);
  }

  #onThreadsOf(group: ClientGroup, count: number, g: Generator): Generator {
    const first = firstThreadOf(this.#plan, group);
    return onThreadsWatching(
      "maintenance",
      (it) => typeof it === "number" && it >= first && it < first + count,
      g,
    );
  }
}
