import { mkdtempSync, readdirSync, readFileSync, realpathSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { expect, test } from "vitest";
import { compiledEntry } from "../../node/compiled-entry.ts";

/** A Maelstrom node whose every echo is wrong, so that each run fails. */
const PROGRAM = `#!/usr/bin/env node
require("node:readline").createInterface({ input: process.stdin }).on("line", (line) => {
  const { src, dest, body } = JSON.parse(line);
  const reply = { type: body.type + "_ok", in_reply_to: body.msg_id, echo: "wrong" };
  console.log(JSON.stringify({ src: dest, dest: src, body: reply }));
});`;

test("shrinks a Maelstrom program's failure, and Ctrl-C keeps the smallest run so far", async () => {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), "faultline-shrink-")));
  const main = compiledEntry("harness/cli/main.js");
  const faultline = (args) =>
    execa(process.execPath, [main, ...args.split(" ")], { cwd, reject: false, stdin: "ignore" });
  writeFileSync(join(cwd, "node.cjs"), PROGRAM, { mode: 0o755 });
  const size = "--node-count 1 --concurrency 4 --rate 50 --time-limit 1";
  expect((await faultline(`run --bin ./node.cjs -w echo ${size}`)).exitCode).toBe(1);

  const shrinking = faultline("replay results/latest --shrink --on local --json");
  for await (const line of shrinking.iterable({ from: "stderr" })) {
    if (!/^Smallest so far: .* 1 client,/.test(line)) continue;
    shrinking.kill("SIGINT");
  }
  const { exitCode, stdout } = await shrinking;
  const { folder, original, shrunk, story } = JSON.parse(stdout);
  expect(exitCode).toBe(1);
  expect(original).toMatchObject({ clients: 4, failures: 2 });
  expect(shrunk).toMatchObject({ clients: 1, isInterrupted: true });
  expect(shrunk.failures).toBeGreaterThanOrEqual(2);
  expect(realpathSync(join(cwd, "results/latest"))).toBe(join(cwd, folder));
  expect(JSON.parse(readFileSync(join(cwd, folder, "verdict.json"), "utf8")).valid).toBe(false);
  expect(story).toMatchObject([{ kind: "operation" }]);
  // The original run and the result are all that is left.
  expect(readdirSync(join(cwd, "results")).filter((name) => name.startsWith("."))).toEqual([]);
  expect(readdirSync(join(cwd, folder, ".."))).toHaveLength(2);
});
