import type { Json } from "../../../core/values/json.ts";
import { RW, WR, WW } from "../graph/graph.ts";
import { fits } from "../rows/predicate.ts";
import { type Constraints, detailOf, type Step } from "./constraints.ts";
import { isKnownOrder, type Part } from "./part.ts";

/**
 * Checks an open read against the versions of its key that precede it. If they do not explain it, returns the orders to blame,
 * of which at least one must be reversed: either the latest version follows the read, or a version that fits comes between the
 * two. The last step leads from the reader to itself, and stands for the contradiction.
 * @param chain the versions so far, starting with the initial one.
 * @param places by version: its index in the chain, if it is there.
 */
export function unexplainedRead(
  constraints: Constraints,
  read: number,
  chain: readonly number[],
  places: Int32Array,
): readonly Step[] | null {
  const { part } = constraints;
  const { accessCount, history, keys, open, ops, owners, transactions } = part;
  const observed = history.rows?.observed[ops[read] as number] ?? null;
  const isFit = (version: number) => fits(observed, valueAt(part, version, read));
  const needsLatest = constraints.seesLatest(read);
  const seen = chain.at(needsLatest ? -1 : 0) as number;
  if (needsLatest ? isFit(seen) : chain.some(isFit)) return null;
  const precedes = (first: number, second: number) =>
    constraints.hasRealTime &&
    (history.completedAt[transactions[owners[first] as number] as number] as number) <
      (history.invokedAt[transactions[owners[second] as number] as number] as number);
  const step = (first: number, second: number, detail: number): Step => ({
    from: constraints.commitOf(owners[first] as number),
    to: constraints.commitOf(owners[second] as number),
    detail,
    assumes: first === second ? null : [first, second],
  });
  const steps = seen < accessCount ? [step(seen, read, detailOf(WR, read))] : [];
  for (const write of open.writes[keys[read] as number] ?? []) {
    if (precedes(read, write)) break;
    const isEarlier = chain[places[write] as number] === write;
    if (isEarlier && needsLatest && (precedes(write, seen) || isKnownOrder(part, write, seen)))
      continue;
    if (owners[write] === owners[read] || !isFit(write)) continue;
    steps.push(
      isEarlier ? step(write, seen, detailOf(WW, seen)) : step(read, write, detailOf(RW, read)),
    );
  }
  return [...steps, step(read, read, detailOf(RW, read))];
}

function valueAt({ accessCount, history, ops }: Part, version: number, read: number): Json {
  const { opKeys, opVersions, rows, versionValues } = history;
  if (version < accessCount)
    return versionValues[opVersions[ops[version] as number] as number] ?? null;
  return rows?.initialValues[opKeys[ops[read] as number] as number] ?? null;
}
