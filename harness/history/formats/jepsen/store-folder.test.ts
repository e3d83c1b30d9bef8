import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { historyFileIn } from "./store-folder.ts";

const scratch = mkdtempSync(join(tmpdir(), "faultline-store-"));
afterAll(() => rmSync(scratch, { recursive: true }));

let count = 0;
function folderWith(files) {
  const folder = join(scratch, String(count++));
  mkdirSync(folder);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return folder;
}

test("tutorial: prefers the history, and uses the log of an aborted test", () => {
  const others = { "test.jepsen": "JEPSEN", "results.edn": "{:valid? true}", "jepsen.log": "0" };
  const whole = folderWith({ ...others, "history.edn": "{}", "history.txt": "0" });
  expect(historyFileIn(whole)).toBe(join(whole, "history.edn"));
  const broken = folderWith({ ...others, "history.edn": "" });
  expect(historyFileIn(broken)).toBe(join(broken, "jepsen.log"));
});

test.each([
  [{ latest: "" }, /Give the folder of one test: .*latest\.$/],
  [{ "test.jepsen": "JEPSEN" }, /lein repl/],
  [{ "T1.log": "S" }, /awdit convert/],
  [{ "history.bincode": "" }, /awdit convert/],
  [{}, /store\/<test>\/<time>/],
])("the hint for a folder without a history: %j", (files, hint) => {
  const refused = () => historyFileIn(folderWith(files));
  expect(refused).toThrow("contains no history");
  expect(refused).toThrow(expect.objectContaining({ hint: expect.stringMatching(hint) }));
});
