import { displayFaultName } from "../../core/faults/fault-types.ts";
import type { History } from "../../core/history/history.ts";
import { type HarnessNote, harnessNotes, notedLines } from "../../core/history/notes.ts";
import type { Op } from "../../core/history/op.ts";
import { UNMET_GOALS } from "../../core/history/sometimes.ts";
import { NS_PER_S } from "../../core/ids.ts";
import type { Checker } from "../../core/verdicts/checker.ts";
import type { NotTested } from "../../core/verdicts/not-tested.ts";
import { type Finding, withDoubts } from "../../core/verdicts/verdict.ts";
import { faultBehind } from "./excused.ts";

type Violation = Extract<HarnessNote, { note: "invariant" }>;

const MAX_LISTED = 20;

/**
 * Reports the first violation of each invariant or assertion inside the nodes, and the assertions that never held.
 * A history without a violation is valid, so the caller must know whether invariants were monitored at all.
 */
export function invariants(): Checker {
  return {
    name: "invariants",
    async check(history) {
      const findings = new Map<string, Finding>();
      const explained = new Map<string, string>();
      for (const { op, note } of notedLines(history)) {
        if (note.note !== "invariant" || findings.has(note.name)) continue;
        const { name, sdk } = note;
        const fault = sdk?.isAboutIo ? diskFaultBehind(note, op, history) : undefined;
        const time = sdk
          ? `, ${sdk.isLate ? "at most " : ""}${(op.time / NS_PER_S).toFixed(2)} s into the run`
          : "";
        if (fault)
          explained.set(
            name,
            `The fault '${displayFaultName(fault)}' explains the failed assertion "${name}".`,
          );
        else
          findings.set(name, {
            anomaly: name,
            ...(sdk && { name: `invariants/${name}` }),
            message: note.message + time,
            ops: [op.index],
          });
      }
      const {
        neverHeld = [],
        unchecked,
        warnings = [],
      } = harnessNotes(history).find((it) => it.note === "assertions") ?? {};
      const gap = unchecked && `Not all assertions were checked: ${unchecked}.`;
      const unlisted = neverHeld.length - MAX_LISTED;
      const unmet = [
        ...neverHeld.slice(0, MAX_LISTED).map((it) => `The assertion "${it}" never held.`),
        ...(unlisted > 0 ? [`Another ${unlisted} never held. See verdict.json.`] : []),
      ];
      const notTested = [...(gap ? [gap] : []), ...warnings, ...explained.values(), ...unmet].map(
        (message): NotTested => ({
          kind: "assertion",
          ...(unmet.includes(message) && { subject: UNMET_GOALS }),
          message,
        }),
      );
      const listed = notTested.length > 0 && { notTested };
      const [first] = findings.values();
      const failed = first && { reason: `${first.message}.`, findings: [...findings.values()] };
      return withDoubts({ valid: !failed, ...failed, ...listed }, gap ? [{ reason: gap }] : []);
    },
  };
}

function diskFaultBehind({ node, sdk }: Violation, op: Op, history: History): string | undefined {
  const failure = { node: sdk?.isProgram ? null : node, op, isLate: sdk?.isLate === true };
  return faultBehind({ ...failure, symptoms: ["disk-error"] }, history)?.fault;
}
