import { UsageError } from "../core/errors.ts";
import { compareTexts } from "../core/values/text-order.ts";

const RUN_NAME = /^(\d{4}-\d{2}-\d{2})(?:-(\d+))?$/;

/** @throws UsageError unless the name is a date with an optional sequence number, such as `2026-11-20-2`. */
export function validatedRunName(text: string): string {
  if (RUN_NAME.test(text) && !Number.isNaN(Date.parse(dayOf(text)))) return text;
  throw new UsageError(`'${text}' is not a valid name for a suite run`, {
    hint: "Use a date with an optional sequence number, such as 2026-11-20 or 2026-11-20-2.",
  });
}

/** Returns the date part of a name: `2026-11-20` for `2026-11-20-2`. */
export function dayOf(name: string): string {
  return name.slice(0, "2026-11-20".length);
}

/** Sorts suite run names chronologically. */
export function compareRunNames(left: string, right: string): number {
  return compareTexts(dayOf(left), dayOf(right)) || numberOf(left) - numberOf(right);
}

/** Returns the name of the next suite run on the same day. */
export function nextRunName(name: string): string {
  return `${dayOf(name)}-${numberOf(name) + 1}`;
}

function numberOf(name: string): number {
  return Number(RUN_NAME.exec(name)?.[2] ?? 1);
}
