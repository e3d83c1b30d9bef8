// What a fault did to a stepped node apart from its data, as the evidence records it.

import { z } from "zod";
import { type Json, membersOf } from "../values/json.ts";

/** How a machine comes up. The uptime is its monotonic clock when the node starts. */
const bootSchema = z.object({ uptimeMs: z.number(), repeatsProcessIds: z.boolean() });
export type Boot = Readonly<z.infer<typeof bootSchema>>;

const effectsSchema = z.object({
  boot: bootSchema.optional(),
  /** How a pause ended blocked calls: `EINTR from epoll_wait`. */
  interruptions: z.array(z.string()).optional(),
});

/** Follows "restarted" or "resumed". Empty if there are no effects. @param evidence of a fault, by node. */
export function machineEffectsText(evidence: Json | undefined): string {
  const effects = Object.values(membersOf(evidence))
    .flatMap((own) => [own, membersOf(own).again])
    .flatMap((own) => {
      const { boot, interruptions = [] } = effectsSchema.safeParse(own).data ?? {};
      if (boot === undefined) return interruptions;
      return ["a reset monotonic clock", ...(boot.repeatsProcessIds ? ["reused PIDs"] : [])];
    });
  return effects.length === 0 ? "" : ` with ${[...new Set(effects)].join(" and ")}`;
}
