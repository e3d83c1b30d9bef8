import { stripVTControlCharacters } from "node:util";

/** A value that must not leave the machine, and the name that it was found under. */
export interface Secret {
  readonly name: string;
  readonly value: string;
}

/**
 * In `source` code, only strings and comments have secrets. `source` and `settings` keep the secrets that a replay needs.
 * In `results`, different secrets stay different.
 */
export type TextKind = "log" | "source" | "settings" | "results";

export const REDACTED = "[redacted]";

/** A shorter value would match unrelated text. It is removed only where it follows its name. */
const MIN_CHARS = 4;
/** A shorter value could be part of an ordinary word, so it is removed only as a whole word. */
const DISTINCT_CHARS = 12;
/** A message may cut a value short. The rest is removed if it has at least this length. */
const MIN_PREFIX_CHARS = 6;

const SECRET_WORDS =
  /(?:passw(?:or)?d|passphrase|secret|token|credential|cookie|requirepass|masterauth|(?:api|access|private)key)s?(?:_|$)|(?:^|_)(?:pass|auth|authorization|salt|dsn|pat|pw)(?:_|$)|_(?:pwd|keys?)(?:_|$)/;
/** Such names say where a secret is, or how it is used. */
const ABOUT_SECRET =
  /_(?:file|path|dir|sock|url|uri|host|port|user|username|enabled|required|method|mode|type|timeout|ttl|ms|count|length|size|dist|distribution)$|(?:^|_)(?:per|idempotency|dedup\w*|partition|routing|shard|sort|primary|foreign|cache|lock|public)_keys?$/;
const NOT_SECRET =
  /^(?:true|false|yes|no|on|off|none|null|undefined|include|omit|same-origin|basic|bearer|\[?redacted(?:-\d+)?\]?)$/i;

/** Whether a variable, setting or flag of this name usually holds a secret. */
export function isSecretName(name: string): boolean {
  const words = name
    .replaceAll(/([a-z])([A-Z])/g, "$1_$2")
    .replaceAll(/[^A-Za-z0-9]+/g, "_")
    .replace(/^_/, "")
    .toLowerCase();
  return SECRET_WORDS.test(words) && !ABOUT_SECRET.test(words);
}

/** The secrets among environment variables or settings, by their names or by the form of their values. */
export function secretsAmong(values: Readonly<Record<string, string | undefined>>): Secret[] {
  return Object.entries(values).flatMap(([name, value = ""]) => {
    if (isSecretName(name) && value !== "" && !NOT_SECRET.test(value)) return { name, value };
    return secretsInText(value).map((it) => ({ ...it, name }));
  });
}

/** The secrets in a command line: `--password x`, `--password=x`, and those in each word. */
export function secretsInCommand(words: readonly string[]): Secret[] {
  const inWords = words.flatMap((word, at) => {
    const flag = words[at - 1] ?? "";
    const isValue = /^-[^=]+$/.test(flag) && !word.startsWith("-");
    const [, name = "", value] = /^([\w.-]+)=(.*)$/s.exec(word) ?? [];
    return secretsAmong(
      isValue ? { [flag]: word } : value ? { [name]: value } : { argument: word },
    );
  });
  // Some forms span words, such as `mysql -pX`.
  const inLine = secretsInText(words.filter((it) => !/\s/.test(it)).join(" "));
  return [...inWords, ...inLine.filter(({ name }) => name === "command-line password")];
}

