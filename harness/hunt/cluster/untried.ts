// What a hunt has yet to try once: the hard moments of a replicated system, each fault, and each shape of partition.

import type { Episode } from "../../core/faults/episodes.ts";
import { type EpisodeId, TEMPLATES } from "../../nemesis/episodes/catalog.ts";
import { isPossible, type Setting } from "../../nemesis/episodes/draw.ts";
import type { Fault } from "../../nemesis/fault.ts";
import { faultNamed } from "../../nemesis/faults/registry.ts";
import type { Choices } from "./choices.ts";

/** The topic that counts how often each item has been tried. */
export const TRIED = "tried";

/** An episode that tries an item if it is drawn from these faults. */
interface Trial extends Pick<Setting, "faults"> {
  readonly item: string;
  readonly id: EpisodeId;
}

/** Chance rarely reaches these. Each is the only test of some code that every replicated system has. */
const HARD_MOMENTS: readonly EpisodeId[] = [
  "deposed-leader-isolated",
  "all-lose-power",
  "node-loses-power-on-slow-disk",
  "all-lose-power-on-slow-disk",
  "restart-after-admin",
];
/** These hard moments come second, because they need thousands of writes. */
const LONG_MOMENTS: readonly EpisodeId[] = ["catch-up-from-snapshot"];
/** Each of these adds a second problem to a moment that other episodes reach. */
const HARDER_MOMENTS: readonly EpisodeId[] = [
  "failure-during-snapshot",
  "fault-during-admin",
  "partition-on-slow-links",
];
/** Each maintenance operation writes its own files, which a node must recover whether or not it had finished. */
const AROUND_OPERATIONS: readonly EpisodeId[] = ["restart-after-admin", "fault-during-admin"];

/** The most urgent trials. Empty once all are done. */
export function untriedIn(setting: Setting, nodeCount: number, choices: Choices): readonly Trial[] {
  const { faults } = setting;
  const alone = faults.map((it): Trial => ({ item: it.name, id: "one-fault", faults: [it] }));
  const shapes = faults
    .filter((it) => it.name === "partition")
    .flatMap((it) =>
      it.targets.map(
        (shape): Trial => ({
          item: `partition ${shape}`,
          id: "one-partition",
          faults: [{ ...it, targets: [shape] }],
        }),
      ),
    );
  const rounds = [
    [
      ...trialsOf(HARD_MOMENTS, setting, nodeCount),
      ...operationTrials(["maintenance-under-load"], setting, nodeCount),
    ],
    trialsOf(LONG_MOMENTS, setting, nodeCount),
    [...trialsOf(nodeCount > 1 ? HARDER_MOMENTS : [], setting, nodeCount), ...alone],
    [...shapes, ...operationTrials(AROUND_OPERATIONS, setting, nodeCount)],
  ];
  const isDue = ({ faults, id, item }: Trial): boolean =>
    choices.countOf(TRIED, item) < 1 && isPossible(TEMPLATES[id], { ...setting, faults });
  return rounds.map((it) => it.filter(isDue)).find(({ length }) => length > 0) ?? [];
}

/** The items that an episode tries, each with the fault that must take effect for that. */
export function itemsOf(
  { name, id = name, steps }: Episode,
  nodeCount: number,
): ReadonlyMap<string, string> {
  const first = steps[0]?.fault;
  const items = new Map<string, string>();
  for (const { fault, target } of steps) {
    items.set(fault, fault);
    if (fault === "partition") items.set(`partition ${target}`, fault);
  }
  if (first) items.set(momentOf(id, nodeCount, faultNamed(first)), first);
  const [operation, last] = [steps[0]?.options?.operation, steps.at(-1)];
  // The last fault decides, because it may interrupt the operation.
  if (operation && last)
    items.set(momentOf(`${id}: operation ${operation}`, nodeCount), last.fault);
  return items;
}

export function operationsIn({ faults }: Setting): readonly string[] {
  return faults.flatMap((it) => it.operations ?? []);
}

/** Each of these episodes with each maintenance operation. */
function operationTrials(
  ids: readonly EpisodeId[],
  setting: Setting,
  nodeCount: number,
): readonly Trial[] {
  return operationsIn(setting).flatMap((operation) => {
    const faults = setting.faults
      .filter((it) => it.operations || !it.isAdminOperation)
      .map((it) => (it.operations ? { ...it, operations: [operation] } : it));
    return ids.map((id) => ({
      item: momentOf(`${id}: operation ${operation}`, nodeCount),
      id,
      faults,
    }));
  });
}

/** An episode that starts with an admin operation is tried with each kind. */
function trialsOf(
  ids: readonly EpisodeId[],
  { faults }: Setting,
  nodeCount: number,
): readonly Trial[] {
  const others = faults.filter((it) => !it.isAdminOperation);
  return ids.flatMap((id): Trial | Trial[] => {
    const firsts: readonly string[] = TEMPLATES[id].steps[0]?.faults.flat() ?? [];
    const operations = faults.filter((it) => it.isAdminOperation && firsts.includes(it.name));
    if (operations.length === 0) return { item: momentOf(id, nodeCount), id, faults };
    return operations.map((it) => ({
      item: momentOf(id, nodeCount, it),
      id,
      faults: [it, ...others],
    }));
  });
}

/** What a single node has been through says little about a cluster. */
function momentOf(id: string, nodeCount: number, first?: Fault<string>): string {
  return `${id}${first?.isAdminOperation ? `: ${first.name}` : ""}${nodeCount === 1 ? ", alone" : ""}`;
}
