import { groupBy } from "../../core/history/history.ts";
import type { Op } from "../../core/history/op.ts";
import type { DraftFinding } from "../../core/verdicts/render.ts";
import { joinText, opRef, text } from "../../core/verdicts/text.ts";
import type { LogHistory } from "./log-history.ts";

/** Anomalies that need transactions with both sends and polls. */
export const TRANSACTION_LOG_ANOMALIES = {
  "precommitted-read": "A transaction polled its own message before it had committed.",
  G1c: "Transactions polled each other's messages in a cycle, so one of them read an uncommitted message.",
} as const;

/** A transaction polled a message of a transaction. Both are given by their invocations. */
interface Dependency {
  readonly reader: Op;
  readonly writer: Op;
  readonly key: string;
  readonly message: string;
}

/** Every transaction that polled its own message, and one cycle of transactions that polled each other's. */
export function readCycles(logs: readonly LogHistory[]): readonly DraftFinding[] {
  const dependencies = logs.flatMap(dependenciesIn);
  const own = dependencies.filter(({ reader, writer }) => reader === writer);
  const cycle = cycleIn(dependencies.filter(({ reader, writer }) => reader !== writer));
  return [
    ...own.map((one) => finding("precommitted-read", [one])),
    ...(cycle.length > 0 ? [finding("G1c", cycle)] : []),
  ];
}

function dependenciesIn({ key, polls, sends }: LogHistory): readonly Dependency[] {
  const writers = new Map(
    sends
      .filter(({ invoke }) => invoke.f === "txn")
      .map(({ invoke, message }) => [message, invoke]),
  );
  return polls
    .filter(({ invoke }) => invoke.f === "txn")
    .flatMap(({ invoke: reader, pairs }) =>
      pairs.flatMap(([, message]) => {
        const writer = writers.get(message);
        return writer === undefined ? [] : [{ reader, writer, key, message }];
      }),
    );
}

/** Depth-first search with an explicit stack, because a chain of transactions can be as long as the history. */
function cycleIn(dependencies: readonly Dependency[]): readonly Dependency[] {
  const unvisited = groupBy(dependencies, ({ reader }) => reader);
  for (const start of unvisited.keys()) {
    const path: Dependency[] = [];
    const depths = new Map([[start, 0]]);
    while (depths.size > 0) {
      const current = path.at(-1)?.writer ?? start;
      const next = unvisited.get(current)?.pop();
      if (next === undefined) {
        depths.delete(current);
        path.pop();
        continue;
      }
      path.push(next);
      const depth = depths.get(next.writer);
      if (depth !== undefined) return path.slice(depth);
      depths.set(next.writer, path.length);
    }
  }
  return [];
}

function finding(anomaly: string, steps: readonly Dependency[]): DraftFinding {
  const lines = steps.map(
    ({ key, message, reader, writer }) =>
      text`the transaction at ${opRef(reader.index)} polled ${message} from log ${key}, which ${reader === writer ? "it sent itself" : text`the transaction at ${opRef(writer.index)} sent`}`,
  );
  const ops = steps.map(({ reader }) => reader.index).sort((a, b) => a - b);
  return { anomaly, message: joinText(lines, "\n"), ops };
}
