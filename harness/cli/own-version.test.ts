import { expect, test } from "vitest";
import { wantsOwnVersion } from "./own-version.ts";

test.each([
  ["--version", true],
  ["--version run", true],
  ["check --version", true],
  ["check --version history.jsonl", true],
  ["suite run smoke --version", true],
  ["run etcd --version", true],
  ["hunt etcd --version --on docker", true],
  ["run etcd --version 3.5.0", false],
  ["run etcd --version=3.5.0", false],
  ["doctor --version installed etcd", false],
  ["--version 3.5.0 run etcd", false],
  ["check history.jsonl --version 3.5", false],
  ["run etcd --server-version", false],
])("%s: %s", (line, expected) => {
  expect(wantsOwnVersion(line.split(" "))).toBe(expected);
});
