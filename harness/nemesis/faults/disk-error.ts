import { z } from "zod";
import { FAILING_CALLS, ONLY_SYNCS_AND_WRITES } from "../../core/faults/fault-types.ts";
import { numberOption, wordOption } from "../fault-options.ts";
import { AT_MOST_A_MINORITY, defineNodeFault } from "../node-faults/define-node-fault.ts";

/** Every server makes these calls while it runs, and every driver can fail them. A simulated hunt names the others. */
const USUAL_CALLS = ["fsync", "write"] as const;

const optionsSchema = z.strictObject({
  call: wordOption(FAILING_CALLS).exactOptional(),
  file: z.string().exactOptional(),
  nth: numberOption(1, 65_535).exactOptional(),
  count: numberOption(1, 65_535).exactOptional(),
  during: wordOption(["start"]).exactOptional(),
});

export const diskError = defineNodeFault({
  name: "disk-error",
  summary: "Makes the syncs, writes or other disk calls of servers fail with EIO.",
  targets: AT_MOST_A_MINORITY,
  canCrashNodes: true,
  options: optionsSchema,
  checkOptions({ call = "fsync", ...aim }, { isSimulated }) {
    const isUsual = USUAL_CALLS.some((it) => it === call) && Object.keys(aim).length === 0;
    return isSimulated === false && !isUsual
      ? { problem: ONLY_SYNCS_AND_WRITES, hint: "Use --on sim." }
      : null;
  },
  draw: (_, random, options = {}) => ({
    kind: "disk-error",
    call: random.pick(USUAL_CALLS),
    ...optionsSchema.parse(options),
  }),
  describe({ call, count, during, file }) {
    const times = count && (count === 1 ? "once" : `${count} times`);
    return [call, file && `of ${file}`, "fails", times, "with EIO", during && "during a restart"]
      .filter(Boolean)
      .join(" ");
  },
});
