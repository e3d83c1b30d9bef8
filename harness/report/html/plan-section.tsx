import type { RunData } from "../run-data.ts";
import { indentedJson } from "../text/operations.ts";
import { Section } from "./parts.tsx";

const PLAN_CHARS = 20_000;

/** Shows plan.json, which holds all parameters of the run. */
export function PlanSection({ data: { plan } }: { readonly data: RunData }) {
  return (
    <Section id="plan" title="Plan">
      {plan === null ? (
        <p>This run has no plan. Only its history is available.</p>
      ) : (
        <details>
          <summary>plan.json</summary>
          <pre>{indentedJson(plan, PLAN_CHARS)}</pre>
        </details>
      )}
    </Section>
  );
}
