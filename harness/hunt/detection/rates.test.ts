import { expect, test } from "vitest";
import { PLAN } from "../../report/testing/run-fixture.ts";
import { ratesOf } from "./rates.ts";
import { detectionTable } from "./table.ts";
import { conditionsOf, type Trial } from "./trials.ts";

const trial = (bug: string, foundAfterMs: number | null): Trial => ({
  schema: 1,
  series: "",
  system: "raft-kv",
  bug,
  seed: 1,
  conditions: conditionsOf(PLAN),
  outcome: foundAfterMs === null ? "missed" : "found",
  reason: "",
  fingerprint: null,
  foundAfterMs,
  finishedAt: "",
  version: "0.1.0",
});

test("the table has one row per bug, with a confidence interval", () => {
  const rates = ratesOf([trial("a", 1_500), trial("b", null), trial("a", null), trial("a", 2_500)]);
  expect(detectionTable(rates)).toBe(`| bug | with | found | of | 95 % | median time | unknown |
|---|---|---|---|---|---|---|
| \`a\` | register | 2 | 3 | 21–94 % | 1.5 s | 0 |
| \`b\` | register | 0 | 1 | 0–79 % |  | 0 |

Found by at least half of the runs: 1 of 2 bugs.
Never found: b.
`);
});

test("the table omits a column in which no row has a value", () => {
  const [head, rule, row] = detectionTable(ratesOf([trial("b", null)])).split("\n");
  expect(head).toBe("| bug | with | found | of | 95 % | unknown |");
  expect(rule).toBe("|---|---|---|---|---|---|");
  expect(row).toBe("| `b` | register | 0 | 1 | 0–79 % | 0 |");
});
