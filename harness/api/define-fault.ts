import { UsageError } from "../core/errors.ts";
import { CUSTOM_EXCUSES } from "../core/faults/excuses.ts";
import { isClientFault } from "../core/faults/fault-types.ts";
import { FAULT_NAMES } from "../core/faults/faults.ts";
import { type CustomFault, stepsOf } from "./defined-fault.ts";

const NAME = /^[a-z][a-z0-9-]*$/;

/**
 * Defines a custom fault, such as a flushed cache or a slow payment provider. List it in the `faults` option.
 * @throws UsageError if the name is invalid or belongs to a built-in fault, if a step is missing, or if an option is invalid.
 */
export function defineFault<Definition extends CustomFault>(definition: Definition): Definition {
  const { explainsCrashes, name } = definition;
  if (!NAME.test(name))
    throw new UsageError(`Invalid fault name '${name}'`, {
      hint: "Use lowercase letters, digits and hyphens, such as slow-payments.",
    });
  // Users had faults with these names before they were built in.
  if (FAULT_NAMES.some((it) => it === name) && !isClientFault(name) && name !== "maintenance")
    throw new UsageError(`'${name}' is the name of a built-in fault`, {
      hint: "Rename your fault.",
    });
  if (explainsCrashes !== undefined && !Object.hasOwn(CUSTOM_EXCUSES, explainsCrashes))
    throw new UsageError(
      `The fault '${name}' has an invalid explainsCrashes: ${JSON.stringify(explainsCrashes)}`,
      { hint: `Use one of ${Object.keys(CUSTOM_EXCUSES).join(", ")}.` },
    );
  stepsOf(definition);
  return definition;
}
