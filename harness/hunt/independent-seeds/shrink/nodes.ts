import type { NodeId } from "../../../core/ids.ts";
import type { Plan } from "../../../core/plans/plan.ts";
import type { Search } from "./search.ts";

/** With fewer nodes, a majority is the whole cluster, which is not a realistic deployment. */
const MIN_NODES = 3;

/** Removes nodes, two at a time and then singly, down to three. Clients stay connected to the same nodes. */
export async function dropNodes(search: Search): Promise<void> {
  // The definition decides how many nodes each role has.
  if (search.plan.roles) return;
  for (const count of [2, 1]) {
    const mayDrop = (): boolean => search.plan.nodes.length - count >= MIN_NODES;
    while (mayDrop() && (await dropSome(search, count)));
  }
}

/** Gives clients the smallest numbers that keep them connected to the same nodes. */
export async function renumberClients(search: Search): Promise<void> {
  if (!search.plan.roles) await search.try(withNodes(search, search.plan.nodes));
}

async function dropSome(search: Search, count: number): Promise<boolean> {
  const { nodes } = search.plan;
  const rests = groupsOf(nodes, count).map((left) => nodes.filter((node) => !left.includes(node)));
  return (await search.tryFirst(rests.map((rest) => withNodes(search, rest)))) !== null;
}

/** All groups of `count` (one or two) nodes, starting with the last nodes. */
function groupsOf(nodes: readonly NodeId[], count: number): readonly (readonly NodeId[])[] {
  const order = nodes.toReversed();
  if (count === 1) return order.map((node) => [node]);
  return order.flatMap((node, at) => order.slice(at + 1).map((other) => [node, other]));
}

/** Thread t uses node t modulo the node count. A thread whose node was removed gets the smallest free number. */
function withNodes({ plan, schedule }: Search, nodes: readonly NodeId[]): Partial<Plan> {
  const threads = [...new Set(schedule.operations.map(({ thread }) => thread))];
  threads.sort((a, b) => a - b);
  const numbers = new Map<number, number>();
  const taken = new Set<number>();
  const give = (thread: number, isFit: (number: number) => boolean): void => {
    let number = 0;
    while (taken.has(number) || !isFit(number)) number++;
    taken.add(number);
    numbers.set(thread, number);
  };
  const homeOf = (thread: number): number =>
    nodes.indexOf(plan.nodes[thread % plan.nodes.length] ?? "");
  for (const thread of threads) {
    const home = homeOf(thread);
    if (home >= 0) give(thread, (number) => number % nodes.length === home);
  }
  for (const thread of threads) if (homeOf(thread) < 0) give(thread, () => true);
  const operations = schedule.operations.map((operation) => ({
    ...operation,
    thread: numbers.get(operation.thread) ?? operation.thread,
  }));
  const concurrency = Math.max(1, ...[...taken].map((number) => number + 1));
  return { nodes, concurrency, schedule: { ...schedule, operations } };
}
