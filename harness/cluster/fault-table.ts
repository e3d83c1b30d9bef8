import { HarnessError } from "../core/errors.ts";
import { type Injection, type InjectionOf, isClientFault } from "../core/faults/fault-types.ts";
import { ADMINISTRATIVE_FAULTS, FAULT_NAMES, type FaultName } from "../core/faults/faults.ts";
import type { NodeId } from "../core/ids.ts";
import type {
  Capabilities,
  Clog,
  Cluster,
  Grudge,
  Injected,
  Processes,
  Verification,
} from "./cluster.ts";

type Awaitable<T> = T | Promise<T>;

/** How a driver injects and heals one fault. Both steps verify their effect, and return the evidence. */
export interface FaultHandler<Target, Fault, Need extends string = never> {
  /** What the machine or the system must provide. The first need that is not met explains the refusal. */
  readonly needs?: readonly Need[];
  readonly inject: (target: Target, fault: Fault) => Awaitable<Injected<Fault>>;
  /** Idempotent. Omitted for a fault that stops the node, which a restart heals, and for faults of links. */
  readonly heal?: (target: Target) => Awaitable<Verification>;
}

/**
 * A driver's faults. An entry is a handler, or the reason why there is none. The handlers of `partition` and `clog` act
 * on the `Links`, where an empty value heals them. All others act on one `Node`.
 */
export type FaultTable<Node, Links, Need extends string = never> = {
  readonly [Kind in Injection["kind"]]?: FaultHandler<Node, InjectionOf<Kind>, Need> | string;
} & {
  readonly partition?: FaultHandler<Links, Grudge, Need> | string;
  readonly clog?: FaultHandler<Links, readonly Clog[], Need> | string;
  /** Why the faults without an entry are not supported. */
  readonly otherwise?: string;
};

/** For each need that is not met, the reason. */
export type UnmetNeeds<Need extends string> = Readonly<Partial<Record<Need, string | null>>>;

/** What a table's handlers act on, and the control of processes that is not a fault. */
export interface FaultTargets<Node, Links>
  extends Pick<Processes, "restart" | "stallDisk" | "state" | "untilWriting">,
    Partial<Pick<Processes, "isCorrupted">> {
  readonly node: (id: NodeId) => Node;
  readonly links: () => Links;
}

export type FaultControls = Pick<Cluster, "network" | "nodeFaults" | "processes">;

export interface PartitionedLinks {
  partition(grudge: Grudge): Awaitable<Verification>;
}

export const PARTITION: FaultHandler<PartitionedLinks, Grudge> = {
  inject: (links, grudge) => links.partition(grudge),
};

/** It depends on the system whether these are possible, so the plan gives the reason. */
const UP_TO_THE_SYSTEM: readonly FaultName[] = [...ADMINISTRATIVE_FAULTS, "byzantine"];
export const NO_CLIENT_PROXY =
  "needs a server or your own service, which Faultline starts with --on local or --on docker";
export const NOTHING_TO_HEAL: Verification = { holds: true, evidence: null };

/** The faults that have a handler whose needs are met, and the reason for each of the others. */
export function capabilitiesOf<Need extends string>(
  table: FaultTable<never, never, Need>,
  unmet?: UnmetNeeds<NoInfer<Need>>,
): Capabilities {
  const whyNot = (fault: FaultName): string | null => {
    if (UP_TO_THE_SYSTEM.includes(fault)) return null;
    const entry = entryOf(table, fault);
    if (typeof entry === "string") return entry;
    const reasons = entry.needs?.flatMap((need) => unmet?.[need] ?? []);
    return reasons?.[0] ?? null;
  };
  return Object.fromEntries(FAULT_NAMES.map((fault) => [fault, whyNot(fault)])) as Capabilities;
}

/**
 * Routes each fault to its handler. A fault without one is refused, and has nothing to heal.
 * @param capabilities the result of probing the handlers' needs. Default: all needs are met.
 */
export function faultControls<Node, Links>(
  table: FaultTable<Node, Links, string>,
  { isCorrupted = () => false, links, node, ...processes }: FaultTargets<Node, Links>,
  capabilities?: Capabilities,
): FaultControls {
  const handlerOf = (name: FaultName) => capabilities?.[name] ?? entryOf(table, name);
  const inject = (name: FaultName, target: () => unknown, fault: unknown) =>
    promised(() => {
      const handler = handlerOf(name);
      if (typeof handler !== "string") return handler.inject(target(), fault);
      throw new HarnessError(`The fault '${name}' is not supported here: ${handler}`);
    });
  const heal = (name: FaultName, step: (handler: AnyHandler) => Awaitable<Verification>) =>
    promised(() => {
      const handler = handlerOf(name);
      return typeof handler === "string" ? NOTHING_TO_HEAL : step(handler);
    });
  const injectOn = <Fault extends Injection>(id: NodeId, fault: Fault) =>
    inject(fault.kind, () => node(id), fault) as Promise<Injected<Fault>>;
  const healOn = (id: NodeId, kind: Injection["kind"]) =>
    heal(kind, (handler) => handler.heal?.(node(id)) ?? NOTHING_TO_HEAL);
  return {
    network: {
      partition: (grudge) => inject("partition", links, grudge),
      heal: () => heal("partition", (handler) => handler.inject(links(), new Map())),
      clog: (clogs) =>
        clogs.length > 0
          ? inject("clog", links, clogs)
          : heal("clog", (handler) => handler.inject(links(), clogs)),
    },
    nodeFaults: { inject: injectOn, heal: healOn },
    processes: {
      ...processes,
      isCorrupted,
      kill: (id) => injectOn(id, { kind: "kill" }),
      terminate: (id, graceMs) => injectOn(id, { kind: "terminate", graceMs }),
      losePower: (id) => injectOn(id, { kind: "power-loss" }),
      pause: (id) => injectOn(id, { kind: "pause" }),
      resume: (id) => healOn(id, "pause"),
    },
  };
}

type AnyHandler<Need extends string = string> = FaultHandler<unknown, unknown, Need>;

function entryOf<Need extends string>(
  table: FaultTable<never, never, Need>,
  fault: FaultName,
): AnyHandler<Need> | string {
  // The table's type ensures that each handler accepts the target and the parameters of its own fault.
  const entries = table as Partial<Record<FaultName, AnyHandler<Need> | string>>;
  const otherwise = isClientFault(fault) ? NO_CLIENT_PROXY : table.otherwise;
  return entries[fault] ?? otherwise ?? "this driver has no handler for it";
}

/** An `async` function would add microtasks to a step that returns a promise, and so reorder simulated runs. */
function promised<T>(step: () => Awaitable<T>): Promise<T> {
  try {
    return Promise.resolve(step());
  } catch (thrown) {
    return Promise.reject(thrown);
  }
}