/** Forms that are secrets under any name, and what to call them. The group is the secret part. */
const FORMS: readonly (readonly [name: string, form: RegExp])[] = [
  ["URL password", /:\/\/[^\s/:@]*:([^\s/"'`]+)@/dg],
  ["URL token", /\b(?:https?|wss?|nats|rediss?):\/\/([^\s/:@"'`]+)@/dg],
  ["DSN password", /\w:([^\s"'`]{1,200})@(?:tcp|unix)\d?\(/dg],
  ["DSN password", /\bpwd\s?[=:]\s?["']?(\{[^}\n]*\}|[^\s;"'/][^\s;"']*)/dgi],
  [
    "SQL password",
    /\b(?:password|identified(?: with \w+)? by)[ (]+E?\\?'((?:[^'\n\\]|''|\\[^'])+)/dgi,
  ],
  ["Redis password", /\b(?:requirepass|masterauth)\\?["']?,? +\\?["']?([^\s"'\\]+)/dgi],
  [
    "command-line password",
    /\b(?:(?:mysql|mariadb)[^\n]{0,200}?[ "']-p|redis-cli[^\n]{0,200}? -a |curl[^\n]{0,200}? -u ["']?[^\s:]+:)["']?([^\s"']+)/dg,
  ],
  [
    "HTTP header",
    /\b(?:authorization|cookie)\\?["']?(?:\s?:|=| =>) *(?:\[\s*([^\]]{1,8000})\]|(?![ {[])((?:="[^"\n]*"|[^\r\n"'`\\])+))/dgi,
  ],
  ["bearer token", /\bbearer +(?!auth|token\b|scheme)([\w.~+/=-]{4,})/dgi],
  ["basic credentials", /\bbasic ((?=[A-Za-z]*[\d+/=])[\w+/=]{12,})/dgi],
  [
    "access token",
    /\b((?:gh[pousr]_|github_pat_|glpat-|xox[abprs]-|[sr]k_(?:live|test)_|whsec_|sk-(?:ant|proj)-|npm_)[\w-]{20,}|(?:AKIA|ASIA)[A-Z0-9]{16}|eyJ[\w-]{8,}\.eyJ[\w-]{8,}\.[\w-]*)/dg,
  ],
  ["private key", /-----BEGIN [A-Z ]*PRIVATE KEY-----((?:[\w+/=\s]|\\n)+)/dg],
];
/** The strings and comments of source code. */
const LITERAL =
  /"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|`(?:[^`\\]|\\.)*`|(?:\/\/|# ).*|\/\*[\s\S]*?\*\//g;
/** A color, as a JSON log has it. */
const ESCAPED_COLOR = /\\(?:u001b|x1b)\[[\d;]*m/gi;
/** `name=value`, `"name": "value"`, `name ?? "value"`, `--name value` and `"--name", "value"`. */
const NAMED =
  /(?<![\w.-])(?:(-{0,2}[A-Za-z][\w.-]{0,80})\\?["']? {0,8}(?:=>|=|:|\?\?|\|\|)\s? {0,8}(?:b(?=["']))?|(--[\w.-]{1,80})(?: |["'],\s*)(?!["']?-))(?:\\?"([^"\n]*?)\\?"|'([^'\n]*)'|`([^`\n]*)`|([^\s"'`,;&=)}\]]+))/dg;

type Span = readonly [from: number, to: number, name: string];

/** @param isSource whether only strings and comments count. The rest of source code is expressions. */
export function secretsInText(given: string, isSource = false): Secret[] {
  const text = isSource ? given : withoutColors(given);
  return spansIn(text, isSource).map(([from, to, name]) => ({ name, value: text.slice(from, to) }));
}

function withoutColors(text: string): string {
  return stripVTControlCharacters(text).replaceAll(ESCAPED_COLOR, "");
}

function spansIn(text: string, isSource: boolean): readonly Span[] {
  const spans: Span[] = [];
  for (const [name, form] of FORMS)
    for (const { indices } of text.matchAll(form)) {
      const range = indices?.[1] ?? indices?.[2];
      if (range) spans.push([...range, name]);
    }
  NAMED.lastIndex = 0;
  for (let match = NAMED.exec(text); match; match = NAMED.exec(text)) {
    const name = match[1] ?? match[2] ?? "";
    const group = [3, 4, 5, 6].find((it) => match[it] !== undefined) ?? 6;
    const [from, to] = match.indices?.[group] ?? [0, 0];
    // Lock services have numeric fencing tokens, and a history must keep them.
    const isFence = /token/i.test(name) && /^\d+$/.test(match[group] ?? "");
    const isSecret = isSecretName(name) && !isFence;
    if (isSecret) spans.push([from, to, name]);
    // The value may contain further names, as `process.env.TOKEN ?? "x"` does.
    if (!isSecret || (isSource && group === 6)) NAMED.lastIndex = from;
  }
  const literals = isSource ? [...text.matchAll(LITERAL)] : [];
  return spans.filter(([from, to]) => {
    const value = text.slice(from, to);
    if (value === "" || NOT_SECRET.test(value) || /^\$\{.*\}?$/.test(value)) return false;
    const isLiteral = literals.some(({ 0: it, index }) => index < from && to <= index + it.length);
    // Templates, and strings that something is appended to, get their secrets from variables.
    return !isSource || (isLiteral && !/\$?\{\w|^\$|^\w+[ =]$/.test(value));
  });
}

/** Whether the text has the value, and not only as a part of a word. */
export function mentions(text: string, value: string): boolean {
  return text.includes(value) && (value.length >= DISTINCT_CHARS || patternOf(value).test(text));
}

/** The ways in which programs print a value. */
export function formsOf(value: string): readonly string[] {
  const forms = [
    value,
    JSON.stringify(value).slice(1, -1),
    // A lone surrogate would make this throw, and does not survive UTF-8.
    encodeURIComponent(Buffer.from(value).toString()),
    value.replaceAll("'", "'\\''"),
    ...(value.length >= MIN_CHARS * 2
      ? [Buffer.from(value).toString("base64").replace(/=+$/, "")]
      : []),
    ...value.split(/\r?\n/).filter((line) => line.length >= DISTINCT_CHARS),
  ];
  return [...new Set(forms)].filter((form) => form.length >= MIN_CHARS);
}

/** Removes known secrets from text, and whatever else has the form of a secret. */
export class Redactor {
  /** The names of the secrets that were removed so far. */
  readonly names = new Set<string>();
  readonly #known: readonly (Secret & { readonly pattern: RegExp })[];

  readonly #given: readonly [secrets: readonly Secret[], needed: readonly Secret[]];
  readonly #numbers = new Map<string, number>();

  /** @param needed are removed only from logs, and only where they have the form of a secret. */
  constructor(secrets: readonly Secret[], needed: readonly Secret[] = []) {
    this.#given = [secrets, needed];
    const named = new Map(
      secrets.toReversed().flatMap(({ name, value }) => formsOf(value).map((it) => [it, name])),
    );
    this.#known = [...named]
      .toSorted(([a], [b]) => b.length - a.length)
      .map(([value, name]) => ({ name, value, pattern: patternOf(value) }));
  }

  /** A redactor of the same secrets that has removed nothing yet. */
  fresh(): Redactor {
    return new Redactor(...this.#given);
  }

  text(given: string, kind: TextKind = "log"): string {
    const plain = kind === "source" ? given : withoutColors(given);
    let text = plain;
    for (const { name, pattern, value } of this.#known) {
      if (!text.includes(value.slice(0, MIN_PREFIX_CHARS))) continue;
      text = text.replaceAll(pattern, (found) => this.#removed(name, found, kind));
    }
    let result = "";
    let at = 0;
    const spans = spansIn(text, kind === "source").toSorted((a, b) => a[0] - b[0] || b[1] - a[1]);
    for (const [from, to, name] of spans) {
      if (from >= at)
        result += text.slice(at, from) + this.#removed(name, text.slice(from, to), kind);
      at = Math.max(at, to);
    }
    result += text.slice(at);
    return result === plain ? given : result;
  }

  /** Redacts the strings of a JSON document and keeps its structure. Throws SyntaxError if the text is not JSON. */
  json(text: string, kind: TextKind = "log"): string {
    JSON.parse(text);
    // Rewriting only the strings keeps integers that are too long for a JavaScript number.
    return text.replaceAll(
      /("(?:[^"\\]|\\.)*")(?:(\s*:\s*)("(?:[^"\\]|\\.)*")?)?/g,
      (_, first: string, colon: string | undefined, second: string | undefined) => {
        if (colon === undefined) return this.#string(first, kind);
        const key = first.length - 2 < DISTINCT_CHARS ? first : this.#string(first, kind);
        if (second === undefined) return `${key}${colon}`;
        const isNamed = secretsInText(`${first}:${second}`).some(
          ({ name }) => `"${name}"` === first,
        );
        const value = isNamed
          ? JSON.stringify(this.#removed(first.slice(1, -1), JSON.parse(second), kind))
          : this.#string(second, kind);
        return `${key}${colon}${value}`;
      },
    );
  }

  #string(literal: string, kind: TextKind): string {
    if (literal.length < MIN_CHARS + 2) return literal;
    const value: string = JSON.parse(literal);
    const redacted = this.text(value, kind);
    return redacted === value ? literal : JSON.stringify(redacted);
  }

  #removed(name: string, value: string, kind: TextKind): string {
    if (kind !== "log" && this.#given[1].some((it) => it.value === value)) return value;
    this.names.add(name);
    if (kind !== "results") return REDACTED;
    if (!this.#numbers.has(value)) this.#numbers.set(value, this.#numbers.size + 1);
    return `[redacted-${this.#numbers.get(value)}]`;
  }
}

function patternOf(value: string): RegExp {
  const escaped = (text: string): string => text.replaceAll(/[\\^$.*+?()[\]{}|]/g, "\\$&");
  if (value.length < DISTINCT_CHARS)
    return new RegExp(`(?<![A-Za-z0-9])${escaped(value)}(?![A-Za-z0-9])`, "g");
  const prefixes = Array.from({ length: Math.min(value.length, 400) - MIN_PREFIX_CHARS }, (_, n) =>
    escaped(value.slice(0, MIN_PREFIX_CHARS + n)),
  );
  // Without an ellipsis, a short prefix is more likely a name: `postgres` is one of `postgres-password-1`.
  const long = [
    escaped(value),
    ...prefixes.slice(DISTINCT_CHARS - MIN_PREFIX_CHARS).map((it) => `${it}$`),
  ];
  return new RegExp(`${long.join("|")}|(?:${prefixes.join("|")})(?=…|\\.\\.\\.)`, "g");
}
