import { existsSync, readFileSync, statSync } from "node:fs";
import { UsageError } from "../../core/errors.ts";

export type Variables = Readonly<Record<string, string | undefined>>;

/** The variables for one file, and where to report those that are not set. */
export interface Scope {
  readonly variables: Variables;
  /** The file, and the line or attribute, for messages. */
  readonly place: string;
  readonly warn: (message: string) => void;
}

const NAME = /^[_a-z]\w*/i;
const BRACED = /^([_a-z]\w*)(?:(:?)([-?+])(.*))?$/is;

/**
 * Substitutes `$NAME`, `${NAME}`, defaults (`:-`, `-`), required variables (`:?`, `?`), replacements (`:+`, `+`) and `$$`, as
 * the Compose specification defines them.
 */
export function interpolate(text: string, scope: Scope): string {
  let result = "";
  let rest = text;
  for (let at = rest.indexOf("$"); at !== -1; at = rest.indexOf("$")) {
    result += rest.slice(0, at);
    rest = rest.slice(at + 1);
    if (rest.startsWith("{")) {
      const end = closingBrace(rest);
      const parts = end === -1 ? null : BRACED.exec(rest.slice(1, end));
      if (parts === null)
        throw new UsageError(`${scope.place}: ${JSON.stringify(text)} has an invalid variable`, {
          hint: `Write \${NAME} or \${NAME:-default}, or $$ for a literal dollar sign.`,
        });
      result += substitute(parts, scope);
      rest = rest.slice(end + 1);
    } else {
      const name = NAME.exec(rest)?.[0];
      result += name === undefined ? "$" : variable(name, scope);
      rest = rest.slice(name?.length ?? (rest.startsWith("$") ? 1 : 0));
    }
  }
  return result + rest;
}

function closingBrace(text: string): number {
  let depth = 0;
  for (let at = 0; at < text.length; at++) {
    if (text[at] === "{") depth++;
    else if (text[at] === "}" && --depth === 0) return at;
  }
  return -1;
}

function substitute([, name = "", colon, operator, word = ""]: string[], scope: Scope): string {
  if (operator === undefined) return variable(name, scope);
  const value = scope.variables[name];
  const isSet = value !== undefined && (colon === "" || value !== "");
  if (operator === "+") return isSet ? interpolate(word, scope) : "";
  if (isSet) return value;
  if (operator === "-") return interpolate(word, scope);
  const why = word === "" ? "" : `: ${interpolate(word, scope)}`;
  throw new UsageError(`${scope.place}: the required variable ${name} has no value${why}`, {
    hint: `Set ${name} in the environment or in .env.`,
  });
}

function variable(name: string, { place, variables, warn }: Scope): string {
  const value = variables[name];
  if (value === undefined) warn(`${place}: the variable ${name} is not set, so it is empty.`);
  return value ?? "";
}

/** A comment, an empty line, or `NAME` with a value that is double-quoted, single-quoted, unquoted or missing. */
const ENTRY =
  /[ \t]*(?:(?:export[ \t]+)?([\w.-]+)[ \t]*(?:[=:][ \t]*(?:"((?:[^"\\]|\\[\s\S])*)"|'((?:[^'\\]|\\[\s\S])*)'|(?![ \t"'])(.*)))?)?[ \t]*(?:#.*)?(?:\n|$)/y;
const ESCAPES: Readonly<Record<string, string>> = {
  n: "\n",
  r: "\r",
  t: "\t",
  $: "$$",
  '"': '"',
  "\\": "\\",
};

/** Adds the variables of `.env` files. A later file overrides an earlier one, and `outer` overrides all of them. */
export function withEnvFiles(
  outer: Variables,
  paths: readonly string[],
  warn: Scope["warn"],
): Variables {
  const own: Record<string, string> = {};
  // A Python virtual environment is often a folder named .env.
  for (const path of paths.filter((it) => existsSync(it) && !statSync(it).isDirectory())) {
    const text = readFileSync(path, "utf8").replace(/^\uFEFF|\r(?=\n)/g, "");
    for (let at = 0; at < text.length; ) {
      const place = `${path}, line ${text.slice(0, at).split("\n").length}`;
      ENTRY.lastIndex = at;
      const entry = ENTRY.exec(text);
      // The line is not quoted in the message, because .env files hold passwords.
      if (entry === null)
        throw new UsageError(`${place}: expected NAME=VALUE`, {
          hint: "Close any open quote, or start the line with # to make it a comment.",
        });
      at += entry[0].length;
      const value = valueIn(entry, { variables: { ...own, ...outer }, place, warn });
      if (entry[1] !== undefined && value !== undefined) own[entry[1]] = value;
    }
  }
  return { ...own, ...outer };
}

function valueIn([, , double, single, bare]: string[], scope: Scope): string | undefined {
  if (single !== undefined) return single.replaceAll("\\'", "'");
  const text =
    double?.replace(/\\(.)/g, (all, letter) => ESCAPES[letter] ?? all) ??
    bare?.replace(/\s+#.*/, "").trim();
  return text === undefined ? undefined : interpolate(text, scope);
}
