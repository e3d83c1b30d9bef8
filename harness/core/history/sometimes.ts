import type { VerdictDocument } from "../verdicts/verdict-document.ts";

const PREFIX = "sometimes: ";
/** Comments, strings, calls of `sometimes`, and the punctuation that separates arguments. */
const TOKEN =
  /\/\/.*|\/\*[\s\S]*?\*\/|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|`(?:\\.|[^`\\])*`|\bsometimes\s*\(|\S/g;

/** The coverage mark that counts how often the `sometimes` with this message held. */
export function goalMark(message: string): string {
  return PREFIX + message;
}

/** The coverage marks of a run's SDK assertions, on any driver: 1 if the assertion held, and otherwise 0. */
export function assertionMarks({
  assertions,
}: Pick<VerdictDocument, "assertions">): ReadonlyMap<string, number> {
  const { held = [], neverHeld = [] } = assertions ?? {};
  return new Map([...held, ...neverHeld].map((it, at) => [goalMark(it), Number(at < held.length)]));
}

/** The messages of the `sometimes` assertions whose count is zero. */
export function unmetGoals(marks: Iterable<readonly [string, number]>): readonly string[] {
  return [...marks]
    .filter(([mark, count]) => count === 0 && mark.startsWith(PREFIX))
    .map(([mark]) => mark.slice(PREFIX.length));
}

/** The messages of the `sometimes` calls in a source file. A message that is not a plain string literal is skipped. */
export function goalsIn(source: string): readonly string[] {
  const tokens = (source.match(TOKEN) ?? []).filter((token) => !/^\/[/*]/.test(token));
  return tokens.flatMap((token, start) => {
    if (!token.startsWith("sometimes")) return [];
    for (let at = start + 1, depth = 0; at < tokens.length && depth >= 0; at++) {
      const [one = "", next = "", after = ""] = tokens.slice(at, at + 3);
      if (/^[([{]$|^sometimes/.test(one)) depth++;
      else if (/^[)\]}]$/.test(one)) depth--;
      else if (one === "," && depth === 0) {
        const isPlain = /^["'`]./.test(next) && !/\\|\$\{/.test(next) && /^[,)]$/.test(after);
        return isPlain ? [next.slice(1, -1)] : [];
      }
    }
    return [];
  });
}

/** The subject under which a run lists the assertions that never held. A hunt derives its own list from the marks. */
export const UNMET_GOALS = "assertions that never held";
