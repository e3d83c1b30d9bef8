import { UsageError } from "../../core/errors.ts";
import { exactNumber } from "../../core/values/exact.ts";
import { byLines, type Format } from "../reading/format.ts";
import {
  enterSessions,
  type MicroOperation,
  type SessionTransaction,
} from "../reading/sessions.ts";

const COMMENT = /^\s*(?:\/\/.*)?$/;
const END_OF_SESSION = /^\s*-+\s*$/;
const TRANSACTION = /\s*\[(?<events>[^[\]]*)\](?<aborted>!?)\s*/y;
const EVENT = /^(?<key>\w+)(?:(?<f>:=|==)(?<value>\d+)|==\?)$/;

/** dbcop's `.hist` format: `[x:=1 y==2] [x==?]!`, with dashes between sessions and `!` after an aborted transaction. */
export const dbcopText: Format = {
  name: "dbcop-text",
  summary: "[x:=1 y==2], the .hist files of dbcop",
  recognises: (beginning) =>
    /^\[\s*\w+(?::=|==)/.test(beginning.split("\n").find((line) => !COMMENT.test(line)) ?? ""),
  read(sink) {
    const sessions: SessionTransaction[][] = [[]];
    const readLine = (text: string, line: number) => {
      if (COMMENT.test(text)) return;
      if (END_OF_SESSION.test(text)) sessions.push([]);
      else sessions.at(-1)?.push(...transactionsIn(text, line, sink.file));
    };
    return byLines(readLine, () => enterSessions(sessions, sink));
  },
};

function transactionsIn(text: string, line: number, file: string): readonly SessionTransaction[] {
  const transactions: SessionTransaction[] = [];
  for (let at = 0; at < text.length; at = TRANSACTION.lastIndex) {
    TRANSACTION.lastIndex = at;
    const groups = TRANSACTION.exec(text)?.groups;
    const operations = (groups?.events ?? "").trim().split(/\s+/).map(operationOf);
    if (groups === undefined || operations.includes(null))
      throw syntaxError(file, line, text.slice(at));
    transactions.push({
      line,
      operations: operations as readonly MicroOperation[],
      isAborted: groups.aborted === "!",
    });
  }
  return transactions;
}

function operationOf(event: string): MicroOperation | null {
  const groups = EVENT.exec(event)?.groups;
  if (groups === undefined) return null;
  const { f, key = "", value } = groups;
  if (value === undefined) return ["r", key, null];
  return [f === ":=" ? "w" : "r", key, exactNumber(value)];
}

function syntaxError(file: string, line: number, text: string): UsageError {
  return new UsageError(`${file}:${line}: ${text.slice(0, 120)}`, {
    hint: "Write a transaction as [x:=1 y==2 z==?]: a write, a read, and a read of an unwritten key.",
  });
}
