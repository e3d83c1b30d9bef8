import type { Finding } from "../../../core/verdicts/verdict.ts";
import { columnsOf } from "../register-history/columns.ts";
import { explainContradiction } from "../register-history/explanation.ts";
import {
  findingOf,
  type ModelResult,
  resultFromFindings,
  thinAirFindings,
} from "../register-history/model-result.ts";
import type { RegisterHistory } from "../register-history/register-history.ts";
import { smallestBroken } from "../register-history/restrict.ts";
import { type BaseOrder, programOrder } from "./base-order.ts";
import { type BrokenView, findBrokenView, isBrokenView } from "./find-broken-view.ts";
import { groundsOf } from "./witness.ts";

/**
 * Checks PRAM (Lipton and Sandberg 1988), also called FIFO consistency. For each session, there must be an order of its
 * own operations and all writes that preserves every session's program order, and in which each of its reads returns
 * the latest write.
 */
export function pram(history: RegisterHistory): ModelResult {
  const broken = findBrokenView(baseOf(history));
  const findings = broken === null ? [] : [findingFor(history, broken)];
  return resultFromFindings("pram", [...thinAirFindings(history), ...findings]);
}

function baseOf(history: RegisterHistory): BaseOrder {
  return programOrder(history, columnsOf(history));
}

function findingFor(history: RegisterHistory, { base, cycle, view }: BrokenView): Finding {
  const { session } = view;
  const grounds = groundsOf(base, view, cycle, () => []);
  const small = smallestBroken(history, grounds, (part) => isBrokenView(baseOf(part), session));
  const steps = explainContradiction(small, {
    order: { writesAndSession: session },
    readers: small.sessions[session] ?? [],
    readsBuildUp: true,
  });
  const summary = `no order of all writes explains what session ${session} read`;
  const anomaly = view.broken?.kind === "initial" ? "initial-read-after-write" : "view-cycle";
  return findingOf(small, anomaly, small.ops, [summary, ...steps]);
}
