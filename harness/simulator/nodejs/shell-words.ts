const TOKEN = /\s*(?:(&&|;)|((?:'[^']*'|"(?:\\.|[^"\\`])*"|\\.|\$\{[^}]*\}|[^\s'"\\;&|<>()`])+))/y;
const PART = /'([^']*)'|"((?:\\.|[^"\\])*)"|\\(.)|((?:\$\{[^}]*\}|[^'"\\])+)/g;
const VARIABLE = /\\([$"\\`])|\$(\w+)|\$\{(\w+)(?::?-([^}]*))?\}/g;
/** These change only where the output goes and how it looks. */
const OUTPUT_SUFFIX = /(?:\s+2>&1)?(?:\s*\|\s*(?:npx\s+)?(?:pino-pretty|bunyan)\b[^|&;]*)?\s*$/;

/**
 * Splits a shell script into its commands, which `&&` or `;` separate, and each command into words. Quotes and variables
 * work as in `sh`. Returns null if the script needs more of a shell, such as a pipe or a background job.
 */
export function shellCommands(
  script: string,
  env: Readonly<Record<string, string | undefined>>,
): readonly (readonly string[])[] | null {
  const expand = (text: string): string =>
    text.replace(
      VARIABLE,
      (_, escaped, bare, braced, fallback) => escaped ?? (env[bare ?? braced] || fallback || ""),
    );
  const text = script.replace(OUTPUT_SUFFIX, "");
  const commands: string[][] = [[]];
  for (TOKEN.lastIndex = 0; TOKEN.lastIndex < text.length; ) {
    const [, separator, word = ""] = TOKEN.exec(text) ?? [];
    if (separator !== undefined) commands.push([]);
    else if (word === "" || /\$\(/.test(word.replace(/'[^']*'/g, ""))) return null;
    else {
      const value = word.replace(
        PART,
        (_, single, double, escaped, plain) => single ?? escaped ?? expand(double ?? plain),
      );
      // An unquoted variable can stand for several words, or for none.
      commands.at(-1)?.push(...(/^\$[\w{}]+$/.test(word) ? (value.match(/\S+/g) ?? []) : [value]));
    }
  }
  return commands.filter((words) => words.length > 0);
}
