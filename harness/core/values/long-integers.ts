/** A string, which is left unchanged, or a number. */
const TOKEN = /"(?:[^"\\]|\\.)*"|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/g;
/** JavaScript integers have 53 bits, but node programs use 64-bit IDs and values. */
const MAY_BE_LONG = /\d{16}/;
const INTEGER = /^-?\d+$/;

/** A prefix that real strings are not expected to have. */
const MARK = "\\u0000";
const MARKED = /"\\u0000(-?\d+)"/g;

/** Replaces each unsafe integer in a JSON text with a marked string. */
export function hideLongIntegers(json: string, mark = MARK): string {
  if (!MAY_BE_LONG.test(json)) return json;
  return json.replace(TOKEN, (token) => (isLong(token) ? `"${mark}${token}"` : token));
}

function isLong(token: string): boolean {
  return INTEGER.test(token) && !Number.isSafeInteger(Number(token));
}

/** Undoes {@link hideLongIntegers}. */
export function showLongIntegers(json: string): string {
  return json.includes(MARK) ? json.replace(MARKED, "$1") : json;
}

/** Like `JSON.stringify`, but writes a bigint as a number. */
export function jsonWithBigints(value: unknown): string {
  let hasBigint = false;
  const json = JSON.stringify(value, (_, it) => {
    if (typeof it !== "bigint") return it;
    hasBigint = true;
    return `\u0000${it}`;
  });
  return hasBigint ? showLongIntegers(json) : json;
}

/** The body of the message on this line, with unsafe integers as strings, so that different IDs never compare equal. */
export function exactBody<Body extends object>(body: Body, line: string): Body {
  return MAY_BE_LONG.test(line) ? JSON.parse(hideLongIntegers(line, "")).body : body;
}
