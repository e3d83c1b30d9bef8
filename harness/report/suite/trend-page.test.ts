import { expect, it } from "vitest";
import { pageOfFailedSuiteRun } from "../../suite/testing/failed-suite-run.ts";
import { tagsOf, withoutScripts } from "../testing/markup.ts";

const page = withoutScripts(pageOfFailedSuiteRun());
const words = (markup: string) => markup.replace(/<[^>]*>/g, " ").replace(/\s+/g, " ");
const rowOf = (cell: string) => page.split("<tr").find((row) => words(row).includes(cell)) ?? "";

it("shows how many jobs ran, and then the problems", () => {
  const [headline = ""] = page.split("</header>");
  expect(words(headline)).toContain("2 of 3 jobs were run. FAIL: s, run 2026-11-13");
  expect(words(headline)).toContain("1 failed (1 new), 1 passed, 1 not run");
});

it("shows jobs by suite run, failures first, with a link to the report", () => {
  const signs = [...rowOf("b/ bad").matchAll(/(.)<\/i>/g)].map(([, sign]) => sign);
  expect(signs).toEqual(["–", "✓", "✗"]);
  expect(rowOf("b/ bad")).toContain("violation, new");
  expect(rowOf("b/ bad")).toContain('href="nights/2026-11-13/cells/a%20b/report.html"');
  expect(words(page).indexOf("b/ bad")).toBeLessThan(words(page).indexOf("a/ good"));
  expect(words(page)).toContain("1 job not run in any of these suite runs c/ late");
});

it("shows each violation's common name and reproduction rate", () => {
  expect(words(page)).toContain("write skew (G2-item)");
  expect(words(page)).toContain("2 of 4 runs (15 % to 85 %)");
});

it("escapes a system's output", () => {
  expect(tagsOf(page).filter(({ name }) => ["img", "iframe"].includes(name))).toEqual([]);
  expect(page).toContain("&lt;img src=x onerror=alert(1)>");
});
