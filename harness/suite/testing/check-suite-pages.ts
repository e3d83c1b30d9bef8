import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { expect } from "vitest";
import { type ResultLine, readResultsLog } from "../../core/suites/results-log.ts";
import { seriousIssues } from "../../report/testing/accessibility.ts";
import { PageOpener } from "../../report/testing/browser.ts";

/**
 * Browses the output of a first, passing suite run with canaries: the JUnit file, the trend page, the list of runs and
 * a canary's report. Checks that no link is broken and that no page logs an error.
 */
export async function checkSuitePages(folder: string, suite: string): Promise<void> {
  const log = readResultsLog(join(folder, "ledger.jsonl"));
  const junit = readFileSync(join(folder, "junit.xml"), "utf8");
  expect(junit).toContain(`tests="${log.length}" failures="0"`);
  const opener = await PageOpener.launch();
  try {
    const { page, complaints } = await opener.open(pathToFileURL(join(folder, "index.html")).href);
    expect(await page.innerText("h1")).toMatch(new RegExp(`^PASS: ${suite}, run `));
    expect(await page.locator("td.squares").count()).toBe(log.length);
    for (const link of await page.locator("a").evaluateAll((all) => all.map(String)))
      expect(existsSync(fileURLToPath(link)), link).toBe(true);
    expect(await seriousIssues(page)).toEqual([]);

    await page.getByRole("link", { name: "All runs" }).click();
    await page.locator(".explorable").waitFor();
    const found = log.filter(({ bug }) => bug !== null);
    await page.getByRole("button", { name: `${found.length} invalid` }).click();
    const rows = page.locator(".runs-table tbody tr");
    expect(await rows.count()).toBe(found.length);
    for (const bug of found.map(bugOf)) expect(await rows.allInnerTexts()).toContainEqual(bug);
    expect(await seriousIssues(page)).toEqual([]);

    await rows.first().getByRole("link").first().click();
    await page.getByRole("heading", { name: "INVALID", exact: true }).waitFor();
    expect(complaints).toEqual([]);
  } finally {
    await opener.close();
  }
}

function bugOf({ bug }: ResultLine): unknown {
  return expect.stringContaining(String(bug));
}
