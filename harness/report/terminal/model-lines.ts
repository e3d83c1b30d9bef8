import { PARTITION_SIDES_CHECKER, partitionSidesIn } from "../../core/partition-sides.ts";
import { ladderOfRun } from "../facts/run-ladder.ts";
import type { RunData } from "../run-data.ts";
import { modelsThat, strongestText, whatHoldsText } from "../text/ladder.ts";
import { partitionSidesText, unpartitionedLatencyText } from "../text/partition-sides.ts";
import type { Line } from "../text/terminal-line.ts";

/** Enough rows for all model names at 80 columns. A truncated name would hide a result. */
const MODEL_ROWS = 4;

/** The consistency models that the history satisfies, if they were checked. */
export function ladderLines({ verdict }: RunData): readonly Line[] {
  const ladder = ladderOfRun(verdict);
  if (ladder === null) return [];
  const violated = modelsThat(ladder, false);
  const unknown = modelsThat(ladder, "unknown");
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
    ...modelsLine("violated", violated),
    ...modelsLine("unknown", unknown),
  ];
}

function modelsLine(word: string, models: readonly string[]): readonly Line[] {
  if (models.length === 0) return [];
  return [{ label: "", text: `${word}: ${models.join(", ")}`, rows: MODEL_ROWS, spare: true }];
}

/** Availability on each side of a partition and latency without partitions, if the run had partitions. */
export function partitionLines({ verdict }: RunData): readonly Line[] {
  const sides = partitionSidesIn(verdict.checkers[PARTITION_SIDES_CHECKER]?.details);
  if (sides === null) return [];
  const text = partitionSidesText(sides, ladderOfRun(verdict));
  const without = unpartitionedLatencyText(sides);
  return [
    { label: "partitioned", text, rows: 2, spare: true },
    ...(without === null ? [] : [{ label: "no partition", text: without, rows: 2, spare: true }]),
  ];
}
