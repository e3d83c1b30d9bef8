import type { z } from "zod";

const TYPES: Readonly<Record<string, string>> = {
  string: "a string",
  number: "a number",
  int: "a whole number",
  boolean: "true or false",
  array: "a list",
  tuple: "a list",
  object: "an object",
  record: "an object",
};

const FORMATS: Readonly<Record<string, string>> = {
  url: "a URL",
  date: "a date such as 2027-01-31",
};

/** Pass this to `safeParse` for what a user wrote. It replaces Zod's messages, and keeps those that a schema sets. */
export const IN_PLAIN_ENGLISH = {
  error(issue: z.core.$ZodRawIssue): string {
    switch (issue.code) {
      case "invalid_type":
        return `expected ${TYPES[issue.expected] ?? `a value of type ${issue.expected}`}`;
      case "invalid_value":
        return `expected ${issue.values.length > 1 ? "one of " : ""}${issue.values.join(", ")}`;
      case "invalid_format":
        return `expected ${FORMATS[issue.format] ?? `text that matches ${issue.pattern}`}`;
      case "too_small":
        return bound(
          issue.origin,
          issue.inclusive === false ? "more than" : "at least",
          issue.minimum,
        );
      case "too_big":
        return bound(
          issue.origin,
          issue.inclusive === false ? "less than" : "at most",
          issue.maximum,
        );
      case "invalid_key":
        return issue.issues[0]?.message ?? "this name is not allowed";
      case "unrecognized_keys":
        return `unknown option '${issue.keys[0]}'`;
      default:
        return "the value has none of the accepted forms";
    }
  },
};

function bound(origin: string, relation: string, limit: number | bigint): string {
  const [one, many] =
    origin === "array"
      ? [" entry", " entries"]
      : origin === "string"
        ? [" character", " characters"]
        : ["", ""];
  return `expected ${relation} ${limit}${limit === 1 ? one : many}`;
}

/** The value at the path of an issue, for a message. */
export function valueAt(document: unknown, path: readonly PropertyKey[]): string {
  let value = document;
  for (const step of path) value = (value as Record<PropertyKey, unknown> | undefined)?.[step];
  return value === undefined ? "is missing" : (JSON.stringify(value) ?? "").slice(0, 100);
}
