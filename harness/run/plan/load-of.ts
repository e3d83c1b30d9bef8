import { UsageError } from "../../core/errors.ts";
import { LOAD_SHAPES } from "../../core/plans/load.ts";
import type { Plan, TransactionShape } from "../../core/plans/plan.ts";
import { argumentsOf } from "../../options/command-line.ts";
import { RUN_FLAGS } from "../../options/run-options.ts";
import type { System } from "../../system/system.ts";
import type { RunFlags } from "./run-request.ts";

/** The shape of a run's load. @throws UsageError for a shape that the system's client would ignore. */
export function loadOf(
  flags: RunFlags,
  { loadShapes = [], name }: System,
): Pick<Plan, "load" | "transactions"> {
  const ignored = LOAD_SHAPES.find((it) => flags[it] !== undefined && !loadShapes.includes(it));
  if (ignored !== undefined)
    throw new UsageError(
      `The client of ${name} does not support ${argumentsOf(RUN_FLAGS, { [ignored]: flags[ignored] }).join(" ")}`,
      {
        hint: `Remove the flag. In your own system, read endpoint.load in the client, and add "${ignored}" to loadShapes.`,
      },
    );
  const { burst, statementPause, valueSize } = flags;
  const load = {
    ...(statementPause && { statementPauseMs: statementPause }),
    ...(valueSize && { valueSize }),
    ...(burst && { burstMs: Math.round(1_000 * burst) }),
  };
  return { transactions: transactionShapeOf(flags), ...(Object.keys(load).length > 0 && { load }) };
}

function transactionShapeOf(flags: RunFlags): TransactionShape {
  const { keyDist, maxTxnLength, maxWritesPerKey, minTxnLength } = flags;
  if (minTxnLength > maxTxnLength)
    throw new UsageError(`--min-txn-length ${minTxnLength} is more than --max-txn-length`, {
      hint: `--max-txn-length is ${maxTxnLength}. Raise it too.`,
    });
  return {
    minLength: minTxnLength,
    maxLength: maxTxnLength,
    maxWritesPerKey,
    writesPerKey: "zipf",
    keyDistribution: keyDist,
  };
}
