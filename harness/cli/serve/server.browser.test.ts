import { appendFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { seriousIssues } from "../../report/testing/accessibility.ts";
import { PageOpener } from "../../report/testing/browser.ts";
import { linesOf, serveRuns } from "./testing/served-runs.ts";

let runs: Awaited<ReturnType<typeof serveRuns>>;
let opener: PageOpener;
beforeAll(async () => {
  [runs, opener] = await Promise.all([serveRuns(), PageOpener.launch()]);
});
afterAll(() => Promise.all([runs.close(), opener.close()]));

test("filters, sorts and compares", async () => {
  const { page, complaints } = await opener.open(runs.url);
  await page.getByRole("button", { name: /1 invalid/ }).click();
  const rows = page.locator(".runs-table tbody tr");
  await expect.poll(() => rows.count()).toBe(1);
  await expect.poll(() => rows.innerText()).toContain("Key <b>k</b> is not linearizable.");
  await page.getByRole("button", { name: /1 invalid/ }).click();
  await page.getByLabel("Filter runs").fill("seed:42");
  await expect.poll(() => rows.count()).toBe(3);
  await page.getByRole("button", { name: "Verdict" }).click();
  await expect.poll(() => rows.first().innerText()).toContain("invalid");
  await page.setViewportSize({ width: 1280, height: 240 });
  await page.getByLabel("Compare raft-kv-register/done-1").check();
  await page.getByLabel("Compare raft-kv-register/done-2").check();
  await expect
    .poll(() => page.locator(".comparison .differs").first().innerText())
    .toMatch(/verdict/);
  const isSeen = () =>
    page
      .getByRole("heading", { name: "Run comparison" })
      .evaluate((heading) => Math.floor(heading.getBoundingClientRect().top / innerHeight) === 0);
  await expect.poll(isSeen).toBe(true);
  expect(await seriousIssues(page)).toEqual([]);
  expect(complaints).toEqual([]);
});

test("follows a run in progress until its report is written", async () => {
  const folder = join(runs.results, "raft-kv-register", "going-on");
  const { page, complaints } = await opener.open(`${runs.url}raft-kv-register/going-on/live`);
  await page.getByText("RUNNING").first().waitFor();
  const count = page.locator(".search output");
  const before = await count.innerText();
  const tile = page.locator(".tiles dd").first();
  const tileBefore = await tile.innerText();
  await page.getByText("plan.json").click();
  appendFileSync(join(folder, "history.jsonl"), linesOf(400, 900));
  await expect.poll(() => count.innerText()).not.toBe(before);
  await expect.poll(() => tile.innerText()).not.toBe(tileBefore);
  await expect.poll(() => page.locator("#plan details[open]").count()).toBe(1);
  await page.getByText("plan.json").click();
  expect(await seriousIssues(page)).toEqual([]);
  writeFileSync(join(folder, "report.html"), `<link rel="icon" href="data:,"><p>The end</p>`);
  await page.getByText("The end").waitFor();
  expect(complaints).toEqual([]);
});
