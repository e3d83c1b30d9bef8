import { expect, test } from "vitest";
import { renderHunt } from "./hunt-page.tsx";

const page = (text, more = {}) =>
  renderHunt({
    subject: text,
    valid: false,
    reason: text,
    command: text,
    tookMs: 60_000,
    findings: [
      {
        name: text,
        cause: text,
        runs: 3,
        replay: text,
        storyLines: [text],
        consequences: [text],
        functions: [text],
        shrunk: { folder: text },
        reason: text,
        folder: `../${text}`,
        foundAfterMs: 1,
      },
    ],
    workloads: [text],
    faults: [text],
    phases: [],
    curve: [{ atMs: 30_000, total: 0 }],
    reached: [{ label: text, count: 1 }],
    crashedSites: [text],
    neverHappened: [text],
    runs: [{ seed: 1, valid: true, description: text, reason: text, folder: text }],
    ...more,
  })
    .match(/<title>.*?<\/title>|<main>.*<\/main>/gs)
    .join("");

test("the grid counts phases, and marks the pairs that never met", () => {
  const phases = [
    { workloads: ["set", "watch"], faults: ["kill", "kill"] },
    { workloads: ["set"], faults: ["kill", "pause"] },
    { workloads: ["watch"], faults: [] },
  ];
  const html = page("a", { workloads: ["set", "watch"], faults: ["kill", "pause"], phases });
  const cells = [...html.matchAll(/data-name="(?:no fault|kill|pause)">(\w+)/g)].map((it) => it[1]);
  expect(cells).toEqual(["0", "2", "1", "1", "1", "0"]);
  expect(html.match(/figure warn/g)).toHaveLength(2);
  expect(html).toContain('href="../a/report.html"');
});

test("the table of findings has their runs, and a simulated run replays exactly", () => {
  expect(page("a")).toMatch(/data-name="runs">3<.*replays exactly/s);
});

test("all text is escaped", () => {
  expect(page('javascript:"><img>\u202e')).not.toMatch(/<img|\u202e|href="javascript:|NaN/);
});
