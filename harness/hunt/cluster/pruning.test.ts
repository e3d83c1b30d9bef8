import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { folderWith } from "../../run/template/testing/project.ts";
import { Pruner } from "./pruning.ts";

const PASS = { valid: true };
const FILES = { "plan.json": "", "verdict.json": "", "nodes/n1/stderr.log": "x".repeat(1_000) };

test("past its limit, a hunt prunes its older passes, and keeps every other run whole", () => {
  const [messages, folders] = [[], []];
  const pruner = new Pruner((it) => messages.push(it), 0.0075);
  const prunedAfter = (...summaries) => {
    for (const summary of summaries) {
      folders.push(folderWith(FILES));
      pruner.add({ folder: folders.at(-1), summary });
    }
    return folders.flatMap((it, at) => (existsSync(join(it, "nodes")) ? [] : at));
  };
  const others = [{ valid: false }, { valid: "unknown" }, { valid: true, known: ["set/lost"] }];
  expect(prunedAfter(...others, PASS, PASS, PASS, PASS)).toEqual([]);
  expect(prunedAfter(PASS)).toEqual([3, 4]);
  expect(prunedAfter(PASS)).toEqual([3, 4, 5]);
  expect(readdirSync(folders[3])).toEqual(["plan.json", "verdict.json"]);
  expect(messages).toEqual([expect.stringContaining("--no-prune")]);
});
