import type { Plan } from "../../core/plans/plan.ts";
import type { Given } from "../../options/parse-options.ts";
import type { VARIED } from "../../options/run-options.ts";
import { concurrencyOf } from "../../run/plan/plan.ts";
import { traitsOf } from "../../system/node-traits.ts";
import type { HuntFlags } from "../hunt-request.ts";

/** The field of a plan that each option decides. One option of transactions fixes their whole shape. */
const FIELDS = {
  concurrency: "concurrency",
  rate: "rate",
  keyCount: "keyCount",
  valueCount: "valueCount",
  minTxnLength: "transactions",
  maxTxnLength: "transactions",
  maxWritesPerKey: "transactions",
  keyDist: "transactions",
  faultInterval: "nemesisIntervalMs",
  latency: "latency",
  latencyDist: "latency",
  loss: "lossPpm",
  duplicate: "duplicatePpm",
  reorder: "reorderPpm",
} as const satisfies Record<keyof typeof VARIED, keyof Plan>;

/**
 * Replaces what a seed has sampled with the values that the user gave.
 * @param usual the plan that `run` makes of the same options.
 */
export function withFixedOptions(
  sampled: Plan,
  usual: Plan,
  { fixed, run, subject }: HuntFlags,
): Plan {
  const { kind, meanMs } = sampled.latency;
  const source = {
    ...usual,
    ...(fixed.concurrency !== undefined && {
      concurrency: concurrencyOf(run, traitsOf(subject.system).clientNodes(sampled.nodes).length),
    }),
    ...(fixed.latency === undefined && {
      latency: { kind: kind === "none" ? kind : run.latencyDist, meanMs },
    }),
  };
  const given: Given = fixed;
  const fields = Object.entries(FIELDS).filter(([name]) => given[name] !== undefined);
  return { ...sampled, ...Object.fromEntries(fields.map(([, field]) => [field, source[field]])) };
}
