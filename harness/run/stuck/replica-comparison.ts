import { faultRecord } from "../../core/faults/faults.ts";
import type { HarnessNote } from "../../core/history/notes.ts";
import type { Op } from "../../core/history/op.ts";
import type { NodeId } from "../../core/ids.ts";
import { type ClientGroup, groupOfProcess } from "../../core/plans/client-groups.ts";
import type { Plan } from "../../core/plans/plan.ts";
import type { Clock } from "../../core/time/clock.ts";
import { sleep } from "../../core/time/waiting.ts";
import type { Json } from "../../core/values/json.ts";
import { hasTrait } from "../../nemesis/faults/registry.ts";
import { invokeUnrecorded } from "../runner/audit.ts";
import { readKeys } from "../runner/read-replica.ts";
import type { Access } from "./markers.ts";

type Divergence = Extract<HarnessNote, { note: "diverged" }>;
/** The value of one key on each node that stores it. */
type Values = Divergence["values"];
type Options = Access & { readonly clock: Clock };

/** Each key costs a read on each node. The audit at the end of the run reads all keys. */
const MOST_KEYS = { first: 20, last: 20, earlier: 20, unknown: 20, old: 40 } as const;
const FIRST_WAIT_MS = 20;

/**
 * Compares the replicas after an episode, because the next one can repair them. Unlike the audit, it restarts no node,
 * and it also reads the keys whose writes were not acknowledged.
 */
export class ReplicaComparison {
  readonly #plan: Plan;
  readonly #timeoutMs: number;
  /** Those that each group has tried to change since the last comparison. */
  readonly #keys = new Map<ClientGroup, Set<string>>();
  /** The newest keys of earlier comparisons. A crash loses the writes before it. */
  #earlier: readonly string[] = [];
  /** The keys of writes with an unknown outcome, which can come back from any node's log much later. */
  readonly #unknown: string[] = [];
  /** The first acknowledged key after each fault and heal. A node that recovers from old files can lack any period. */
  readonly #old: string[] = [];
  #wantsOld = true;
  #hasCrashed = false;
  #count = 0;

  /** @param timeoutMs how long a difference must last. */
  constructor(plan: Plan, timeoutMs: number) {
    this.#plan = plan;
    this.#timeoutMs = timeoutMs;
  }

  onOp(op: Op): void {
    const { f, key, process, type } = op;
    const fault = faultRecord(op)?.fault;
    this.#wantsOld ||= fault !== undefined;
    this.#hasCrashed ||= fault !== undefined && hasTrait(fault, "isCrash");
    if (type === "fail" || !["write", "create", "delete"].includes(f)) return;
    const group = typeof process === "number" ? groupOfProcess(this.#plan, process) : undefined;
    if (!group?.isAudited) return;
    if (type === "info") this.#unknown.push(String(key));
    else if (type === "invoke")
      this.#keys.set(group, (this.#keys.get(group) ?? new Set()).add(String(key)));
    else if (this.#wantsOld) {
      this.#old.push(String(key));
      this.#wantsOld = false;
    }
  }

  /**
   * No fault may start meanwhile.
   * @param nodes those that have caught up since the last fault.
   * @returns null if the replicas agree, or if that cannot be decided.
   */
  async compare(nodes: readonly NodeId[], options: Options): Promise<Divergence | null> {
    const all = [...this.#keys.values()].map((it) => [...it]);
    this.#keys.clear();
    // Writes are most at risk at the start of a fault and at its end.
    const first = all.flatMap((it) => it.slice(0, MOST_KEYS.first));
    const newest = [...this.#earlier, ...all.flatMap((it) => it.slice(-MOST_KEYS.last))];
    const unknown = this.#unknown.slice(-MOST_KEYS.unknown);
    const old = this.#hasCrashed ? this.#old.slice(-MOST_KEYS.old) : [];
    const keys = new Set([...first, ...newest, ...unknown, ...old]);
    this.#hasCrashed = false;
    this.#earlier = newest.slice(-MOST_KEYS.earlier * Math.max(1, all.length));
    if (nodes.length < 2 || keys.size === 0) return null;
    return this.#lastingDifference(nodes, [...keys], options).catch(() => null);
  }

  async #lastingDifference(nodes: readonly NodeId[], keys: readonly string[], options: Options) {
    const { clock, interrupt } = options;
    let differing = differences(await read(nodes, keys, options));
    let waitedMs = 0;
    // A write that is on its way, or that the system is about to roll back, is no divergence.
    while (differing.size > 0 && waitedMs < this.#timeoutMs / 2) {
      const waitMs = Math.min(FIRST_WAIT_MS + waitedMs, this.#timeoutMs / 2 - waitedMs);
      await sleep(clock, waitMs, interrupt);
      waitedMs += waitMs;
      differing = differences(await read(nodes, [...differing.keys()], options));
    }
    const marker = differing.size > 0 && (await this.#mark(nodes, options));
    if (!marker) return null;
    await sleep(clock, this.#timeoutMs / 2, interrupt);
    // A node that lacks the marker may only be behind.
    const marks = (await read(nodes, [marker], options)).get(marker) ?? {};
    const marked = nodes.filter((node) => typeof marks[node] === "number");
    const lasting = [...differences(await read(marked, [...differing.keys()], options))].filter(
      ([key, values]) =>
        Object.entries(values).every(([node, value]) => value === differing.get(key)?.[node]),
    );
    const [key, values] = lasting[0] ?? [];
    if (key === undefined || values === undefined) return null;
    const counts = { keyCount: lasting.length, waitedMs: this.#timeoutMs };
    return { note: "diverged", key, values, ...counts } as const;
  }

  /** Writes a new key outside the history. @returns null if no node accepts it. */
  async #mark(nodes: readonly NodeId[], options: Options): Promise<string | null> {
    for (const node of nodes) {
      const op = { f: "write", key: `compared-${this.#count}`, value: this.#count++ };
      if ((await invokeUnrecorded(options, node, op)).type === "ok") return op.key;
    }
    return null;
  }
}

async function read(nodes: readonly NodeId[], keys: readonly string[], options: Options) {
  const copies = await Promise.all(nodes.map((node) => readKeys(options, node, keys)));
  const valuesOf = (key: string): Values =>
    Object.fromEntries(
      nodes.flatMap((node, at) => {
        const value = copies[at]?.get(key);
        return isStored(value) ? [[node, value]] : [];
      }),
    );
  return new Map(keys.map((key) => [key, valuesOf(key)]));
}

/** `false` means that the node is not meant to store the key. The audit reports any other value as the client's mistake. */
function isStored(value: Json | undefined): value is number | null {
  return value === null || typeof value === "number";
}

function differences(all: ReadonlyMap<string, Values>): ReadonlyMap<string, Values> {
  return new Map([...all].filter(([, values]) => new Set(Object.values(values)).size > 1));
}
