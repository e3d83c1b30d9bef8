import { z } from "zod";
import { modelsBrokenBy } from "../../harness/checkers/transactions/models.ts";
import { type History, outcomeOf } from "../../harness/core/history/history.ts";
import { membersOf } from "../../harness/core/values/json.ts";
import { START_BALANCE } from "../../harness/core/verdicts/accounts.ts";
import type { Checker } from "../../harness/core/verdicts/checker.ts";
import { type ClaimedModel, transactionModelsIn } from "../../harness/core/verdicts/consistency.ts";
import { type DraftFinding, renderFinding } from "../../harness/core/verdicts/render.ts";
import { opRef, text } from "../../harness/core/verdicts/text.ts";

const transferSchema = z.object({ from: z.number(), to: z.number(), amount: z.number() });

/** The sums of what some transfers added to each account, and took from it. */
type Flows = Readonly<Record<string, { readonly added: number; readonly taken: number }>>;

/**
 * A transfer that is lost or applied twice keeps the total. Under a model with real-time order, this also compares each
 * balance with the transfers.
 */
export function withBalances(totals: Checker, claimed: readonly ClaimedModel[] | null): Checker {
  const models = transactionModelsIn(claimed) ?? ["strict-serializable"];
  const violated = models.filter((it) => modelsBrokenBy(["G-single-realtime"]).has(it));
  if (violated.length === 0) return totals;
  return {
    ...totals,
    anomalies: {
      ...totals.anomalies,
      "wrong-balance": "The transfers cannot explain the balance of an account.",
    },
    async check(history, budget) {
      const result = await totals.check(history, budget);
      const draft = result.valid === true ? firstWrongBalance(history) : null;
      if (draft === null) return result;
      const finding = renderFinding(draft, history);
      const broken = Object.fromEntries(violated.map((it) => [it, false]));
      return {
        ...result,
        valid: false,
        reason: `${violated.join(", ")} cannot hold: ${finding.message}`,
        findings: [finding],
        details: { ...result.details, models: { ...membersOf(result.details?.models), ...broken } },
      };
    },
  };
}

/** A read has every transfer that was acknowledged before it started, and none that started after it completed. */
function firstWrongBalance({ operations }: History): DraftFinding | null {
  const events = operations
    .filter((it) => outcomeOf(it) !== "fail")
    .flatMap(({ completion, invoke }) => [
      { invoke, line: invoke },
      ...(completion?.type === "ok" ? [{ invoke, line: completion }] : []),
    ])
    .sort((a, b) => a.line.index - b.line.index);
  const certainAt = new Map<number, Flows>();
  let [certain, possible]: [Flows, Flows] = [{}, {}];
  for (const { invoke, line } of events) {
    const transfer = invoke.f === "transfer" && transferSchema.safeParse(invoke.value).data;
    if (transfer && line === invoke) possible = after(possible, transfer);
    else if (transfer) certain = after(certain, transfer);
    else if (line === invoke) certainAt.set(invoke.index, certain);
    else
      for (const [account, balance] of Object.entries(membersOf(line.value))) {
        const [sure, most] = [certainAt.get(invoke.index)?.[account], possible[account]];
        const low = START_BALANCE + (sure?.added ?? 0) - (most?.taken ?? 0);
        const high = START_BALANCE + (most?.added ?? 0) - (sure?.taken ?? 0);
        if (Number(balance) >= low && Number(balance) <= high) continue;
        const expected = low === high ? `${low}` : `${low} to ${high}`;
        const message = text`the read at ${opRef(line.index)} found ${Number(balance)} in account ${account}, but the transfers until then leave ${expected}`;
        return { anomaly: "wrong-balance", message, ops: [invoke.index, line.index] };
      }
  }
  return null;
}

function after(flows: Flows, { amount, from, to }: z.infer<typeof transferSchema>): Flows {
  const { [from]: source = { added: 0, taken: 0 }, [to]: target = { added: 0, taken: 0 } } = flows;
  return {
    ...flows,
    [from]: { ...source, taken: source.taken + amount },
    [to]: { ...target, added: target.added + amount },
  };
}
