import { z } from "zod";
import { currentBugNames } from "../../api/compat/old-names.ts";
import { logPatternsSchema } from "../../core/history/log-lines.ts";
import { MOST } from "../../core/plans/limits.ts";
import { KEY_DISTRIBUTIONS } from "../../core/plans/plan.ts";
import {
  durationMs,
  THRESHOLD_NAMES,
  type ThresholdName,
  type Thresholds,
} from "../../core/plans/thresholds.ts";
import { TOPOLOGY_NAMES } from "../../core/plans/topology.ts";
import type { System } from "../../system/system.ts";
import { RUN_DEFAULTS } from "./run-defaults.ts";

/** Maelstrom's defaults, which users of `--bin` expect. */
const MAELSTROM_DEFAULTS = {
  nemesisInterval: 10,
  concurrency: "1n",
  rate: 5,
  timeLimit: 60,
} as const;
const MAELSTROM_TXN_KEY_COUNT = 10;
const TXN_WORKLOAD = /^(txn-)?(list-append|rw-register)$/;

/**
 * The default flag values for this system or program.
 */
export function defaultsOf(
  { bin, workload }: Readonly<Record<string, unknown>>,
  found?: Pick<System, "runDefaults">,
): Readonly<Record<keyof typeof RUN_DEFAULTS, string | number>> {
  if (bin === undefined) return { ...RUN_DEFAULTS, ...found?.runDefaults };
  const keyCount = TXN_WORKLOAD.test(String(workload))
    ? MAELSTROM_TXN_KEY_COUNT
    : RUN_DEFAULTS.keyCount;
  return { ...RUN_DEFAULTS, ...MAELSTROM_DEFAULTS, keyCount };
}

const list = z
  .union([z.array(z.coerce.string()), z.coerce.string()])
  .optional()
  .transform((value) => [value ?? []].flat().flatMap((text) => text.split(",")))
  .transform((names) => names.filter((name) => name !== ""));
const count = z.coerce.number().int().positive();
const port = z.coerce.number().int().min(1).max(65_535);
const percent = z.coerce.number().min(0).max(100);
const ppm = percent.transform((value) => Math.round(value * 10_000));

/** Parses `latency-p99=50ms` into a name and milliseconds. */
const thresholdFlag = z.string().transform((text, context): [ThresholdName, number] => {
  const [given, value = ""] = text.split("=");
  const name = THRESHOLD_NAMES.find((it) => it === given);
  const ms = durationMs(value);
  if (name !== undefined && ms !== null) return [name, ms];
  const message = `expected NAME=TIME, as in latency-p99=50ms or recovery=2s, with one of ${THRESHOLD_NAMES.join(", ")}`;
  context.issues.push({ code: "custom", message, input: text });
  return z.NEVER;
});

/** The flags that say which Kubernetes cluster to use, and how images reach it. */
export const KUBERNETES_FLAG_SCHEMAS = {
  context: z.string().min(1).optional(),
  registry: z
    .string()
    .regex(
      /^\w[\w.-]*(:\d+)?(\/[\w.-]+)*\/?$/,
      "expected a prefix such as registry.example.com/team",
    )
    .optional(),
};

/** Validates each flag of a run on its own. */
export const runFlagsSchema = z.object({
  system: z.string().optional(),
  config: z.string().optional(),
  bin: z.string().optional(),
  args: z.array(z.coerce.string()),
  workload: z.string().optional(),
  nemesis: z.coerce.string().optional(),
  nemesisInterval: z.coerce.number().min(0.1).max(MOST.timeLimitS),
  failoverTimeout: z.coerce
    .number()
    .min(0)
    .max(MOST.timeLimitS)
    .default(RUN_DEFAULTS.failoverTimeout),
  on: z.enum(["local", "docker", "kubernetes", "sim"]),
  ...KUBERNETES_FLAG_SCHEMAS,
  dryRun: z.boolean().default(false),
  /** Default: the system's usual cluster size. */
  nodeCount: count.max(MOST.nodes).optional(),
  nodes: z.coerce.string().optional(),
  availability: z
    .union([z.literal("total").transform(() => 1), z.coerce.number().min(0).max(1)])
    .optional(),
  threshold: z
    .union([z.array(z.string()), z.string()])
    .optional()
    .transform((value) => [value ?? []].flat())
    .pipe(z.array(thresholdFlag))
    .transform((limits): Thresholds => Object.fromEntries(limits)),
  failOnLog: logPatternsSchema,
  ignoreLog: logPatternsSchema,
  topology: z.enum(TOPOLOGY_NAMES).optional(),
  initTimeout: z.coerce.number().min(0.1).max(MOST.timeLimitS).optional(),
  concurrency: z.coerce.string().regex(/^[1-9]\d*n?$/, "expected a number such as 10, or 2n"),
  rate: z.coerce.number().nonnegative().max(MOST.rate),
  timeLimit: z.coerce.number().min(1).max(MOST.timeLimitS),
  /** Not a flag: whether the user gave `timeLimit`, which is then never extended. */
  isTimeLimitSet: z.boolean().default(false),
  keyCount: count.max(MOST.keys),
  valueCount: count.optional(),
  minTxnLength: count.max(MOST.transactionLength),
  maxTxnLength: count.max(MOST.transactionLength),
  maxWritesPerKey: count,
  keyDist: z.enum(KEY_DISTRIBUTIONS),
  consistencyModels: z.coerce.string().optional(),
  latency: z.coerce.number().nonnegative().max(MOST.latencyMs),
  latencyDist: z.enum(["constant", "uniform", "exponential"]),
  loss: ppm,
  duplicate: ppm,
  reorder: ppm,
  /** The maximum keeps the following seeds of `--test-count` within the safe integers. */
  seed: z.coerce
    .number()
    .int()
    .nonnegative()
    .max(2 ** 52)
    .optional(),
  bug: list.transform(currentBugNames),
  set: z
    .union([z.array(z.coerce.string()), z.coerce.string()])
    .optional()
    .transform((value) => [value ?? []].flat()),
  partitionPort: z
    .union([z.array(port), port])
    .optional()
    .transform((value) => [value ?? []].flat()),
  testCount: count.max(MOST.runs),
  checkerTimeout: z.coerce.number().positive().max(MOST.timeLimitS),
  out: z.coerce.string(),
  unboundedDamage: z.boolean().default(false),
  flipFlop: z.boolean().default(false),
  checkDeterminism: z.boolean().default(false),
  logStderr: z.boolean().default(false),
  telemetry: z.boolean().default(false),
  logNetSend: z.boolean().default(false),
  logNetRecv: z.boolean().default(false),
  json: z.boolean(),
});

export type RunFlags = z.infer<typeof runFlagsSchema>;
