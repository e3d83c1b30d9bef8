import { UsageError } from "../../core/errors.ts";
import { exactNumber } from "../../core/values/exact.ts";
import { byLines, type Format } from "../reading/format.ts";
import { withoutInitialZeros } from "../reading/initial-zero.ts";
import {
  enterSessions,
  type MicroOperation,
  type SessionTransaction,
} from "../reading/sessions.ts";

const OPERATION =
  /^(?<f>[rw])\(\s*(?<key>\d+)\s*,\s*(?<value>\d+)\s*,\s*(?<session>\d+)\s*,\s*(?<transaction>-?\d+)\s*\)$/;

/** The transaction ID of aborted writes. */
const ABORTED = "-1";

type Transaction = SessionTransaction & { readonly operations: MicroOperation[] };

/**
 * The text format of PolySI and Plume, and AWDIT's default output: one `w(key,value,session,transaction)` per line.
 * Keys are initially 0.
 */
export const plume: Format = {
  name: "plume",
  summary: "r(key,value,session,transaction), as PolySI, Plume and AWDIT write it",
  recognises: (beginning) => /^\s*[rw]\(\s*\d+\s*,/.test(beginning),
  read(sink) {
    const sessions = new Map<string, Map<string, Transaction>>();
    const aborted: Transaction[] = [];
    const readLine = (untrimmed: string, line: number) => {
      const text = untrimmed.trim();
      if (text === "") return;
      const { f, key, value, session, transaction } = partsOf(text, line, sink.file);
      const operation: MicroOperation = [f, exactNumber(key), exactNumber(value)];
      if (transaction === ABORTED) {
        if (f === "w") aborted.push({ line, operations: [operation], isAborted: true });
        return;
      }
      const transactions = sessions.get(session) ?? new Map<string, Transaction>();
      sessions.set(session, transactions);
      const known = transactions.get(transaction);
      if (known === undefined) transactions.set(transaction, { line, operations: [operation] });
      else known.operations.push(operation);
    };
    return byLines(readLine, () => {
      const committed = [...sessions.values()].map((transactions) => [...transactions.values()]);
      enterSessions(withoutInitialZeros([...committed, aborted]), sink);
    });
  },
};

interface Parts {
  readonly f: "r" | "w";
  readonly key: string;
  readonly value: string;
  readonly session: string;
  readonly transaction: string;
}

function partsOf(text: string, line: number, file: string): Parts {
  const groups = OPERATION.exec(text)?.groups as Parts | undefined;
  const isKnown = groups !== undefined && /^(?:\d+|-1)$/.test(groups.transaction);
  if (isKnown) return groups;
  throw new UsageError(`${file}:${line}: ${text.slice(0, 120)}`, {
    hint: "Each line must be r(key,value,session,transaction) or w(...) with integers. Transaction -1 means aborted.",
  });
}
