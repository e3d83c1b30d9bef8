import type {
  Schedule,
  ScheduledFault,
  ScheduledOperation,
} from "../../../core/faults/schedule.ts";
import type { Plan } from "../../../core/plans/plan.ts";
import { canonicalJson } from "../../../core/values/json.ts";
import { ddminInBatches } from "../../ddmin.ts";
import type { Search } from "./search.ts";

/** Removes faults until every remaining one is needed. */
export async function dropFaults(search: Search): Promise<void> {
  await ddminInBatches(search.schedule.faults, (subsets) =>
    tryEach(search, subsets, (faults) => ({ faults })),
  );
}

/** With more faults, there are too many pairs to try. */
const MAX_FAULTS_TO_PAIR = 10;

/** Removes faults in pairs, or merges two of a type. If one undoes the other, neither can be removed alone. */
export async function pairFaults(search: Search): Promise<void> {
  const tries = async (listsOf: typeof withoutPairs): Promise<boolean> =>
    (await tryEach(search, listsOf(search.schedule.faults), (faults) => ({ faults }))) !== null;
  while (search.schedule.faults.length <= MAX_FAULTS_TO_PAIR && (await tries(withoutPairs)));
  while (await tries(withMerged));
}

function* withoutPairs(faults: readonly ScheduledFault[]): Iterable<readonly ScheduledFault[]> {
  for (const [at, first] of faults.entries())
    for (const second of faults.slice(at + 1))
      yield faults.filter((fault) => fault !== first && fault !== second);
}

function* withMerged(faults: readonly ScheduledFault[]): Iterable<readonly ScheduledFault[]> {
  for (const [at, first] of faults.entries()) {
    const second = faults.slice(at + 1).find(({ fault }) => fault === first.fault);
    if (second === undefined) continue;
    const rest = faults.filter((fault) => fault !== first && fault !== second);
    const { startAtMs } = first;
    const stopAtMs = Math.max(first.stopAtMs, second.stopAtMs);
    for (const { fault, value } of [first, second])
      yield [...rest, { fault, value, startAtMs, stopAtMs }];
  }
}

/** Removes operations: first all operations on a key, then large groups, then single ones. */
export async function dropOperations(search: Search): Promise<void> {
  await dropGroups(search, ({ key = null }) => canonicalJson(key));
  await ddminInBatches(search.schedule.operations, (subsets) =>
    tryEach(search, subsets, (operations) => ({ operations })),
  );
}

/** Removes clients along with all their operations. */
export async function dropClients(search: Search): Promise<void> {
  await dropGroups(search, ({ thread }) => String(thread));
}

/** Removes whole groups of operations. Operations with the same `nameOf` result form a group. */
async function dropGroups(
  search: Search,
  nameOf: (operation: ScheduledOperation) => string,
): Promise<void> {
  const names = [...new Set(search.schedule.operations.map(nameOf))];
  await ddminInBatches(names, (subsets) =>
    tryEach(search, subsets, (kept) => {
      const isKept = new Set(kept);
      return { operations: search.schedule.operations.filter((each) => isKept.has(nameOf(each))) };
    }),
  );
}

/** Tries one change of the schedule for each item, as {@link Search.tryFirst} does. */
export function tryEach<T>(
  search: Search,
  items: Iterable<T>,
  changeOf: (item: T) => Partial<Schedule>,
): Promise<number | null> {
  function* changes(): Iterable<Partial<Plan>> {
    for (const item of items) yield { schedule: { ...search.schedule, ...changeOf(item) } };
  }
  return search.tryFirst(changes());
}
