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
  onMalformed(lineNumber: number, problem: string): void;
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

  /** Skips a last line that a kill cut short. The next write starts a new file. */
  end(): void {
    if (tryParseJson(this.#rest) !== undefined) this.#parse(this.#rest);
    this.#rest = "";
    this.#lineNumber = 0;
  }

  #parse(line: string): void {
    this.#lineNumber++;
    if (line.trim() === "") return;
    // A process may have appended its line to one that was cut short.
    const json = tryParseJson(line) ?? tryParseJson(line.slice(line.lastIndexOf('{"antithesis_')));
    const parsed = typeof json === "object" ? lineSchema.safeParse(json) : undefined;
    const assertion = parsed?.data?.antithesis_assert;
    if (assertion && assertion.message !== ABOUT_THE_BUILD) this.#listener.onAssertion(assertion);
    if (parsed?.success) return;
    const field = parsed?.error.issues[0]?.path.at(-1);
    const problem = field
      ? `has no valid "${String(field)}"`
      : "is not a JSON object of at most 1 MiB";
    this.#listener.onMalformed(this.#lineNumber, `${problem}: ${oneLine(line, 80)}`);
  }
}

/** `held` includes a reached `reachable`. `wanted`: the assertion should hold at some time, and has not held here. */
export function outcomeOf(assertion: SdkAssertion): "failed" | "held" | "wanted" | "declared" {
  const { assert_type: type, condition, hit, must_hit: mustHit } = assertion;
  if (!hit) return mustHit ? "wanted" : "declared";
  if (type === "reachability") return mustHit ? "held" : "failed";
  if (condition) return "held";
  return type === "always" ? "failed" : "wanted";
}

const DISK_ERROR =
  /no space left|input\/output error|i\/o error|read-only file system|\bE(?:IO|NOSPC|ROFS)\b/i;
const FAILED_IO =
  /\b(?:i\/?o|disk|storage|read|write|flush|f?sync)s? (?:never )?(?:error|fail|succeed)|(?:failed to|cannot|could not) (?:read|write|flush|f?sync)|disk (?:is )?full/i;

/** Go serializes an error without its text, so the message counts too. */
export function isAboutIo(message: string, details: string): boolean {
  return FAILED_IO.test(message) || DISK_ERROR.test(`${message} ${details}`);
}
