import type { Op } from "../../harness/core/history/op.ts";
import { canonicalJson, type Json } from "../../harness/core/values/json.ts";
import type { DraftFinding } from "../../harness/core/verdicts/render.ts";
import { joinText, opRef, text } from "../../harness/core/verdicts/text.ts";

/** A finding that states `what` a read returned, and then the updates that contradict it. */
export function wrongRead(
  anomaly: string,
  what: string,
  { invoke, completion }: { readonly invoke: Op; readonly completion: Op },
  key: Json,
  ...updates: readonly { readonly invoke: Op; readonly outcome: string }[]
): DraftFinding {
  const where = text`process ${completion.process} at ${completion.node ?? "the cluster"}, ${opRef(completion.index)}`;
  const steps = updates.map(({ invoke: { f, index, process, value }, outcome }) => {
    const verb = f === "add" || f === "remove" ? f : "wrote";
    return text`process ${process} ${verb} ${canonicalJson(value)}: ${outcome} (${opRef(index)})`;
  });
  const ops = [invoke.index, completion.index, ...updates.map((update) => update.invoke.index)];
  return {
    anomaly,
    message: joinText(
      [text`A read of key ${canonicalJson(key)} returned ${what} (${where}).`, ...steps],
      "\n",
    ),
    ops: [...new Set(ops)].sort((a, b) => a - b),
    key,
  };
}
