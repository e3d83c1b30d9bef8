import { createHash } from "node:crypto";
import { type Decoder, joined, printable, type Traffic } from "./text.ts";

const WORD_CHARS = 40;
const SHOWN_MESSAGES = 8;

interface Value {
  /** The character that gives the value's type in RESP. */
  readonly mark: string;
  readonly bytes: Buffer;
  readonly items?: readonly Value[];
}

/** Reads RESP 2 and 3. @param scripts the name of each script by its SHA-1 hash. */
export function redisDecoder(scripts: Map<string, string>): Decoder {
  return (data, isFromOpener) => {
    const values = valuesIn(data).slice(0, SHOWN_MESSAGES);
    if (isFromOpener) return joined(values.map(({ items = [] }) => commandOf(items, scripts)));
    const type = values.some(({ mark }) => mark === "-") ? "ERROR" : "OK";
    const detail = printable(values.map(textOf).join("; "));
    return { type, detail: detail === "OK" ? "" : detail };
  };
}

/** @throws Error if the data is not a list of whole values. */
function valuesIn(data: Buffer): readonly Value[] {
  let at = 0;
  const next = (): Value => {
    const [mark, end] = [data.toString("latin1", at, at + 1), data.indexOf("\r\n", at)];
    if (end < 0 || !"+-:$*_#,(!=%~>".includes(mark)) throw new Error("not RESP");
    const bytes = data.subarray(at + 1, end);
    const size = Number(bytes);
    at = end + 2;
    if (mark === "_" || (size < 0 && mark !== ":")) return { mark, bytes: Buffer.from("nil") };
    if ("$!=".includes(mark)) {
      at += size + 2;
      return { mark, bytes: data.subarray(end + 2, at - 2) };
    }
    if (!"*%~>".includes(mark)) return { mark, bytes };
    const items: Value[] = [];
    while (items.length < (mark === "%" ? 2 * size : size)) items.push(next());
    return { mark, bytes, items };
  };
  const values: Value[] = [];
  while (at < data.length) values.push(next());
  return values;
}

function textOf({ bytes, items, mark }: Value): string {
  if (items) return `[${items.map(textOf).join(", ")}]`;
  return printable(bytes, mark === "-" ? undefined : WORD_CHARS) || '""';
}

function commandOf(items: readonly Value[], scripts: Map<string, string>): Traffic {
  const [name = "", ...words] = items.map(textOf);
  const type = name.toUpperCase();
  if (type === "AUTH") return { type, detail: "" };
  if (type === "HELLO") return { type, detail: words[0] ?? "" };
  const isLoad = type === "SCRIPT" && /^load$/i.test(words[0] ?? "");
  if (!isLoad && !type.startsWith("EVAL")) return { type, detail: printable(words.join(" ")) };
  const script = items[isLoad ? 2 : 1]?.bytes ?? Buffer.alloc(0);
  const isHash = type.startsWith("EVALSHA");
  const hash = isHash ? `${script}` : createHash("sha1").update(script).digest("hex");
  if (!isHash) scripts.set(hash, nameOf(`${script}`));
  const named = scripts.get(hash) ?? hash;
  if (isLoad) return { type, detail: `LOAD ${named}` };
  // A job queue passes a dozen keys, which would push the arguments out of sight.
  const keyCount = Number(words[1]);
  const keys = keyCount > 2 ? [words[2], `+${keyCount - 1} keys`] : words.slice(2, 2 + keyCount);
  return { type, detail: printable([named, ...keys, ...words.slice(2 + keyCount)].join(" ")) };
}

/** The first line of a script, which is usually a comment that says what it does. */
function nameOf(script: string): string {
  const [firstLine = ""] = script.replace(/^[\s\-[]+/, "").split("\n");
  return `"${printable(firstLine, WORD_CHARS + 8)}"`;
}
