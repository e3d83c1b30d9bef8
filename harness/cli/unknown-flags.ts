import { closest, distance } from "fastest-levenshtein";
import { UsageError } from "../core/errors.ts";
import { storedFaultName } from "../core/faults/fault-types.ts";
import { FAULT_NAMES } from "../core/faults/faults.ts";
import { shellWord } from "../core/text/shell-word.ts";

/** What other tools call `--time-limit`. */
const TIME_LIMIT_NAMES = ["duration", "time", "timeout"];

/** Adds the closest of the command's flags to the error that yargs gives for an unknown flag. */
export function explainUnknownFlags(message: string, flags: readonly string[]): string {
  const unknown = /^Unknown arguments?: (.+)$/.exec(message)?.[1]?.split(", ")[0];
  if (unknown === undefined) return message;
  if (unknown === "version" || unknown === "server-version")
    return `${message}. Only run, hunt and doctor take a server's version. For Faultline's own, run: faultline --version`;
  if (TIME_LIMIT_NAMES.includes(unknown) && flags.includes("time-limit"))
    return `${message}. Did you mean --time-limit?`;
  const match = closest(unknown, flags);
  const steps = distance(unknown, match);
  const isNear = steps > 0 && steps <= Math.min(3, Math.round(unknown.length / 5));
  return isNear ? `${message}. Did you mean --${match}?` : message;
}

/** The errors that a surplus word on the command line leads to. */
const SURPLUS_WORD = /^(Unknown argument|Unknown system|Pass a system or --bin)/;

/** Replaces the error that follows from `--faults partition kill` with one that names the cause. */
export function explainSpacedFaults(thrown: unknown, args: readonly string[]): unknown {
  const at = args.findIndex((arg) => /^--(faults|nemesis)(=|$)/.test(arg));
  if (at < 0 || !(thrown instanceof UsageError) || !SURPLUS_WORD.test(thrown.message))
    return thrown;
  const [flag, first, ...rest] = [...(args[at] ?? "").split(/=(.+)/, 2), ...args.slice(at + 1)];
  const isFault = (word: string) =>
    FAULT_NAMES.some((it) => it === storedFaultName(word.match(/[^,:]+/)?.[0]));
  const faults = [
    first,
    ...rest.slice(
      0,
      [...rest, ""].findIndex((word) => !isFault(word)),
    ),
  ];
  if (faults.length < 2) return thrown;
  return new UsageError(
    `${flag} ${faults.join(" ")}: separate the faults with commas, not spaces`,
    {
      hint: `Did you mean --faults ${shellWord(faults.join().replaceAll(/,+/g, ","))}?`,
    },
  );
}
