import { NS_PER_MS } from "../../core/ids.ts";
import { countOf, durationText } from "../../core/text/numbers.ts";
import { oneLine } from "../../core/text/visible.ts";
import type { Blocking } from "../../core/verdicts/blocking.ts";

const MAX_KEYS = 8;

/** Describes the keys that in-doubt transactions blocked, the longest wait, and the node it waited for. */
export function blockingText({ byKey, longest, longestMs, transactions }: Blocking): string {
  const [first] = longest;
  const worst =
    first === undefined
      ? ""
      : `, ${keysText(first.keys)} on ${oneLine(first.node, 30)} ${waitText(first)}`;
  return `${countOf(transactions, "in-doubt transaction")} blocked ${keysText(Object.keys(byKey))}; longest ${durationText(longestMs * NS_PER_MS)}${worst}`;
}

/** `waiting for n2 (kill)`: the awaited node and the faults that affected it. */
export function waitText({
  faults,
  isOpen,
  waitingFor,
}: Pick<Blocking["longest"][number], "faults" | "isOpen" | "waitingFor">): string {
  const node = oneLine(waitingFor, 30);
  const why = faults.length === 0 ? "" : ` (${faults.join(", ")})`;
  return `waiting for ${node}${why}${isOpen ? " until the run ended" : ""}`;
}

function keysText(keys: readonly string[]): string {
  const shown = keys.slice(0, MAX_KEYS).map((key) => oneLine(key, 30));
  const more = keys.length > shown.length ? ` and ${keys.length - shown.length} more` : "";
  return `${keys.length === 1 ? "key" : "keys"} ${shown.join(", ")}${more}`;
}
