import { execFileSync } from "node:child_process";
import { chownSync, mkdirSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { expect, test } from "vitest";
import { notAsRoot } from "./not-as-root.ts";

test("under sudo, a server can use its folder in a private home", () => {
  const home = mkdtempSync(`${tmpdir()}/faultline-home-`);
  chownSync(home, 4_321, 4_321);
  mkdirSync(`${home}/data`);
  const script = `${notAsRoot("nobody")} $as touch "$PWD/file" && $as id -un`;
  expect(execFileSync("sh", ["-c", script], { cwd: `${home}/data`, encoding: "utf8" })).toBe(
    "nobody\n",
  );
});
