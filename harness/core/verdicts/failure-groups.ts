import type { Finding } from "./verdict.ts";

const AFTER = ", after ";
const CRASH = "nodes/crash: ";

/**
 * Names the failure that a finding shows, in the same way in every run: `checker/anomaly`, and then the finding's
 * `group` if it has one. An example is `nodes/crash: TypeError: x is not a function at api.mjs:14`.
 * The name of a crash that came first follows: `tasks/lost-task, after nodes/crash: ...`.
 */
export function groupName(
  checker: string,
  finding?: Pick<Finding, "afterCrash" | "anomaly" | "group" | "name">,
): string {
  const { afterCrash, anomaly = "invalid", group } = finding ?? {};
  // The anomaly of a failed `always` is the user's message.
  const kind = `${checker}/${/\s/.test(anomaly) ? withoutValues(anomaly) : anomaly}`;
  const name = finding?.name ?? (group === undefined ? kind : `${kind}: ${group}`);
  return afterCrash === undefined ? name : `${name}${AFTER}${CRASH}${afterCrash}`;
}

/** The two parts of a name that ends with a crash, or else only the name. */
export function namePartsOf(name: string): readonly [failure: string, crash?: string] {
  const at = name.indexOf(`${AFTER}${CRASH}`);
  return at < 0 ? [name] : [name.slice(0, at), name.slice(at + AFTER.length)];
}

/** Whether an entry of `knownFailures` occurs in a group's name, as whole words. A `*` in the entry matches any text. */
export function isListedAs(entry: string, name: string): boolean {
  const pattern = entry.replace(/[\\^$.|?+()[\]{}]/g, "\\$&").replace(/\*+/g, ".*");
  const listed = new RegExp(`(?:^|\\b|(?=\\W))${pattern}(?:$|\\b|(?<=\\W))`);
  return listed.test(name) || listed.test(formerName(name));
}

/** Earlier releases removed the values from the message of an SDK assertion, and gave all holes one name. */
export function formerName(name: string): string {
  return name
    .replace(/(?<=^invariants\/).*\s.*/s, withoutValues)
    .replace(/(?<=^audit\/replica-hole): [^,]*/, "");
}

/** A warning for each entry of `knownFailures` that is all that accepts several of these failures. */
export function broadEntries(
  entries: readonly string[],
  names: readonly string[],
): readonly string[] {
  return entries.flatMap((entry) => {
    const accepted = names.filter(
      (name) => name === entry || (!entries.includes(name) && isListedAs(entry, name)),
    );
    return accepted.length < 2
      ? []
      : `Warning: the known failure '${entry}' accepts ${accepted.length} different failures. List each by its full name, so that a new one is reported.`;
  });
}

const MAX_CHARS = 120;
const VALUES = [
  /"(?:[^"\\]|\\.)*"/g,
  // A name such as `property 'id'` says more about the bug than about the run.
  /(?<!\w|reading |setting |property )'[^']*'(?!\w)/g,
  /\[(?![A-Z_]{4,}\]).*\]|\{.*\}/g,
  /-?(?:\w+[-.:/])*\w*\d\w*(?:[-.:/]\w+)*/g,
  /\*(?:[, ]+\*)+/g,
];

/** The first line of a message, with `*` in place of what varies between runs: numbers, ids, quoted text and lists. */
export function withoutValues(message: string): string {
  const [line = ""] = message.trim().slice(0, 2_000).split("\n");
  const general = VALUES.reduce((text, value) => text.replace(value, "*"), line);
  return general.slice(0, MAX_CHARS).trim();
}

/** Whether a failure of this group explains why the system served no more requests in the run. */
export function stopsTheSystem(group: string): boolean {
  return /^(nodes|availability)\//.test(group);
}
