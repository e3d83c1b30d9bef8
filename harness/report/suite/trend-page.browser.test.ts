import { afterAll, beforeAll, expect, it } from "vitest";
import { pageOfFailedSuiteRun } from "../../suite/testing/failed-suite-run.ts";
import { seriousIssues } from "../testing/accessibility.ts";
import { PageOpener } from "../testing/browser.ts";

let opener: PageOpener;
beforeAll(async () => {
  opener = await PageOpener.launch();
});
afterAll(() => opener.close());

it.each([
  [1400, "light"],
  [390, "dark"],
] as const)(
  "the trend page fits a screen of %i pixels, %s, and is accessible",
  async (width, colorScheme) => {
    const { page, complaints } = await opener.openHtml(pageOfFailedSuiteRun(), {
      width,
      colorScheme,
    });
    expect(await page.evaluate("document.documentElement.scrollWidth - innerWidth")).toBe(0);
    // No part of a name wraps: each part is one line high.
    const heights = await page
      .locator(".cell-name > span")
      .evaluateAll((parts) => parts.map((part) => part.getClientRects().length));
    expect(Math.max(...heights)).toBe(1);
    expect(await seriousIssues(page)).toEqual([]);
    expect(await page.title()).toMatch(/^2 of 3 jobs were run: FAIL/);
    expect(complaints).toEqual([]);
  },
);
