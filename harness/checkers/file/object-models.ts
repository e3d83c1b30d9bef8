import type { History } from "../../core/history/history.ts";
import { CONSISTENCY_MODELS } from "../../core/verdicts/consistency.ts";
import { LINEARIZABLE } from "../linearizability/linearizable.ts";
import { SCANS } from "../linearizability/scans.ts";
import { CHECKERS } from "../registry.ts";
import type { HistoryOptions } from "./check-options.ts";
import { dataTypeOf, REGISTERS } from "./data-type.ts";

/** Whether `--consistency-models` names only single-object models, as it may in a run. */
export function namesObjectModels({ consistencyModels: names = [] }: HistoryOptions): boolean {
  return (
    names.length > 0 && names.every((name) => CONSISTENCY_MODELS.some((it) => it === name.trim()))
  );
}

/** Turns such models into claims, unless the history is of transactions, where `causal` means another model. */
export function withObjectModels(history: History, options: HistoryOptions): HistoryOptions {
  const { consistencyModels = [], ...rest } = options;
  const claimsAtomicScans =
    String(consistencyModels) === "strict-serializable" &&
    SCANS.some((it) => history.lines.fNames.includes(it)) &&
    dataTypeOf(history, null) === REGISTERS;
  if (claimsAtomicScans && !options.model) return { ...rest, model: "atomic-scans" };
  if (!namesObjectModels(options)) return options;
  const claims = [...(options.claims ?? []), ...consistencyModels];
  const [checker] = options.checkers ?? [
    options.model ? LINEARIZABLE.name : dataTypeOf(history, options.initial ?? null).checker,
  ];
  if (claims.every((it) => it === checker)) return rest;
  const { uses = [] } = CHECKERS.find(({ name }) => name === checker) ?? {};
  return checker === LINEARIZABLE.name || uses.includes("claims") ? { ...rest, claims } : options;
}
