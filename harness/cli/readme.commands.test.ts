import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execaNode } from "execa";
import { expect, onTestFinished, test } from "vitest";
import { compiledEntry, packageRoot } from "../node/compiled-entry.ts";

// .ci/run runs the README's first two commands, and tutorial.go.docker.test.ts starts its store.
test("the README's commands find a planted bug, repeat it and check its history", async () => {
  const cwd = mkdtempSync(join(tmpdir(), "faultline-readme-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const readme = readFileSync(join(packageRoot(), "README.md"), "utf8");
  const commands = [...readme.matchAll(/^ {4}npx faultline (.*?) +#/gm)].map(([, it]) =>
    it.split(" "),
  );
  expect(commands.map(([name]) => name)).toEqual(["hunt", "replay", "check"]);
  for (const command of commands) {
    // A number of seeds, unlike the default time limit, gives the same result on a busy machine.
    const seeds = command[0] === "hunt" ? ["--seeds", "2000", "--jobs", "1"] : [];
    const options = { cwd, nodeOptions: [], reject: false, all: true };
    const { all, exitCode } = await execaNode(
      compiledEntry("harness/cli/main.js"),
      [...command, ...seeds],
      options,
    );
    expect(exitCode, all).toBe(1);
  }
});
