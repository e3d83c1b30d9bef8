import { rmSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { seriousIssues } from "../../report/testing/accessibility.ts";
import { PageOpener } from "../../report/testing/browser.ts";
import { FAILING, failingPrograms, placeOf } from "./testing/failing-programs.ts";

test("a report starts with the story, whose steps open to their code", {
  timeout: 180_000,
}, async () => {
  const { faultline, latest, out } = failingPrograms();
  const opener = await PageOpener.launch();
  onTestFinished(async () => {
    await opener.close();
    rmSync(out, { recursive: true });
  });
  await faultline(`run ${FAILING.store}`);
  const { complaints, page } = await opener.open(pathToFileURL(join(latest, "report.html")).href);
  expect(await page.locator("main > section").first().getAttribute("id")).toBe("story");
  const powerLoss = page.locator("#story li", { hasText: "lost power" }).first();
  expect(await powerLoss.innerText()).toContain("lost: write entries.log");
  const line = powerLoss.locator("summary").first();
  expect(await line.innerText()).toContain(
    `${placeOf("store.ts", "appendFile")} await log.appendFile(`,
  );
  const code = powerLoss.locator("pre").first();
  expect(await code.isVisible()).toBe(false);
  await line.click();
  expect(await code.innerText()).toContain("entries.push(entry);");
  expect(await code.locator("mark").innerText()).toContain("appendFile");
  expect(await seriousIssues(page)).toEqual([]);
  expect(complaints).toEqual([]);
});
