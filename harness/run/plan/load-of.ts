import type { Workload } from "../../../workloads/registry.ts";
import { UsageError } from "../../core/errors.ts";
import { LOAD_SHAPES } from "../../core/plans/load.ts";
import type { Plan, TransactionShape } from "../../core/plans/plan.ts";
import { argumentsOf } from "../../options/command-line.ts";
import { RUN_FLAGS } from "../../options/run-options.ts";
import type { System } from "../../system/system.ts";
import type { RunFlags } from "./run-request.ts";

/** The shape of a run's load. @throws UsageError for a shape that the client or the workload would ignore. */
export function loadOf(
  flags: RunFlags,
  { loadShapes = [], name }: System,
  workload: Workload,
): Pick<Plan, "load" | "transactions"> {
  const ignored = LOAD_SHAPES.find((it) => flags[it] !== undefined && !loadShapes.includes(it));
  if (ignored !== undefined)
    throw new UsageError(
      `The client of ${name} does not support ${argumentsOf(RUN_FLAGS, { [ignored]: flags[ignored] }).join(" ")}`,
      {
        hint: `Remove the flag. In your own system, read endpoint.load in the client, and add "${ignored}" to loadShapes.`,
      },
    );
  checkWorkload(flags, workload);
  const { burst, rowCount, statementPause, valueSize } = flags;
  const load = {
    ...(statementPause && { statementPauseMs: statementPause }),
    ...(valueSize && { valueSize }),
    ...(rowCount !== undefined && { rowCount }),
    ...(burst && { burstMs: Math.round(1_000 * burst) }),
  };
  return { transactions: transactionShapeOf(flags), ...(Object.keys(load).length > 0 && { load }) };
}

/** A request that is not listed here may be a user's own, which can have statements and values. */
function checkWorkload(
  { rowCount, statementPause, valueSize }: RunFlags,
  { name, requests }: Workload,
): void {
  if (rowCount !== undefined && !requests.includes("rows"))
    throw new UsageError(`--row-count ${rowCount}: the workload ${name} has no rows`, {
      hint: "Remove the flag, or add --workload rows.",
    });
  const sendsOnly = (...types: string[]) => requests.every((it) => types.includes(it));
  if (
    statementPause &&
    sendsOnly("read", "readReplica", "write", "cas", "add", "enqueue", "dequeue")
  )
    throw new UsageError(
      `--statement-pause ${statementPause}: the workload ${name} has no transactions`,
      {
        hint: "Remove the flag, or choose another --workload, such as list-append.",
      },
    );
  // Each read returns all elements, so padded elements would soon make reads time out.
  if (valueSize && (name === "list-append" || sendsOnly("read", "add")))
    throw new UsageError(`--value-size ${valueSize}: the workload ${name} writes no whole values`, {
      hint: "Remove the flag, or choose another --workload, such as register or messages.",
    });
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
