import type { History, Operation } from "../core/history/history.ts";
import type { Anomalies, Checker } from "../core/verdicts/checker.ts";
import { type DraftFinding, renderFinding } from "../core/verdicts/render.ts";
import type { Text } from "../core/verdicts/text.ts";
import type { Measurement } from "../core/verdicts/verdict.ts";
import { verdictOn } from "./findings.ts";
import { whyNothingIsProven } from "./nothing-succeeded.ts";

/** A violation of a rule, with the operations that show it. */
export interface Violation {
  /** A short name for the type of violation, such as `over-limit`. */
  readonly anomaly: string;
  /** Tells different failures of this type apart, in hunts and in `knownFailures`. It must not contain varying values. */
  readonly group?: string;
  /** What happened, in a sentence. To name the line of an operation, use the `text` tag and `opRef`. */
  readonly message: Text;
  readonly operations: readonly Operation[];
}

/** A checker that is defined by a function that lists violations. */
export interface CheckerOfViolations {
  readonly name: string;
  readonly anomalies?: Anomalies;
  /** Returns all violations in a history, the most severe first. */
  violations(history: History): Iterable<Violation> | Promise<Iterable<Violation>>;
  /** Returns figures for the terminal summary and the HTML report. Default: none. */
  measurements?(history: History): Iterable<Measurement>;
}

/** Builds a checker from a `violations` function. A full {@link Checker} is returned unchanged. */
export function defineChecker(definition: Checker | CheckerOfViolations): Checker {
  if ("check" in definition) return definition;
  const { name, anomalies = {} } = definition;
  return {
    name,
    anomalies,
    async check(history) {
      const findings = [...(await definition.violations(history))].map((violation) =>
        renderFinding(findingOf(violation), history),
      );
      const measurements = [...(definition.measurements?.(history) ?? [])];
      return {
        ...verdictOn(findings, whyNothingIsProven(history), {}),
        ...(measurements.length > 0 && { measurements }),
      };
    },
  };
}

function findingOf({ anomaly, group, message, operations }: Violation): DraftFinding {
  const ops = operations.flatMap(({ completion, invoke }) =>
    completion === null ? [invoke.index] : [invoke.index, completion.index],
  );
  return { anomaly, ...(group && { group }), message, ops: ops.sort((a, b) => a - b) };
}
