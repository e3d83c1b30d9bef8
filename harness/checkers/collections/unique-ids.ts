import type { Op } from "../../core/history/op.ts";
import { canonicalJson } from "../../core/values/json.ts";
import type { Checker } from "../../core/verdicts/checker.ts";
import type { DraftFinding } from "../../core/verdicts/render.ts";
import { renderFinding } from "../../core/verdicts/render.ts";
import { opRef, text } from "../../core/verdicts/text.ts";
import type { Finding } from "../../core/verdicts/verdict.ts";
import { verdictOn } from "../findings.ts";
import type { NamedChecker } from "../named-checker.ts";
import { whyNothingIsProven } from "../nothing-succeeded.ts";

export const UNIQUE_IDS: NamedChecker = {
  name: "unique-ids",
  summary: "no id is generated twice",
  create: () => uniqueIds(),
};

/** Checks that all generated ids, of any JSON type, are distinct. */
export function uniqueIds(): Checker {
  return {
    name: "unique-ids",
    anomalies: { "duplicated-id": "Two requests got the same id." },
    async check(history) {
      const first = new Map<string, Op>();
      const findings: Finding[] = [];
      let acknowledged = 0;
      for (const { invoke, completion } of history.operations) {
        if (invoke.f !== "generate" || completion?.type !== "ok") continue;
        acknowledged++;
        const id = canonicalJson(completion.value);
        const earlier = first.get(id);
        if (earlier === undefined) first.set(id, completion);
        else findings.push(renderFinding(duplicated(id, earlier, completion), history));
      }
      const details = {
        attempted: history.operations.filter(({ invoke }) => invoke.f === "generate").length,
        acknowledged,
        duplicated: findings.length,
      };
      const reason = `${findings.length} of ${acknowledged} ids are duplicates: ${findings[0]?.message}`;
      return verdictOn(findings, whyNothingIsProven(history), { details }, reason);
    },
  };
}

function duplicated(id: string, earlier: Op, later: Op): DraftFinding {
  const from = ({ node, process }: Op) => node ?? `process ${process}`;
  return {
    anomaly: "duplicated-id",
    message: text`${from(earlier)} returned ${id} (${opRef(earlier.index)}), and ${from(later)} returned it again (${opRef(later.index)})`,
    ops: [earlier.index, later.index].sort((a, b) => a - b),
  };
}
