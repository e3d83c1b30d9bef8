import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { packageRoot } from "../../node/compiled-entry.ts";
import { MEASURED, readRates } from "./measured.ts";

const folder = join(packageRoot(), MEASURED);

test.each(readdirSync(folder))("the measured rates of %s can be read", (file) => {
  expect(readRates(join(folder, file)).length).toBeGreaterThan(5);
});

test("a system without a file has no rates", () => {
  expect(readRates(join(folder, "nobody.json"))).toEqual([]);
});
