import { z } from "zod";
import { durationOption } from "../fault-options.ts";
import { defineNodeFault } from "../node-faults/define-node-fault.ts";

const optionsSchema = z.strictObject({ latency: durationOption(30).optional() });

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
