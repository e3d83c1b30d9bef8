import type { Op } from "../../core/history/op.ts";
import { NEMESIS } from "../../core/ids.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { shellWord } from "../../options/command-line.ts";
import type { Redactor, TextKind } from "./secrets.ts";

/** The fields of faults and notes that a replay or a checker reads. */
const NEEDED_FIELDS =
  /^(?:note|kind|anomaly|fault|phase|outcome|target|nodes?|role|effect|task|idempotencyKey)$/;

/**
 * Redacts a plan's settings and program arguments, and makes its paths and its command work in the unpacked bundle.
 * Its names stay, because the history and the definition refer to them.
 */
export function redactedPlan(plan: Plan, config: string | undefined, redactor: Redactor): Plan {
  const { binary, driver, reproduce, service, settings } = plan;
  const replay = `npx faultline replay .${driver === "sim" ? "" : ` --on ${driver}`}`;
  const command = /^(?:npx )?faultline replay /.test(reproduce)
    ? replay
    : reproduce.replace(
        `--config ${shellWord(service?.config ?? "")}`,
        () => `--config ${shellWord(config ?? "")}`,
      );
  const changed = { settings, reproduce: command, binary };
  const redacted = JSON.parse(redactor.json(JSON.stringify(changed), "settings"));
  // Redaction can remove a quote, which would expose the rest of the command to the shell.
  const unquoted = redacted.reproduce.replaceAll(/'[^']*'|\\'|\[redacted\]/g, "");
  const isExposed = redacted.reproduce !== command && /[^\w@%+=:,./ -]/.test(unquoted);
  return {
    ...plan,
    ...(config && { service: { config } }),
    ...redacted,
    ...(isExposed && { reproduce: replay }),
  };
}

/**
 * Redacts the errors, evidence and log lines in a line of a history. Requests stay, because a replay sends them.
 * @param results also redacts what an operation returned, which can change the verdict.
 * @throws SyntaxError if the line is not JSON.
 */
export function redactedLine(line: string, redactor: Redactor, results: boolean): string {
  const { error, process, type, value }: Op = JSON.parse(line);
  let result = line;
  // Replacing text keeps the rest of the line as it is, such as integers that are too long for a JavaScript number.
  const redact = (name: string, field: unknown, kind?: TextKind): void => {
    const text = JSON.stringify({ [name]: field });
    result = result.replace(text.slice(1, -1), () => redactor.json(text, kind).slice(1, -1));
  };
  redact("error", error);
  if (process !== NEMESIS) {
    if (results && type !== "invoke") redact("value", value, "results");
  } else if (typeof value !== "object" || Array.isArray(value)) redact("value", value);
  else
    for (const [name, field] of Object.entries(value ?? {}))
      if (!NEEDED_FIELDS.test(name)) redact(name, field);
  return result;
}
