import { z } from "zod";
import { withCurrentNames } from "../compat/old-names.ts";
import { UsageError } from "../core/errors.ts";
import { storedFaultName } from "../core/faults/fault-types.ts";
import { FAULT_NAMES, type FaultName } from "../core/faults/faults.ts";
import { IN_PLAIN_ENGLISH } from "../core/plain-issues.ts";
import { MOST } from "../core/plans/limits.ts";
import type { Duration } from "../core/time/duration.ts";
import { amountIn } from "../core/values/units.ts";
import { CONSISTENCY_MODELS, TRANSACTION_MODELS } from "../core/verdicts/consistency.ts";
import { strictOptions } from "./strict-options.ts";
import type { PlantedBug } from "./system.ts";

export const nameSchema = z.string().min(1);
export const secondsSchema = z.preprocess(
  (given: Duration) => amountIn("seconds", given) ?? given,
  z
    .number({
      error: ({ code }) =>
        code === "invalid_type"
          ? 'expected a number of seconds, or a time such as "30s"'
          : undefined,
    })
    .positive()
    .max(MOST.timeLimitS),
);
export const modelsSchema = z.array(z.enum([...CONSISTENCY_MODELS, ...TRANSACTION_MODELS]));
export const faultsSchema = z.array(
  z.enum([...FAULT_NAMES, "leader-transfer"]).transform((it) => storedFaultName<FaultName>(it)),
);

/** Such as `kill` or `kill:target=all`. The run validates the options. */
const faultWithOptionsSchema = z.union(
  [faultsSchema.element, z.templateLiteral([z.enum(FAULT_NAMES), ":", z.string()])],
  "expected a name from `faultline list faults`, as in kill or kill:target=all",
);

const bugSchema = z.looseObject({ name: nameSchema, summary: nameSchema });

/** The fields that describe a system as a whole, whatever its nodes are made of. */
export const SYSTEM_FIELDS = {
  // The name becomes part of a folder name.
  name: z.string().regex(/^[^/\\]+$/, "expected a name such as my-service"),
  summary: z.string().default("User-defined system"),
  runDefaults: strictOptions({
    concurrency: z
      .string()
      .regex(/^[1-9]\d*n?$/, 'expected "10" or "2n"')
      .exactOptional(),
    faultInterval: secondsSchema.exactOptional(),
    nemesisInterval: secondsSchema.exactOptional(),
    timeLimit: secondsSchema.exactOptional(),
    rate: z.number().nonnegative().max(MOST.rate).exactOptional(),
  }).optional(),
  configurations: z
    .array(
      z.preprocess(
        (it) => withCurrentNames(Object(it), "rationale"),
        strictOptions({
          name: nameSchema,
          settings: z.record(z.string(), z.string()).default({}),
          workload: nameSchema,
          breaks: modelsSchema.default([]),
          shows: nameSchema.exactOptional(),
          faults: z.array(faultWithOptionsSchema).exactOptional(),
          timeLimit: secondsSchema.exactOptional(),
          versions: strictOptions({
            from: nameSchema.exactOptional(),
            before: nameSchema.exactOptional(),
          }).exactOptional(),
          rationale: nameSchema,
        }),
      ),
    )
    .optional(),
  bugs: z
    .array(
      z.custom<PlantedBug>(
        (bug) => bugSchema.safeParse(bug).success,
        "expected a planted bug with a name and a summary",
      ),
    )
    .default([]),
  experimental: nameSchema.optional(),
};

/** @throws UsageError with the path of each invalid field. */
export function parseDefinition<Parsed>(schema: z.ZodType<Parsed>, definition: unknown): Parsed {
  const parsed = schema.safeParse(definition, IN_PLAIN_ENGLISH);
  if (parsed.success) return parsed.data;
  const problems = parsed.error.issues.map(({ message, path }) => {
    const value = path.reduce<unknown>((within, step) => Object(within)[step], definition);
    const isShown = ["string", "number", "boolean"].includes(typeof value);
    const subject = `${path.join(".")}${isShown ? ` ${JSON.stringify(value)}` : ""}`;
    return subject === "" ? message : `${subject}: ${message}`;
  });
  const name = Object(definition).name ?? "without a name";
  throw new UsageError(`Invalid definition of the system ${name}: ${problems.join("; ")}`, {
    hint: "docs/configuration.md lists the options.",
  });
}
