import { z } from "zod";
import { type ClientFault, CONNECTION_ENDS } from "../../core/faults/fault-types.ts";
import type { Random } from "../../core/random.ts";
import { amountIn } from "../../core/values/units.ts";
import { durationOption, numberOption, wordOption } from "../fault-options.ts";
import { defineNodeFault } from "../node-faults/define-node-fault.ts";

const lostOptions = z.strictObject({
  percent: z
    .preprocess((it) => amountIn("percent", it) ?? it, numberOption(1, 100, "a whole percentage"))
    .optional(),
  connection: wordOption(CONNECTION_ENDS).optional(),
  match: z
    .string()
    .regex(/^(?!0x)|^0x([0-9a-fA-F]{2})+$/, "After 0x, use two hex digits for each byte.")
    .exactOptional(),
});
const lateOptions = lostOptions.extend({ latency: durationOption(10).optional() });

/** Clients may use only some of the nodes, so by default the faults apply to all of them. */
const ON_ALL_NODES = { targets: ["all"], firstTargets: ["all"], ignoresRoles: true } as const;

export const lostResponse = {
  ...defineNodeFault({
    name: "lost-response",
    summary: "Drops responses to clients after their requests took effect.",
    onlyDegrades: true,
    ignoresHolds: true,
    options: lostOptions,
    draw: (_, random, options = {}) => ({
      kind: "lost-response",
      ...drawSelection(random, lostOptions.parse(options)),
    }),
    describe: (fault) => describe(fault, "lose their responses"),
  }),
  ...ON_ALL_NODES,
};

export const lateRequest = {
  ...defineNodeFault({
    name: "late-request",
    summary: "Delivers requests after their clients have timed out or lost the connection.",
    onlyDegrades: true,
    ignoresHolds: true,
    options: lateOptions,
    draw(_, random, options = {}) {
      const { latency = random.pick([50, 150, 400, 1_000]), ...others } =
        lateOptions.parse(options);
      return { kind: "late-request", ...drawSelection(random, others), delayMs: latency };
    },
    describe: (fault) => describe(fault, `arrive ${fault.delayMs} ms after the connection ends`),
  }),
  ...ON_ALL_NODES,
};

/** Most retries must get through, or no client would go on. A reset costs a client less time than a hang. */
function drawSelection(random: Random, options: z.infer<typeof lostOptions>) {
  const { percent = random.between(5, 25), connection = random.chance(3, 4) ? "reset" : "hang" } =
    options;
  return { ...options, percent, connection };
}

function describe({ connection, match, percent }: ClientFault, effect: string): string {
  const requests = match === undefined ? "requests" : `requests with '${match}'`;
  return `${percent} % of ${requests} ${effect} (${connection})`;
}
