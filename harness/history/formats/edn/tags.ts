import type { Json } from "../../../core/values/json.ts";

/** Encodes a tagged value. `#inst` and `#uuid` are normalized, so that equal values compare equal. */
export function tagged(tag: string, value: Json): Json {
  return { [`#${tag}`]: typeof value === "string" ? (NORMALIZERS[tag]?.(value) ?? value) : value };
}

const NORMALIZERS: Readonly<Record<string, (text: string) => string>> = {
  inst: instantText,
  uuid: (text) => text.toLowerCase(),
};

const INSTANT =
  /^(?<second>\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(?<part>\d+))?(?<zone>Z|[+-]\d\d:\d\d)?$/;

/** Formats an instant as Clojure does, `2025-01-01T00:00:00.000-00:00`, keeping all fractional digits. */
function instantText(text: string): string {
  const { part = "", second, zone = "Z" } = INSTANT.exec(text)?.groups ?? {};
  const moment = Date.parse(`${second}${zone}`);
  if (Number.isNaN(moment)) return text;
  const digits = part.replace(/0+$/, "").padEnd(3, "0");
  return `${new Date(moment).toISOString().slice(0, -5)}.${digits}-00:00`;
}
