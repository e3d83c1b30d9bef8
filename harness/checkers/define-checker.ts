import type { History, Operation } from "../core/history.ts";
import { type DraftFinding, renderFinding } from "../core/render.ts";
import type { Text } from "../core/text.ts";
import type { Anomalies, Checker } from "./checker.ts";
import { verdictOn } from "./findings.ts";
import { whyNothingIsProven } from "./nothing-succeeded.ts";

/** Something that must not be, and the operations that show it. */
export interface Violation {
  /** A short name for what kind of thing it is: `over-limit`. */
  readonly anomaly: string;
  /** What happened, in a sentence. To name the line of an operation, use the `text` tag and `opRef`. */
  readonly message: Text;
  readonly operations: readonly Operation[];
}

/** A checker, told by what breaks its rule. */
export interface CheckerOfViolations {
  readonly name: string;
  /** What its anomalies are, in a sentence or two each, by name. */
  readonly anomalies?: Anomalies;
  /** All that is wrong with a history, the worst first. */
  violations(history: History): Iterable<Violation> | Promise<Iterable<Violation>>;
}

/** A checker, told by what it finds. One that judges otherwise is written as a {@link Checker}, and handed through. */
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
      return verdictOn(findings, whyNothingIsProven(history), {});
    },
  };
}

function findingOf({ anomaly, message, operations }: Violation): DraftFinding {
  const ops = operations.flatMap(({ completion, invoke }) =>
    completion === null ? [invoke.index] : [invoke.index, completion.index],
  );
  return { anomaly, message, ops: ops.sort((a, b) => a - b) };
}
