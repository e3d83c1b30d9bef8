import fc from "fast-check";
import { expect, test } from "vitest";
import { exactNumber } from "../../core/values/exact.ts";
import { historyIn } from "../reading/read-history.ts";

const join = (lines: readonly string[]) => lines.join("\n");

type Sessions = readonly (readonly (readonly (readonly ["r" | "w", string, string])[])[])[];

/** Formats of transactions without time. All values are written before they are read, so that a 0 is never ambiguous. */
const SESSIONS: Readonly<Record<string, (sessions: Sessions) => string>> = {
  awdit: (sessions) =>
    sessions
      .map((session) =>
        session.map((txn) => txn.map((each) => each.join(" ")).join("\n")).join("\n-----\n"),
      )
      .join("\n=====\n"),
  plume: (sessions) =>
    join(
      sessions.flatMap((session, at) =>
        session.flatMap((txn, number) =>
          txn.map(([f, key, value]) => `${f}(${key},${value},${at},${number})`),
        ),
      ),
    ),
  dbcop: (sessions) =>
    `[${sessions
      .map(
        (session) =>
          `[${session
            .map(
              (txn) =>
                `{"events":[${txn.map(([f, key, value]) => `["${f}",${key},${value}]`).join(",")}],"committed":true}`,
            )
            .join(",\n")}]`,
      )
      .join(",\n")}]`,
  "dbcop-text": (sessions) =>
    sessions
      .map((session) =>
        session
          .map(
            (txn) =>
              `[${txn.map(([f, key, value]) => `${key}${f === "w" ? ":=" : "=="}${value}`).join(" ")}]`,
          )
          .join("\n"),
      )
      .join("\n---\n"),
};

const wholeNumbers = fc.bigInt({ min: 1n, max: 2n ** 70n }).map(String);

test.each(Object.entries(SESSIONS))("%s: sessions come back as they are", (format, write) => {
  const isWord = format === "dbcop-text";
  const operation = fc.tuple(fc.constantFrom("r", "w"), wholeNumbers, wholeNumbers);
  const some = <T>(each: fc.Arbitrary<T>) => fc.array(each, { minLength: 1, maxLength: 4 });
  fc.assert(
    fc.property(some(some(some(operation))), (sessions) => {
      const read = historyIn(write(sessions as Sessions), "some.file", { format });
      const found = sessions.map((_, process) =>
        read.ops.flatMap((op) => (op.process === process && op.type === "ok" ? [op.value] : [])),
      );
      const numbered = sessions.map((session) =>
        session.map((txn) =>
          txn.map(([f, key, value]) => [f, isWord ? key : exactNumber(key), exactNumber(value)]),
        ),
      );
      expect(found).toEqual(numbered);
    }),
    { numRuns: 200 },
  );
});
