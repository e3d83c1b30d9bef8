import type { History } from "../../core/history/history.ts";
import { historyIn } from "../../history/reading/read-history.ts";

/** One operation in EDN: the invocation and the completion on a line each. `more` holds further fields for both. */
export function ednOp(
  process: number,
  f: string,
  value = "nil",
  {
    more = "",
    result = value,
    type = "ok",
  }: { result?: string; type?: string; more?: string } = {},
): string {
  return [
    `{:process ${process} :type :invoke :f :${f} :value ${value} ${more}}`,
    `{:process ${process} :type :${type} :f :${f} :value ${result} ${more}}`,
  ].join("\n");
}

/** The history of an EDN file with these operations, `stepMs` apart. */
export function ednHistory(operations: readonly string[], stepMs = 1): History {
  const lines = operations.join("\n").split("\n");
  const timed = lines.map((line, at) => `{:time ${at * stepMs * 1e6} ${line.slice(1)}`);
  return historyIn(timed.join("\n"), "history.edn");
}
