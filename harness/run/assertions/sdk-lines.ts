import { z } from "zod";
import { oneLine } from "../../core/text/visible.ts";
import { tryParseJson } from "../../core/values/json.ts";

const MAX_LINE_CHARS = 1024 * 1024;
/** Without cgo, the Go SDK reports this as failed. It is about code coverage, and not about the program. */
const ABOUT_THE_BUILD = "Go application under test compiled with CGO enabled";

/** Lenient about the fields that are only displayed, so that a mistake in them hides no failure. */
const assertionSchema = z.object({
  assert_type: z.enum(["always", "sometimes", "reachability"]),
  message: z.string(),
  /** False if the line only declares the assertion. */
  hit: z.boolean(),
  must_hit: z.boolean(),
  condition: z.boolean(),
  location: z.object({ file: z.string(), begin_line: z.number() }).optional().catch(undefined),
  details: z.unknown().optional(),
});
/** Other keys are events, guidance and versions. */
const lineSchema = z.object({ antithesis_assert: assertionSchema.optional() });

export type SdkAssertion = z.infer<typeof assertionSchema>;

export interface SdkListener {
  onAssertion(assertion: SdkAssertion): void;
  /** @param isAssertion whether the line is an assertion, and so may hide a failure. */
  onMalformed(lineNumber: number, problem: string, isAssertion: boolean): void;
}

/** Parses one file of SDK output, which arrives in pieces. */
export class SdkLines {
  readonly #listener: SdkListener;
  #rest = "";
  #lineNumber = 0;

  constructor(listener: SdkListener) {
    this.#listener = listener;
  }

  write(text: string): void {
    // If another process truncates the file, the next write leaves a hole of zeros.
    const lines = (this.#rest + text.replaceAll("\0", "")).split("\n");
    this.#rest = lines.pop()?.slice(0, MAX_LINE_CHARS + 1) ?? "";
    for (const line of lines) this.#parse(line);
  }

  /** Reads the last line, which a kill may have cut short. The next write starts a new file. */
  end(): void {
    this.#parse(this.#rest, false);
    this.#rest = "";
    this.#lineNumber = 0;
  }

  #parse(line: string, hasEnd = true): void {
    this.#lineNumber++;
    if (line.trim() === "") return;
    const whole = jsonIn(line);
    // A process may have appended its line to one that has no end.
    const parts = whole === undefined ? line.split(/(?=\{"antithesis_)/) : [line];
    for (const [at, part] of parts.entries()) {
      const json = whole ?? jsonIn(part);
      const isTorn = json === undefined && (!hasEnd || at < parts.length - 1);
      if (!isTorn || looksFailed(part)) this.#report(json, part);
    }
  }

  #report(json: unknown, text: string): void {
    const parsed = typeof json === "object" ? lineSchema.safeParse(json) : undefined;
    const assertion = parsed?.data?.antithesis_assert;
    if (assertion && assertion.message !== ABOUT_THE_BUILD) this.#listener.onAssertion(assertion);
    if (parsed?.success) return;
    const field = parsed?.error.issues[0]?.path.at(-1);
    const problem = field
      ? `has no valid "${String(field)}"`
      : "is not a JSON object of at most 1 MiB";
    const isAssertion = text.includes("antithesis_assert");
    this.#listener.onMalformed(this.#lineNumber, `${problem}: ${oneLine(text, 80)}`, isAssertion);
  }
}

const STRING_OR_NON_FINITE = /"[^"\\]*(?:\\.[^"\\]*)*"?|-?\b(?:nan|inf|infinity)\b/gi;

/** The Python and C++ SDKs write NaN and infinity as bare words, which JSON does not allow. They become strings. */
function jsonIn(text: string): unknown {
  const quoted = (token: string) => (token.startsWith('"') ? token : `"${token}"`);
  return tryParseJson(text) ?? tryParseJson(text.replace(STRING_OR_NON_FINITE, quoted));
}

/** Whether the start of a line already shows a failure. */
function looksFailed(text: string): boolean {
  const has = (field: string, value: string) => new RegExp(`"${field}": ?${value}`).test(text);
  if (!has("hit", "true")) return false;
  if (has("assert_type", '"always"')) return has("condition", "false");
  return has("assert_type", '"reachability"') && has("must_hit", "false");
}

/** `held` includes a reached `reachable`. `wanted`: the assertion should hold at some time, and has not held here. */
export function outcomeOf(assertion: SdkAssertion): "failed" | "held" | "wanted" | "declared" {
  const { assert_type: type, condition, hit, must_hit: mustHit } = assertion;
  if (!hit) return mustHit ? "wanted" : "declared";
  if (type === "reachability") return mustHit ? "held" : "failed";
  if (condition) return "held";
  return type === "always" ? "failed" : "wanted";
}

const ERROR_TEXT = "no space left on device|input/output error|i/o error|read-only file system";
/** EIO, ENOSPC and EROFS as a text, a name or a number. The Go SDK before 0.5.0 writes only `"Err":5`. */
const ERROR_IN_DETAILS = new RegExp(
  `(?:${ERROR_TEXT}|\\bE(?:IO|NOSPC|ROFS)\\b)(?!":)|"err(?:no)?":-?(?:5|28|30)[,}]`,
  "i",
);
const ERROR_AFTER_MESSAGE = new RegExp(`: (?:${ERROR_TEXT})(?: \\(os error \\d+\\))?$`, "i");

/**
 * Whether a failed assertion quotes a disk error of the operating system. Its own wording proves nothing: "no commit
 * after fsync fails" is the very bug that a disk fault should find.
 */
export function isAboutIo(message: string, details: string): boolean {
  return ERROR_IN_DETAILS.test(details) || ERROR_AFTER_MESSAGE.test(message);
}
