import { z } from "zod";
import { FAILING_CALLS } from "../../core/faults/fault-types.ts";
import { wordOption } from "../fault-options.ts";
import { AT_MOST_A_MINORITY, defineNodeFault } from "../node-faults/define-node-fault.ts";

const optionsSchema = z.strictObject({ call: wordOption(FAILING_CALLS).optional() });

export const diskError = defineNodeFault({
  name: "disk-error",
  summary: "Makes the syncs or the writes of servers fail with EIO.",
  targets: AT_MOST_A_MINORITY,
  canCrashNodes: true,
  options: optionsSchema,
  draw: (_, random, options = {}) => ({
    kind: "disk-error",
    call: optionsSchema.parse(options).call ?? random.pick(FAILING_CALLS),
  }),
  describe: ({ call }) => `${call} fails with EIO`,
});
