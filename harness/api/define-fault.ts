import { UsageError } from "../core/errors.ts";
import { FAULT_NAMES } from "../core/faults.ts";
import type { FaultDefinition } from "../nemesis/defined-fault.ts";

const NAME = /^[a-z][a-z0-9-]*$/;

/**
 * A fault of your own, to be named beside others under `nemesis`: a cache that is lost, a payment provider that answers late.
 *
 * @throws UsageError for a name that another fault has, or that is none.
 */
export function defineFault(definition: FaultDefinition): FaultDefinition {
  const { name } = definition;
  if (!NAME.test(name))
    throw new UsageError(`A fault cannot be called '${name}'`, {
      hint: "Small letters, digits and hyphens: slow-payments.",
    });
  if (FAULT_NAMES.some((it) => it === name))
    throw new UsageError(`There is a fault '${name}' already`, {
      hint: "Give yours another name.",
    });
  return definition;
}
