import { shellWord } from "../core/text/shell-word.ts";
import { flagOf, type Table } from "./option.ts";
import type { Given } from "./parse-options.ts";

/** The arguments that give these values to a table's options. Values that equal those in `defaults` are omitted. */
export function argumentsOf(table: Table, values: Given, defaults: Given = {}): readonly string[] {
  return Object.entries(table).flatMap(([name, option]) => {
    const value = values[name];
    if (value === undefined || value === defaults[name]) return [];
    if (option.isPositional) return String(value);
    const flag = flagOf(name, option);
    if (typeof value === "boolean") return value ? `--${flag}` : `--no-${flag}`;
    return textsOf(value).flatMap((text) =>
      // As a word of its own, the value would be read as a flag.
      text.startsWith("-")
        ? `--${flag}=${text}`
        : [option.short ? `-${option.short}` : `--${flag}`, text],
    );
  });
}

function textsOf(value: unknown): readonly string[] {
  if (typeof value !== "object" || Array.isArray(value)) return [value].flat().map(String);
  return Object.entries(value ?? {}).map((pair) => pair.join("="));
}

/** A command that the user can paste into a shell. */
export function faultlineCommand(args: readonly string[]): string {
  return ["npx", "faultline", ...args].map(shellWord).join(" ");
}

export { shellWord };
