import { z } from "zod";
import { durationMs } from "../../core/plans/thresholds.ts";
import { defineNodeFault } from "../node-faults/define-node-fault.ts";

const MAX_DELAY_MS = 30_000;
const error = "Use a time from 1ms to 30s.";
const optionsSchema = z.strictObject({
  latency: z
    .string()
    .transform((text) => Math.ceil(durationMs(text) ?? 0))
    .pipe(z.number().min(1, { error }).max(MAX_DELAY_MS, { error }))
    .optional(),
});

export const diskSlow = defineNodeFault({
  name: "disk-slow",
  summary: "Delays every sync of servers, as a slow disk does.",
  onlyDegrades: true,
  holdsNodes: true,
  options: optionsSchema,
  draw: (isMinority, random, options = {}) => ({
    kind: "disk-slow",
    delayMs: optionsSchema.parse(options).latency ?? random.between(50, isMinority ? 1_000 : 200),
  }),
  describe: ({ delayMs }) => `each sync takes ${delayMs} ms longer`,
});
