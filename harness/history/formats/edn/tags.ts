import type { Json } from "../../../core/json.ts";

/** A value with its tag. What the two tags of EDN itself mean is equal however it is written. */
export function tagged(tag: string, value: Json): Json {
  return { [`#${tag}`]: typeof value === "string" ? (PLAIN[tag]?.(value) ?? value) : value };
}

const PLAIN: Readonly<Record<string, (text: string) => string>> = {
  inst: momentText,
  uuid: (text) => text.toLowerCase(),
};

const MOMENT =
  /^(?<second>\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(?<part>\d+))?(?<zone>Z|[+-]\d\d:\d\d)?$/;

/** As Clojure prints it, `2025-01-01T00:00:00.000-00:00`, with all digits of the second that stand there. */
function momentText(text: string): string {
  const { part = "", second, zone = "Z" } = MOMENT.exec(text)?.groups ?? {};
  const moment = Date.parse(`${second}${zone}`);
  if (Number.isNaN(moment)) return text;
  const digits = part.replace(/0+$/, "").padEnd(3, "0");
  return `${new Date(moment).toISOString().slice(0, -5)}.${digits}-00:00`;
}
