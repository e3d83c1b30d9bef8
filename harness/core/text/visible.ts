import { stripVTControlCharacters } from "node:util";

/** Characters that are invisible or reorder text: controls, bidi marks, line separators, lone surrogates. */
const HIDDEN = /[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/gu;
/** Most text matches this, which is much faster to test. */
const PRINTABLE_ASCII = /^[ -~]*$/;

/** Replaces hidden characters, except newlines and tabs, with visible symbols. The result is legal in XML. */
export function showHidden(text: string): string {
  if (PRINTABLE_ASCII.test(text)) return text;
  return text.replace(HIDDEN, (character) =>
    character === "\n" || character === "\t" ? character : symbolOf(character),
  );
}

/** Sanitizes untrusted text for a terminal or CI log: strips color codes and shows hidden characters. */
export function harmless(text: string): string {
  const plain = stripVTControlCharacters(text).replaceAll("\r\n", "\n");
  return withoutCommands(showHidden(plain));
}

/** Disables CI workflow commands in the text, such as GitHub's `::error::` and `##[error]`. */
export function withoutCommands(text: string): string {
  return text.replace(/^(\s*):(?=:)/gm, "$1: ").replace(/#(?=#[a-z]*\[)/gi, "# ");
}

/** Escapes every character that {@link harmless} would change, without changing the JSON's value. */
export function harmlessJson(json: string): string {
  return json
    .replace(HIDDEN, (character) => (character === "\n" ? character : escapesOf(character)))
    .replace(/#(?=#[a-z]*\[)/gi, "\\u0023");
}

/** Truncates to `maxChars` UTF-16 units and appends `…`, plus the original length if the limit is large. */
export function clip(text: string, maxChars: number): string {
  if (text.length <= maxChars) return text;
  const head = text.slice(0, maxChars).replace(/[\ud800-\udbff]$/, "");
  return `${head}${truncationMark(text, maxChars)}`;
}

/** Returns `text` as one truncated line, without color codes or hidden characters. */
export function oneLine(text: string, maxChars: number): string {
  if (text.length <= maxChars && PRINTABLE_ASCII.test(text)) return text;
  const plain = stripVTControlCharacters(text.slice(0, 4 * maxChars));
  const shown = showHidden(plain.replace(/\r?\n/g, " ⏎ ").replaceAll("\t", " "));
  return text.length > 4 * maxChars
    ? `${shown.slice(0, maxChars)}${truncationMark(text, maxChars)}`
    : clip(shown, maxChars);
}

/** A text split into a preview and the remainder. */
export interface PreviewSplit {
  readonly head: string;
  /** Empty if `head` is the entire text. */
  readonly rest: string;
}

/** Splits at the last line, clause or word boundary that fits. Text up to 20% too long is not split. */
export function splitPreview(text: string, maxChars: number): PreviewSplit {
  const trimmed = text.trim();
  if (trimmed.length <= 1.2 * maxChars) return { head: trimmed, rest: "" };
  const start = trimmed.slice(0, maxChars);
  const end = [/\n/g, /[;.](?= )/g, / /g]
    .map((ends) => [...start.matchAll(ends)].at(-1)?.index ?? 0)
    .find((at) => at > maxChars / 3);
  const at = end === undefined ? maxChars : end + 1;
  return { head: trimmed.slice(0, at).trimEnd(), rest: trimmed.slice(at).trimStart() };
}

/** Splits `text` into truncated lines without color codes or hidden characters. */
export function plainLines(text: string, maxLineChars: number): readonly string[] {
  return text.split(/\r?\n/).map((line) => oneLine(line, maxLineChars));
}

/** Omits the length for small limits, where it would take up too much of the line. */
function truncationMark({ length }: string, maxChars: number): string {
  return maxChars < 200 ? "…" : `… (${length} characters)`;
}

function escapesOf(character: string): string {
  return Array.from({ length: character.length }, (_, at) => {
    const unit = character.charCodeAt(at).toString(16);
    return `\\u${unit.padStart(4, "0")}`;
  }).join("");
}

/** The Unicode control picture for an ASCII control character, or else the code point. */
function symbolOf(character: string): string {
  const code = character.codePointAt(0) ?? 0;
  if (code < 0x20) return String.fromCharCode(0x2400 + code);
  if (code === 0x7f) return "␡";
  return `⟨U+${code.toString(16).toUpperCase().padStart(4, "0")}⟩`;
}
