import { UsageError } from "../../core/errors.ts";
import type { History } from "../../core/history/history.ts";
import type { Op } from "../../core/history/op.ts";
import { shellWord } from "../../core/text/shell-word.ts";
import type { Names } from "../../history/reading/format.ts";
import { UnclearFields } from "../../history/reading/unclear-fields.ts";
import type { HistoryOptions } from "./check-options.ts";
import type { HistoryReport } from "./selected-checkers.ts";

type Check = (names: Names) => Promise<HistoryReport>;

/**
 * Checks a file in each way that its extra fields can be read, and returns the report that does not use them.
 * @throws UsageError that names the field, if the verdicts differ.
 */
export async function checkAllReadings(names: Names, check: Check): Promise<HistoryReport> {
  try {
    return await check(names);
  } catch (thrown) {
    if (!(thrown instanceof UnclearFields)) throw thrown;
    const checkAs = ({ extra = [], fields }: Names) =>
      checkAllReadings(
        {
          ...names,
          fields: { ...names.fields, ...fields },
          extra: [...(names.extra ?? []), ...extra],
        },
        check,
      );
    const [plain, ...others] = thrown.readings;
    const report = await checkAs(plain);
    for (const reading of others) {
      const other = await checkAs(reading).catch(nullIfMalformed);
      if (other === null || other.valid === report.valid) continue;
      const [field, name] = Object.entries(reading.fields ?? {})[0] ?? [];
      throw new UsageError(
        `${thrown.message}. The history is ${wordFor(other)} with "${name}" as the ${field}, and ${wordFor(report)} without it`,
        {
          hint: `If it is the ${field}, add --field ${field}=${shellWord(String(name))}. Otherwise add --field ignore=${shellWord(String(plain.extra))}.`,
        },
      );
    }
    return report;
  }
}

/** A reading that makes the history malformed cannot be the right one. */
function nullIfMalformed(thrown: unknown): null {
  if (thrown instanceof UsageError) return null;
  throw thrown;
}

function wordFor({ valid }: HistoryReport): string {
  return valid === "unknown" ? "UNKNOWN" : valid ? "VALID" : "INVALID";
}

const OF_REGISTERS = { set: "write", put: "write", get: "read", del: "delete" };
const OF_STRINGS = { set: "put", get: "get", del: "delete" };

/** Faultline's names for the commands `SET`, `GET` and `DEL`, and for `get` and `put` on a cas-register. Null if the history has others, or if the user names them. */
export function commandNames(
  history: History,
  { checkers = [], model, ops }: HistoryOptions,
): Names["ops"] | null {
  if (ops !== undefined || checkers.some((it) => typeof it !== "string")) return null;
  const { columns } = history;
  const names = new Set<string>();
  for (let row = 0; row < columns.count; row++) names.add(columns.f(row));
  const has = (pattern: RegExp) => [...names].some((name) => pattern.test(name));
  const needsRegisters =
    has(/^(?:cas|create|scan|range)$/) &&
    has(/^(?:get|put)$/) &&
    !has(/^append$/) &&
    (model ? model !== "kv" : !history.ops.some(expectsEmptyString));
  if (
    !(needsRegisters || has(/^(?:set|del)$/i)) ||
    has(/^(?!(?:set|get|del|delete|read|write|cas|put|append|create|scan|range)$)/i)
  )
    return null;
  const meant: Record<string, string> =
    model === "kv" || (has(/^(?:put|append)$/i) && !needsRegisters) ? OF_STRINGS : OF_REGISTERS;
  const pairs = [...names].map((name) => [name, meant[name.toLowerCase()] ?? name.toLowerCase()]);
  return Object.fromEntries(pairs.filter(([name, other]) => name !== other));
}

/** Only in the model kv does a missing key read as "". */
function expectsEmptyString({ f, type, value }: Op): boolean {
  return f === "cas"
    ? Array.isArray(value) && value[0] === ""
    : f === "get" && type === "ok" && value === "";
}
