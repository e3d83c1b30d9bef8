import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { packageRoot } from "../node/compiled-entry.ts";

const NOT_WORKLOADS = /(test|contract)\.ts$|testing|registry/;
const IMPORT = /^import (\{[^}]*\}) from "(?:\.\.\/)+harness\/(?!compat)([^"]+)"/gm;
/** These checkers and messages each belong to one workload, so they are no shared parts. */
const OWN_CHECKER =
  /^checkers\/(bank|consumer-group|echo|jobs|kafka|leader|lock|watch|collections\/unique-ids)\b|^core\/history\/watch-stream/;
const EXPORTED = /^export (\{[^}]*\}|\*) from "(.+)"/gm;

const namesIn = (braces) =>
  braces
    .slice(1, -1)
    .replaceAll("/** @internal */", "")
    .split(",")
    .map((name) => name.trim())
    .filter((name) => name !== "" && !name.startsWith("type "))
    .map((name) => name.split(" as ")[0]);
const exportsOf = (path) =>
  [...readFileSync(path, "utf8").matchAll(EXPORTED)].flatMap(([, names, from]) =>
    names === "*" ? exportsOf(join(path, "..", from)) : namesIn(names),
  );

test("built-in workloads use only what faultline/parts exports", () => {
  const folder = join(packageRoot(), "workloads");
  const files = readdirSync(folder, { recursive: true }).filter(
    (file) => file.endsWith(".ts") && !NOT_WORKLOADS.test(file),
  );
  const used = files.flatMap((file) =>
    [...readFileSync(join(folder, file), "utf8").matchAll(IMPORT)].flatMap(([, names, from]) =>
      OWN_CHECKER.test(from) ? [] : namesIn(names),
    ),
  );
  expect(used.length).toBeGreaterThan(100);
  const given = exportsOf(join(packageRoot(), "harness/api/parts.ts"));
  expect([...new Set(used)].filter((name) => !given.includes(name))).toEqual([]);
});
