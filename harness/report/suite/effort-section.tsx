import type { Trend } from "../../core/suites/suite-run-result.ts";
import { countText, shareText } from "../../core/text/numbers.ts";
import { Section, Tiles } from "../html/parts.tsx";

/** Shows how much was tested. A silent drop between suite runs means that the test has become weaker. */
export function EffortSection({ trend: { effort, medianOps } }: { readonly trend: Trend }) {
  const latest = effort.at(-1);
  if (!latest) return null;
  const { faultsVerified, indeterminate, ops } = latest;
  const median = medianOps === null ? null : countText(medianOps);
  return (
    <Section id="effort" title="Test effort">
      <Tiles
        tiles={[
          ["operations", countText(ops)],
          ...(median === null ? [] : [["median of earlier suite runs", median] as const]),
          ["indeterminate", shareText((indeterminate ?? 0) * ops, ops)],
          ["faults verified", countText(faultsVerified)],
        ]}
      />
    </Section>
  );
}
