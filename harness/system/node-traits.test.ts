import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { packageRoot } from "../node/compiled-entry.ts";

const DRIVERS = /^(drivers\/|simulator\/|system\/node-traits)/;
const NOT_SOURCE = /\.test\.|(^|\/)(dist|node_modules|testing|fixtures)\//;

test("only drivers branch on the kind of a system's nodes", () => {
  const harness = join(packageRoot(), "harness");
  const branching = readdirSync(harness, { recursive: true })
    .filter((file) => /\.tsx?$/.test(file) && !NOT_SOURCE.test(file))
    .filter((file) =>
      /\bnodes\.kind\b(?!`)|\{ kind \} = \S*nodes\b/.test(
        readFileSync(join(harness, file), "utf8"),
      ),
    );
  expect(branching).toContain("system/node-traits.ts");
  expect(branching.filter((file) => !DRIVERS.test(file))).toEqual([]);
});
