import { UsageError } from "../../core/errors.ts";
import { exactNumber } from "../../core/values/exact.ts";
import { byLines, type Format } from "../reading/format.ts";
import { withoutInitialZeros } from "../reading/initial-zero.ts";
import {
  enterSessions,
  type MicroOperation,
  type SessionTransaction,
} from "../reading/sessions.ts";

const OPERATION = /^(?<f>[rw])\s+(?<key>\d+)\s+(?<value>\d+)$/;
const END_OF_TRANSACTION = /^-+$/;
const END_OF_SESSION = /^=+$/;

type Transaction = SessionTransaction & { readonly operations: MicroOperation[] };

/**
 * AWDIT's text format: `r key value` and `w key value`, with a line of dashes between transactions and a line of equals
 * signs between sessions. Keys are initially 0: see `withoutInitialZeros`.
 */
export const awdit: Format = {
  name: "awdit",
  summary: "sessions of transactions, as AWDIT writes them",
  recognises: (beginning) => OPERATION.test(firstLine(beginning)),
  read(sink) {
    const sessions: Transaction[][] = [[]];
    let isOpen = false;
    const readLine = (untrimmed: string, line: number) => {
      const text = untrimmed.trim();
      if (text === "") return;
      const isEnd = END_OF_TRANSACTION.test(text) || END_OF_SESSION.test(text);
      if (END_OF_SESSION.test(text)) sessions.push([]);
      if (!isEnd) {
        const operation = operationIn(text, line, sink.file);
        if (isOpen) sessions.at(-1)?.at(-1)?.operations.push(operation);
        else sessions.at(-1)?.push({ line, operations: [operation] });
      }
      isOpen = !isEnd;
    };
    return byLines(readLine, () => enterSessions(withoutInitialZeros(sessions), sink));
  },
};

/** The first session may be empty. */
function firstLine(text: string): string {
  return (/^[^\s=-].*/m.exec(text)?.[0] ?? "").trim();
}

function operationIn(text: string, line: number, file: string): MicroOperation {
  const { f, key = "", value = "" } = OPERATION.exec(text)?.groups ?? {};
  if (f === "r" || f === "w") return [f, exactNumber(key), exactNumber(value)];
  throw new UsageError(`${file}:${line}: ${text.slice(0, 120)}`, {
    hint: "Each line must be 'r key value' or 'w key value' with integers, ----- between transactions, or ===== between sessions.",
  });
}
