import { z } from "zod";
import { modelsThat, strongestText, whatHoldsText } from "../../core/verdicts/ladder-text.ts";
import { ladderOfRun } from "../facts/run-ladder.ts";
import type { RunData } from "../run-data.ts";
import type { Line } from "../text/terminal-line.ts";

/** Enough rows for all model names at 80 columns. A truncated name would hide a result. */
const MODEL_ROWS = 4;

/** The consistency models that the history satisfies, if they were checked. The report also lists undecided models. */
export function ladderLines({ verdict }: RunData): readonly Line[] {
  const ladder = ladderOfRun(verdict);
  if (ladder === null) return unclaimedLines(verdict);
  const violated = modelsThat(ladder, false);
  return [
    {
      label: "models",
      text:
        verdict.valid === false
          ? `despite the violation, ${whatHoldsText(ladder)}`
          : `strongest satisfied: ${strongestText(ladder)}`,
      rows: MODEL_ROWS,
      spare: true,
    },
    ...violatedLine(violated),
  ];
}

const modelsSchema = z.object({ models: z.record(z.string(), z.unknown()) });

/** What a checker saw that violates only models that the system does not claim, such as lost writes. */
function unclaimedLines({ checkers }: RunData["verdict"]): readonly Line[] {
  return Object.values(checkers).flatMap(({ details, reason, valid }) => {
    const outcomes = Object.values(modelsSchema.safeParse(details).data?.models ?? {});
    if (valid !== true || reason === undefined || !outcomes.includes(false)) return [];
    return [{ label: "observed", text: reason, rows: 2 }];
  });
}

function violatedLine(models: readonly string[]): readonly Line[] {
  if (models.length === 0) return [];
  return [{ label: "", text: `violated: ${models.join(", ")}`, rows: MODEL_ROWS, spare: true }];
}
