import type { NodeId, Process } from "../../core/ids.ts";
import type { Json } from "../../core/values/json.ts";
import type { DraftFinding } from "../../core/verdicts/render.ts";
import { joinText, type Text } from "../../core/verdicts/text.ts";

/** A finding about one set, counter or queue. @param lines history indexes, in any order. */
export function finding<Anomaly extends string>(
  { key }: { readonly key: Json | undefined },
  anomaly: Anomaly,
  lines: readonly number[],
  steps: readonly Text[],
): DraftFinding & { readonly anomaly: Anomaly } {
  const ops = [...new Set(lines)].sort((a, b) => a - b);
  return { anomaly, message: joinText(steps, "\n"), ops, ...(key !== undefined && { key }) };
}

/** `process 3 at n1` */
export function clientText(process: Process, node: NodeId | undefined): string {
  return node === undefined ? `process ${process}` : `process ${process} at ${node}`;
}
