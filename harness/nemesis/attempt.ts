import { z } from "zod";
import type { Verification } from "../cluster/cluster.ts";
import { HarnessError, messageOf } from "../core/errors.ts";
import { EXPLICIT, faultOptionsSchema } from "../core/faults/explicit-values.ts";
import type { NodeId } from "../core/ids.ts";
import type { Json } from "../core/values/json.ts";
import type { FaultOptions } from "./fault-options.ts";

/** Runs a driver action and returns its verification. An exception counts as unverified, with the error as evidence. */
export async function attempt<P extends Verification | null>(
  run: () => Promise<P>,
): Promise<P | Verification> {
  try {
    return await run();
  } catch (thrown) {
    return { holds: false, evidence: { error: messageOf(thrown) } };
  }
}

/** What a start operation affects: a named target such as `one`, or an explicit list of nodes or links. */
export type TargetSpec<T extends string, E> =
  /** `among` limits the target to these nodes, such as those of a role. */
  | {
      readonly kind: "target";
      readonly target: T;
      readonly among?: readonly NodeId[] | undefined;
      readonly options?: FaultOptions | undefined;
    }
  | { readonly kind: "explicit"; readonly target: typeof EXPLICIT; readonly explicit: E };

/** The values that a start operation accepts. */
export interface TargetSpecFormat<T extends string, E> {
  readonly targets: readonly T[];
  readonly explicit: z.ZodType<E>;
  /** An example of an explicit value, for messages. */
  readonly example: string;
}

const namedSchema = z.object({
  target: z.string(),
  among: z.array(z.string()).optional(),
  options: faultOptionsSchema.optional(),
});

/**
 * Parses the value of a start operation: `{"target":"one"}`, or an explicit value that needs no random choices.
 * @throws HarnessError if the value has neither form.
 */
export function parseTargetSpec<T extends string, E>(
  f: string,
  value: Json,
  { targets, explicit, example }: TargetSpecFormat<T, E>,
): TargetSpec<T, E> {
  const given = namedSchema.safeParse(value).data;
  const target = targets.find((it) => it === given?.target);
  if (target !== undefined)
    return { kind: "target", target, among: given?.among, options: given?.options };
  const parsed = explicit.safeParse(value);
  if (parsed.success) return { kind: "explicit", target: EXPLICIT, explicit: parsed.data };
  throw new HarnessError(
    `Nemesis operation '${f}' has an invalid value: ${JSON.stringify(value)}`,
    {
      hint: `Use {"target": ...} with one of ${targets.join(", ")}, or an explicit value such as ${example}.`,
    },
  );
}
