import type { FaultWindow } from "../../core/faults/faults.ts";
import type { History, Operation } from "../../core/history/history.ts";
import type { Op } from "../../core/history/op.ts";
import { NS_PER_S } from "../../core/ids.ts";
import type { Blame, Finding } from "../../core/verdicts/verdict.ts";
import { counterObserver } from "./counters.ts";
import { type Observer, observerOf } from "./observations.ts";

const LONGEST_LAG_NS = NS_PER_S;

/**
 * Finds the faults between the acknowledgment of a write and the first operation that contradicts it. A counterexample
 * often ends with a final read, long after the fault that did the damage. Null if the finding has no such write.
 */
export function blameFor(
  finding: Finding,
  history: History,
  bands: readonly FaultWindow[],
): Blame | null {
  const indexes = new Set(finding.ops);
  const involved = history.operations.filter(
    ({ completion, invoke }) => indexes.has(invoke.index) || indexes.has(completion?.index ?? -1),
  );
  const witness = involved.at(-1);
  if (witness === undefined) return null;
  const counter = counterObserver(witness, history.operations);
  for (const write of counter ? [counter.firstAdd] : involved.toReversed()) {
    const acknowledged = write.completion;
    if (acknowledged === null || acknowledged.index > witness.invoke.index) continue;
    const sees: Observer | null = counter?.sees ?? observerOf(write, witness, history.operations);
    if (sees?.(witness) !== false) continue;
    const { lastSeen, misses } = turningPoint(acknowledged, witness, sees, history);
    const fromNs = (lastSeen?.invoke ?? acknowledged).time;
    const between = (until: Operation) =>
      bands.filter(
        (band) =>
          band.fromNs <= (until.completion ?? until.invoke).time &&
          (band.toNs === null || band.toNs > fromNs),
      );
    const [first = witness] = misses;
    const at = misses.findIndex((it) => between(it).length > 0);
    // A replica may miss a write merely because it lags. The write was then lost in the next fault.
    const isLag = misses.slice(0, at).every((it) => mayLag(it, write));
    const missed = (isLag && misses[at]) || first;
    const faults = between(missed);
    // An operation that waited through the start of a fault missed the write only when it completed.
    const hasWaited = faults.some((band) => band.fromNs > missed.invoke.time);
    return {
      acknowledged: acknowledged.index,
      ...(lastSeen !== null && { lastSeen: lastSeen.invoke.index }),
      contradicted: ((hasWaited && missed.completion) || missed.invoke).index,
      ...(counter !== null && { isCounter: true }),
      faults: faults.map(({ description, fault, fromNs: startNs, nodes, toNs }) => {
        return { fault, description, nodes, fromNs: startNs, toNs };
      }),
    };
  }
  return null;
}

/** The last operation before the witness that saw the write, and the later ones that missed it. */
function turningPoint(acknowledged: Op, witness: Operation, sees: Observer, history: History) {
  let lastSeen: Operation | null = null;
  let misses: Operation[] = [];
  for (const operation of history.operations) {
    if (operation === witness) break;
    if (operation.invoke.index < acknowledged.index) continue;
    const isSeen = sees(operation);
    if (isSeen === true) [lastSeen, misses] = [operation, []];
    else if (isSeen === false) misses.push(operation);
  }
  return { lastSeen, misses: [...misses, witness] };
}

/** Whether the read came soon after the write, and from another node than the one that acknowledged it. */
function mayLag(read: Operation, write: Operation): boolean {
  const placeOf = ({ completion, invoke }: Operation) => completion?.node ?? invoke.process;
  const afterNs = read.invoke.time - (write.completion ?? write.invoke).time;
  return placeOf(read) !== placeOf(write) && afterNs <= LONGEST_LAG_NS;
}
