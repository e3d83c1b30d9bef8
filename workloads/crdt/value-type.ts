import { UsageError } from "../../harness/core/errors.ts";
import type { Plan } from "../../harness/core/plans/plan.ts";
import { unknownName } from "../../harness/core/unknown-name.ts";

export const CRDT_TYPES = ["g-counter", "pn-counter", "g-set", "or-set", "lww-register"] as const;
export type CrdtType = (typeof CRDT_TYPES)[number];

/** @throws UsageError unless the run sets `value` to one of the types. */
export function crdtTypeOf({ value }: Plan["settings"]): CrdtType {
  const known = CRDT_TYPES.find((name) => name === value);
  if (known !== undefined) return known;
  if (value !== undefined && value !== "register") throw unknownName("value", value, CRDT_TYPES);
  throw new UsageError("The crdt workload needs the data type of the system's keys", {
    hint: `Add a setting such as --set value=${CRDT_TYPES[0]}. The types are: ${CRDT_TYPES.join(", ")}.`,
  });
}
