import { expect, it } from "vitest";
import { History } from "../../core/history/history.ts";
import { renderGithubSummary } from "../github-summary.ts";
import { renderHtmlReport } from "../html-report.tsx";
import { renderJunit } from "../junit.ts";
import { renderTerminalSummary } from "../terminal/terminal-summary.ts";
import { runData } from "../testing/run-fixture.ts";
import { skippedOperationTexts } from "./skipped-operations.ts";

const SKIPPED = {
  what: "read of nil",
  why: "it shows nothing",
  count: 3,
  firstLine: 4,
  mayHide: false,
};

it("lists skipped operations once, next to the verdict, in every format", () => {
  const read = new History([]);
  const history = new History([], { ...read.facts, setAside: [SKIPPED] });
  const data = runData(history, {
    checkers: { linearizable: { valid: true, setAside: [SKIPPED] } },
  });
  const text = "read of nil (3 times, first on line 4): it shows nothing";
  expect(skippedOperationTexts(data)).toEqual([text]);
  for (const shown of [
    renderHtmlReport(data).split("</header>")[0],
    renderTerminalSummary(data, { color: false, width: 120 }),
    renderGithubSummary(data),
    renderJunit(data),
  ])
    expect(shown).toContain(text);
});
