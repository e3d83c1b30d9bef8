import { appendFileSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { followStderr } from "./follow-files.ts";

test("tutorial: node stderr is printed line by line, including an incomplete last line", async () => {
  const folder = mkdtempSync(join(tmpdir(), "faultline-stderr-"));
  const print = (node, text) => appendFileSync(join(folder, node, "stderr.log"), text);
  const printed = [];
  const stop = followStderr(folder, ["n0", "n1"], (line) => printed.push(line));
  mkdirSync(join(folder, "n1"));
  print("n1", "started\nwait");
  await expect.poll(() => printed).toEqual(["n1: started"]);
  print("n1", "ing\n  indented\n");
  mkdirSync(join(folder, "n0"));
  print("n0", "no line end");
  stop();
  expect(printed.slice(1).sort()).toEqual(["n0: no line end", "n1:   indented", "n1: waiting"]);
  rmSync(folder, { recursive: true });
});
