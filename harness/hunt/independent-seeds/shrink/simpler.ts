import type { ScheduledOperation } from "../../../core/faults/schedule.ts";
import type { Plan } from "../../../core/plans/plan.ts";
import { canonicalJson, type Json } from "../../../core/values/json.ts";
import { faultNamed } from "../../../nemesis/faults/registry.ts";
import type { Search } from "./search.ts";

export const QUIET: readonly Partial<Plan>[] = [
  { latency: { kind: "none", meanMs: 0 } },
  { lossPpm: 0 },
  { duplicatePpm: 0 },
  { reorderPpm: 0 },
  { diskLatencyMs: 0 },
];

/** Removes the background noise of the network and the disks, one kind at a time. */
export async function quietNoise(search: Search): Promise<void> {
  for (const quiet of QUIET) await search.try(quiet);
}

/** Reduces the nodes, blocked links and impairments of each fault. */
export async function weakenFaults(search: Search): Promise<void> {
  for (let at = 0; at < search.schedule.faults.length; at++) while (await weaken(search, at));
}

async function weaken(search: Search, at: number): Promise<boolean> {
  const { schedule } = search;
  const fault = schedule.faults[at];
  if (fault === undefined) return false;
  const changes = [...faultNamed(fault.fault).shrinking.smaller(fault.value)].map((value) => ({
    schedule: { ...schedule, faults: schedule.faults.with(at, { ...fault, value }) },
  }));
  return (await search.tryFirst(changes)) !== null;
}

/** Renumbers written values from 1 and keys from 0, in order of appearance. */
export async function simplifyValues(search: Search): Promise<void> {
  const { schedule } = search;
  const values = numbering(1);
  const keys = numbering(0);
  const operations = schedule.operations.map((operation): ScheduledOperation => {
    const { key, value } = operation;
    const simple = { ...operation, value: renumbered(value, values) };
    return typeof key === "number" ? { ...simple, key: keys(key) } : simple;
  });
  await search.try({ schedule: { ...schedule, operations } });
}

function numbering(first: number): (value: number) => number {
  const numbers = new Map<string, number>();
  return (value) => {
    const name = canonicalJson(value);
    const number = numbers.get(name) ?? first + numbers.size;
    numbers.set(name, number);
    return number;
  };
}

/** Also renumbers inside arrays, such as the two values of a cas. */
function renumbered(value: Json, numberOf: (value: number) => number): Json {
  if (typeof value === "number") return numberOf(value);
  return Array.isArray(value) ? value.map((each: Json) => renumbered(each, numberOf)) : value;
}
