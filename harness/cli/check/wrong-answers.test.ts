import { join } from "node:path";
import { expect, test } from "vitest";
import { packageRoot } from "../../node/compiled-entry.ts";
import { detectProject } from "../../setup/init/detect-project.ts";
import { checkInProcess } from "./testing/check-in-process.ts";

const FOLDER = join(packageRoot(), "harness/cli/check/fixtures/wrong-answers");

const lines = (...numbers) => ({ lines: expect.arrayContaining(numbers) });
/** The text of the references to operations in a finding, such as "line 2". */
const references = ({ messageParts }) => messageParts.flatMap((part) => part.text ?? []);

/** File, flags, exit code, and a check of the findings or, for a refusal, a word of the hint. */
test.each([
  ["01-member-Key.jsonl", "", 1, ([first]) => expect(first.key).toBe("a")],
  ["02-member-result.jsonl", "", 0],
  ["03-key-column.tsv", "", 1, ([first]) => expect(first).toMatchObject({ key: 7, ...lines(5) })],
  ["04-stale-txn.edn", "--checker rw-register", 1],
  ["05-fractured-read.edn", "--checker list-append --consistency-models read-atomic", 1],
  ["06-bank-initial-map.edn", '--checker bank --initial {"0":100,"1":0,"2":0}', 1],
  [
    "07-bank-blames-first-read.edn",
    "--checker bank",
    1,
    ([first]) => expect(references(first)[0]).toBe("line 5"),
  ],
  ["08-fence-goes-back.edn", "--checker lock", 1],
  ["09-two-holders.edn", "--checker lock", 1],
  ["10-lock-write.edn", "--checker lock", 0],
  [
    "11-lock-lines.edn",
    "--checker lock",
    1,
    ([first]) => expect(references(first)).toEqual(["line 2", "line 5", "line 4"]),
  ],
  ["12-kafka-valid.edn", "--checker kafka", 0],
  ["13-kafka-one-offset.edn", "--checker kafka", 1],
  ["14-counter-nil.edn", "--checker counter --claims linearizable", 0],
  ["15-txns-named-read.edn", "", 254, "--checker rw-register"],
  ["16-writes-and-set-reads.edn", "", 254, "--checker set-full"],
  ["17-porcupine-operations.jsonl", "", 1],
  ["18-events.csv", "", 1],
  ["19-one-record-an-operation.jsonl", "", 1],
  ["20-iso-times.jsonl", "", 0],
  [
    "21-final-read.edn",
    "--checker set-full",
    1,
    ([first]) => expect(first).toMatchObject(lines(2)),
  ],
  ["22-marked-final.edn", "--checker counter", 1],
  ["23-flat-cas.edn", "", 0],
  ["24-delete.edn", "", 0],
  [
    "25-one-line.json",
    "",
    1,
    ([first]) =>
      expect(references(first).sort()).toEqual(
        expect.arrayContaining(["array index 2", "array index 4"]),
      ),
  ],
  ["26-no-transfer-succeeded.edn", "--checker bank", 2],
  ["27-var-in-error.edn", "", 0],
  ["30-overdraft-allowed.edn", "--checker bank --allow-negative-balances", 0],
  [
    "31-key-named-line.jsonl",
    "--checker list-append",
    1,
    ([{ messageParts }]) => {
      const prose = messageParts.filter((part) => typeof part === "string").join();
      expect(new Set(prose.match(/line \d+/g))).toEqual(new Set(["line 1"]));
    },
  ],
])("check %s %s exits with %d", async (file, flags, code, more = () => {}) => {
  const args = [join(FOLDER, file), "--json", ...flags.split(" ").filter(Boolean)];
  const { exitCode, stderr, stdout } = await checkInProcess(args);
  expect(exitCode, stdout + stderr).toBe(code);
  if (typeof more === "string") expect(stderr).toContain(more);
  else more(Object.values(JSON.parse(stdout).checkers)[0].findings);
});

test.each([
  ["28-variables", { project: "depot", roles: [{ service: "a", port: 7000 }, { service: "b" }] }],
  ["29-no-services", { kind: "nothing" }],
])("init in %s finds %j", (name, found) => {
  const shell = { env: { PATH: FOLDER }, warn: () => {} };
  expect(detectProject(join(FOLDER, name), shell)).toMatchObject(found);
});
