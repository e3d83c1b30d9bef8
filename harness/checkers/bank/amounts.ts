import type { Json } from "../../core/values/json.ts";

/** Amounts are bigints in millionths, so that sums of large integers and of decimals are exact. */
const ONE = 1_000_000n;
const DECIMALS = 6;

/** Parses an amount into millionths. Null if the value is not an amount. */
export function amountOf(value: Json): bigint | null {
  const [, sign = "", whole, fraction = ""] = DECIMAL.exec(textOf(value)) ?? [];
  if (whole === undefined) return null;
  const amount = BigInt(whole) * ONE + BigInt(fraction.padEnd(DECIMALS, "0").slice(0, DECIMALS));
  return sign === "-" ? -amount : amount;
}

export function amountText(amount: bigint): string {
  const size = amount < 0n ? -amount : amount;
  const fraction = String(size % ONE)
    .padStart(DECIMALS, "0")
    .replace(/0+$/, "");
  return `${amount < 0n ? "-" : ""}${size / ONE}${fraction === "" ? "" : `.${fraction}`}`;
}

const DECIMAL = /^(-?)(\d+)(?:\.(\d+))?M?$/;

function textOf(value: Json): string {
  if (typeof value === "number") return value.toFixed(DECIMALS);
  // SQL drivers return decimal columns as strings.
  if (typeof value === "string") return value;
  return typeof value === "object" && value !== null && "#exact" in value
    ? String(value["#exact"])
    : "";
}
