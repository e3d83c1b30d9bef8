import {
  bodyOf,
  type Message,
  splitMessages,
  sqlOf,
  stringIn,
  typeOf,
} from "../servers/postgres/wire.ts";
import { type Decoder, joined, printable, type Traffic } from "./text.ts";

const VALUE_CHARS = 40;
const LONG_SQL_CHARS = 80;
const SHOWN_ROWS = 5;
/** Requests that carry no statement. The contents of `p` are credentials. */
const OTHER_REQUESTS: Readonly<Record<string, string>> = { X: "close", p: "login", d: "COPY" };

/** Reads statements with their values, and results with their first rows. */
export function postgresDecoder(): Decoder {
  const prepared = new Map<string, string>();
  let isFirst = true;
  return (data, isFromOpener) => {
    if (isFirst) {
      isFirst = false;
      return { type: "connect", detail: "" };
    }
    const { messages } = splitMessages(data);
    return isFromOpener ? requestOf(messages, prepared) : responseOf(messages);
  };
}

function requestOf(messages: readonly Message[], prepared: Map<string, string>): Traffic | null {
  const statements: Traffic[] = [];
  let other: Traffic | null = null;
  for (const message of messages) {
    const [type, body, sql] = [typeOf(message), bodyOf(message), sqlOf(message)];
    if (type === "B") {
      const name = stringIn(body, 1);
      statements.push(statementOf(prepared.get(name) ?? `EXECUTE ${name}`, parametersOf(body)));
    } else if (sql === null) other ??= { type: OTHER_REQUESTS[type] ?? "EXECUTE", detail: "" };
    else if (type === "Q") statements.push(statementOf(sql, []));
    else {
      prepared.set(stringIn(body), sql);
      other = { type: "PREPARE", detail: printable(sql) };
    }
  }
  return joined(statements) ?? other;
}

function statementOf(sql: string, values: readonly string[]): Traffic {
  const [, keyword = "SQL", rest = ""] = /^\s*([a-z]+)?(.*)/is.exec(sql) ?? [];
  const bound = values.length === 0 ? "" : ` [${printable(values.join(", "))}]`;
  return { type: keyword.toUpperCase(), detail: `${printable(condensed(rest))}${bound}` };
}

/** An ORM lists and qualifies every column, which would push the table and the condition out of sight. */
function condensed(sql: string): string {
  if (sql.length <= LONG_SQL_CHARS || !sql.includes('"')) return sql;
  return sql
    .replace(/\s+/g, " ")
    .replace(/(^|\bSELECT) (?:(?! FROM ).){30,}(?= FROM )/gi, "$1 …")
    .replace(/ (?:LEFT |INNER )?JOIN .*?(?= WHERE |$)/gi, " JOIN …")
    .replace(/"\w+"\./g, "")
    .replace(/(FROM "\w+") (?:AS )?"\w+"/gi, "$1")
    .replace(/"(\w+)"/g, "$1")
    .replace(/ SET (.{60}).{20,}(?= WHERE )/i, " SET $1…");
}

/** A Bind message has two names, the format of each value or of all, and the values. */
function parametersOf(body: Buffer): readonly string[] {
  const start = body.indexOf(0, body.indexOf(0) + 1) + 1;
  const formats = body.readInt16BE(start);
  const isBinary = (index: number): boolean =>
    formats > 0 && body.readInt16BE(start + 2 + 2 * Math.min(index, formats - 1)) === 1;
  return valuesIn(body.subarray(start + 2 + 2 * formats), isBinary);
}

function valuesIn(list: Buffer, isBinary: (index: number) => boolean): readonly string[] {
  const values: string[] = [];
  for (let at = 2; values.length < list.readUInt16BE(); ) {
    const length = list.readInt32BE(at);
    const value = list.subarray(at + 4, at + 4 + Math.max(0, length));
    const isInteger = isBinary(values.length) && [2, 4, 8].includes(length) && value[0] === 0;
    const text = isInteger ? BigInt(`0x${value.toString("hex")}`) : printable(value, VALUE_CHARS);
    values.push(length < 0 ? "NULL" : `${text}`);
    at += 4 + value.length;
  }
  return values;
}

function responseOf(messages: readonly Message[]): Traffic | null {
  if (messages.length === 0) return null;
  const bodiesOf = (type: string) => messages.filter((it) => typeOf(it) === type).map(bodyOf);
  const [error] = bodiesOf("E");
  if (error) return { type: "ERROR", detail: printable(/\0M([^\0]*)/.exec(`${error}`)?.[1] ?? "") };
  const tags = bodiesOf("C").map((body) => stringIn(body));
  const rows = bodiesOf("D").slice(0, SHOWN_ROWS);
  const shown = rows.map((row) => `(${valuesIn(row, () => false).join(", ")})`);
  const parts = [tags.join(", "), shown.join(" ")].filter((it) => it !== "");
  return { type: "OK", detail: printable(parts.join(": ")) };
}
