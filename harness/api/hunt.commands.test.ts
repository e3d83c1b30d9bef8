import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { check } from "./check.ts";
import { hunt } from "./hunt.ts";
import { replay } from "./replay.ts";
import "./vitest.ts";

const out = mkdtempSync(join(tmpdir(), "faultline-hunt-"));
afterAll(() => rmSync(out, { recursive: true }));

test("tutorial: a hunt finds a failing run, which is then replayed and rechecked", async () => {
  const hunted = await hunt({
    system: "raft-kv",
    bugs: ["ack-before-commit"],
    seeds: 200,
    seed: 4,
    jobs: 1,
    out,
  });
  expect(hunted).toMatchObject({ valid: false, summary: expect.stringContaining("Shrunk to") });
  await expect(expect(hunted).toBeValid()).rejects.toThrow(hunted.finds[0].reason);

  const { folder, reason } = hunted.finds[0];
  expect(await replay(folder, { out })).toMatchObject({ valid: false, reason });
  expect(await check(folder)).toMatchObject({ valid: false });
  const file = join(folder, "history.jsonl");
  const { results, summary } = await check(file, { checkers: ["linearizable"] });
  expect(results.linearizable.valid).toBe(false);
  expect(summary).toContain("linearizable: ");
});

test("a hunt finds nothing in a correct system", async () => {
  const hunted = await hunt({ system: "raft-kv", seeds: 4, seed: 1, jobs: 1, out });
  expect(hunted).toMatchObject({ valid: true, seeds: 4, finds: [] });
  await expect(hunted).toBeValid();
});

test("invalid options are rejected with what was expected", async () => {
  await expect(hunt({ system: "raft-kv", seeds: 0 })).rejects.toThrow(
    "seeds 0: the value must be a whole number from 1",
  );
  await expect(hunt({ system: "raft-vk" })).rejects.toThrow("raft-vk");
});
