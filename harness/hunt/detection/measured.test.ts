import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { packageRoot } from "../../node/compiled-entry.ts";
import { MEASURED, readRates } from "./measured.ts";
import { detectionTable } from "./table.ts";

const folder = join(packageRoot(), MEASURED);

test.each(readdirSync(folder))("the manual shows the measured rates of %s", (file) => {
  const manual = readFileSync(join(packageRoot(), "docs/detection.md"), "utf8");
  const rates = readRates(join(folder, file));
  expect(rates.length).toBeGreaterThan(5);
  expect(manual).toContain(detectionTable(rates));
});

test("a system without a file has no rates", () => {
  expect(readRates(join(folder, "nobody.json"))).toEqual([]);
});
