import type { SkippedOperations } from "../../core/history/skipped.ts";
import { NEMESIS } from "../../core/ids.ts";
import type { Entry } from "./format.ts";
import { isKnownOperation } from "./records/outcomes.ts";

/** Completes the `what` of a step that has a value, and so might be a write that lacks its invocation. */
export const WITH_VALUE = " with a value";

/**
 * Drops the steps that a test's helper logged under a client's process, such as the start of a packet capture. Such a step
 * has a name that no checker knows, is never invoked, and either has no value or is always `info`.
 */
export function withoutHelperSteps(
  entries: readonly Entry[],
  tally: SkippedOperations,
): readonly Entry[] {
  const hasInvocations = entries.some((it) => it.type === "invoke" && it.process !== NEMESIS);
  const [all, ofClients] = [new Set<string>(), new Set<string>()];
  for (const { f, process, type, value = null } of entries) {
    if (process === NEMESIS) continue;
    all.add(f);
    const mayBeStep = hasInvocations
      ? type === "info" || (type !== "invoke" && value === null)
      : type === "info" && value === null;
    if (!mayBeStep) ofClients.add(f);
  }
  const steps = new Set([...all].filter((f) => !ofClients.has(f) && !isKnownOperation(f)));
  if (steps.size === 0 || steps.size === all.size) return entries;
  return entries.filter(({ f, line, process, value = null }) => {
    // The lines of a named process without invocations are skipped anyway, under its name.
    if (!steps.has(f) || typeof process !== "number") return true;
    const what = `step '${f}'${value === null ? "" : WITH_VALUE}`;
    const why = "it is never invoked, so it is treated as harness output";
    tally.add({ what, why, mayHide: false }, line);
    return false;
  });
}
