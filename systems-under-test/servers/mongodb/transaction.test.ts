import { expect, test } from "vitest";
import { inTransaction } from "./transaction.ts";

const labeled = (label) => Object.assign(new Error(label), { hasErrorLabel: (it) => it === label });
const TRANSIENT = labeled("TransientTransactionError");
const UNKNOWN = labeled("UnknownTransactionCommitResult");
const OTHER = new Error("other");

test.each([
  ["an unknown commit is repeated alone", [], [UNKNOWN], "ok", 1],
  ["a transient commit error repeats the statements", [], [TRANSIENT], "ok", 2],
  ["any other commit error is indeterminate", [], [OTHER], "info", 1],
  ["an error before the commit is definite", [OTHER], [], "fail", 1],
  ["retries end", [TRANSIENT, TRANSIENT, TRANSIENT], [], "fail", 3],
])("%s", async (_, statementErrors, commitErrors, outcome, attempts) => {
  const failWith = (errors) => async () => errors.length > 0 && Promise.reject(errors.shift());
  let ended = 0;
  const startSession = () => ({
    startTransaction() {},
    commitTransaction: failWith(commitErrors),
    endSession: () => ended++,
  });
  const result = await inTransaction(
    { client: { startSession }, reconnect: null },
    {},
    failWith(statementErrors),
  ).then(
    () => "ok",
    ({ definite }) => (definite ? "fail" : "info"),
  );
  expect([result, ended]).toEqual([outcome, attempts]);
});

test.each([
  ["has the transaction", null, "old"],
  ["lacks the transaction, which then runs there", TRANSIENT, "new"],
])("an unknown commit is repeated on a new primary that %s", async (_, error, ranOn) => {
  const repeated = [];
  const clientOf = (name, txnNumber, commitError) => ({
    name,
    startSession: () => ({
      serverSession: { id: name, txnNumber },
      startTransaction() {},
      commitTransaction: async () => commitError && Promise.reject(commitError),
      endSession() {},
    }),
    db: () => ({
      async command(_, { session }) {
        repeated.push({ ...session.serverSession });
        if (error) throw error;
      },
    }),
    close() {},
  });
  const primary = {
    client: clientOf("old", 7, UNKNOWN),
    reconnect: async () => clientOf("new", 0),
  };
  expect(await inTransaction(primary, {}, async (_, { name }) => name)).toBe(ranOn);
  expect(repeated).toEqual([{ id: "old", txnNumber: 7 }]);
});
