import type { Locator, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it, test } from "vitest";
import { BUILT_IN } from "../../systems-under-test/registry.ts";
import { CHECKERS } from "../checkers/registry.ts";
import { checkersOf } from "../checkers/run/run-checkers.ts";
import { renderHtmlReport } from "../report/html-report.tsx";
import { PageOpener, whyNoBrowser } from "../report/testing/browser.ts";
import { checkedRunOf } from "../run/analyze.ts";
import { RUN_DEFAULTS } from "../run/plan/run-defaults.ts";
import { builtInCase, builtInPlan } from "../run/testing/built-in.ts";
import { SIM_CAPABILITIES } from "../simulator/cluster/sim-node-faults.ts";
import type { Settings } from "../system/system.ts";
import { failingRun, NEVER_INVALID, SEARCHES } from "./fixtures/failing-runs.ts";
import { parseRunFlags } from "./run-flags.ts";

const FAILING = SEARCHES.flatMap((search) => search.finds.map((checker) => ({ checker, search })));

test("every checker has an invalid run, or a reason why it cannot have one", () => {
  const listed = CHECKERS.map(({ name }) => name);
  const known = [...FAILING.map(({ checker }) => checker), ...Object.keys(NEVER_INVALID)];
  expect([...new Set([...listed, ...usedByRuns()])].sort()).toEqual(known.sort());
});

/** The checkers used by all built-in systems, over all their workloads and configurations. */
function usedByRuns(): readonly string[] {
  return BUILT_IN.flatMap(({ name: system, bugs, configurations = [], workloads }) => {
    const named: readonly Example[] = [{}, ...configurations, ...bugs];
    const others = workloads.filter((name) => !named.some(({ workload }) => workload === name));
    const examples: readonly Example[] = [...named, ...others.map((workload) => ({ workload }))];
    return examples.flatMap(({ settings = {}, workload }) => {
      const set = Object.entries(settings).map((pair) => pair.join("="));
      const given = { system, workload, set, on: "sim", json: false };
      const flags = parseRunFlags({ ...RUN_DEFAULTS, ...given });
      return checkersOf(
        checkedRunOf(builtInCase(builtInPlan(flags, 1, new Date(0), SIM_CAPABILITIES))),
      ).map(({ name }) => name);
    });
  });
}

interface Example {
  readonly workload?: string;
  readonly settings?: Settings;
}

/** A causal diagram that is wider than the page scrolls on screen, but must fit the page in print. */
async function expectFitsInPrint(page: Page): Promise<void> {
  await page.setViewportSize({ width: 600, height: 800 });
  const drawing = page.locator(".causal");
  const rightOf = async (part: Locator): Promise<number> => {
    const box = await part.boundingBox();
    return (box?.x ?? Number.NaN) + (box?.width ?? 0);
  };
  expect(await rightOf(drawing.locator("svg"))).toBeGreaterThan(await rightOf(drawing));
  await page.emulateMedia({ media: "print" });
  expect(await rightOf(drawing.locator("svg"))).toBeLessThanOrEqual(await rightOf(drawing));
}

const why = whyNoBrowser();

describe.skipIf(why !== null)(
  `the report of an invalid run${why === null ? "" : ` (${why})`}`,
  () => {
    let opener: PageOpener;
    beforeAll(async () => {
      opener = await PageOpener.launch();
    });
    afterAll(() => opener.close());

    it.each(FAILING)(
      "$checker: the verdict and counterexample are on the first screen, and the timeline follows",
      async ({ checker, search }) => {
        const data = await failingRun(search, checker);
        const { page, complaints } = await opener.openHtml(renderHtmlReport(data));
        const argument = page.locator("[data-proof='0']").locator("li").first();
        for (const part of [
          page.getByRole("heading", { name: "INVALID", exact: true }),
          argument,
        ]) {
          const box = await part.boundingBox();
          expect(box && box.y + box.height).toBeLessThan(800);
        }
        const own = page.locator(".proof", { hasText: `found by the ${checker} checker` }).first();
        expect((await own.locator(".steps").textContent())?.length).toBeGreaterThan(20);
        // Invariants are specific to a system, so the report has no general explanation of them.
        if (checker !== "invariants") expect(await own.locator(".meaning").count()).toBe(1);
        const next = own.getByRole("button", { name: "next ›" });
        if ((await next.count()) > 0) {
          await next.click();
          expect(await page.locator(".selection").innerText()).toMatch(/^A /);
        }
        if (data.trace !== null) await expectFitsInPrint(page);
        expect(complaints).toEqual([]);
        await page.close();
      },
    );
  },
);
