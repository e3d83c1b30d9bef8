import { expect } from "vitest";
import { type CheckOptions, check } from "../../../api/check.ts";
import { checkInProcess, type Outcome } from "./check-in-process.ts";

/** Checks a path on the command line and through the API, and expects the same answer. */
export async function checkBothWays(
  path: string,
  flags = "",
  options: CheckOptions = {},
): Promise<Outcome> {
  const outcome = await checkInProcess([path, "--json", ...flags.split(" ").filter(Boolean)]);
  const answer = await check(path, options).then(
    ({ results, valid }) => ({ valid, checkers: results }),
    ({ hint, message }) => `${message}\n${hint}`,
  );
  const withoutTimes = (text: string) =>
    JSON.parse(text, (name, value) => (name.endsWith("Ms") ? undefined : value));
  if (typeof answer === "string") expect(outcome.stderr).toBe(answer);
  else expect(withoutTimes(outcome.stdout)).toMatchObject(withoutTimes(JSON.stringify(answer)));
  return outcome;
}
