import { expect, test } from "vitest";
import { Stalls } from "./stalls.ts";
import { KIND } from "./table.ts";

const SITES = 40;
const END_US = 20e6;
const POLICY = {
  at: "line",
  isOwnCodeOnly: false,
  isBackgroundOnly: false,
  budgetPercent: 90,
  gapUs: 10_000,
  armedPercent: 100,
  skipOdds: 1e6,
  maxSkips: 1,
  firstRunOdds: 1e6,
  shortestUs: 1_000,
  longestUs: 2_000,
};
const column = (of) => Uint32Array.from({ length: SITES }, (_, site) => of(site));
/** The odd sites are in a background task of a dependency, which runs a hundredth as often. */
const table = {
  digest: "build",
  texts: ["", "server.go", "library.go", "serve", "compact"],
  kinds: column((site) => KIND.line | KIND.stallable | (site % 2 ? 0 : KIND.own)),
  lines: column((site) => site),
  files: column((site) => 1 + (site % 2)),
  functions: column((site) => 3 + (site % 2)),
  remarks: column(() => 0),
};

function stallsOf(policy, focus = undefined) {
  const [log, armed] = [[], new Set()];
  let nowUs = 0;
  const machine = { node: "n1", seed: 1, observer: {}, nowUs: () => nowUs };
  const stalls = new Stalls({ policy: { ...POLICY, ...policy }, focus, machine, log });
  stalls.onLoaded({ table, arm: (sites) => sites.map((it) => armed.add(it)) });
  for (; nowUs < END_US + 1e6; nowUs += 1_000) {
    stalls.onTurn(END_US);
    for (const site of [...armed].filter((it) => it % 2 === 0 || nowUs % 100_000 === 0)) {
      const arrival = { unit: "thread", isBackground: site % 2 === 1 };
      if (stalls.onArmedSite(table, site, arrival) !== "again") armed.delete(site);
    }
  }
  return log;
}

const distinct = (stalls, field) => [...new Set(stalls.map((it) => it[field]))];

test("rare sites stall about as often as hot ones", () => {
  const stalls = stallsOf({});
  expect(distinct(stalls, "line")).toHaveLength(SITES);
  expect(stalls.filter((it) => it.line % 2).length / stalls.length).toBeCloseTo(0.5, 1);
});

test("stalls keep to their budget, and end in time", () => {
  const stalls = stallsOf({ budgetPercent: 30, shortestUs: 20_000, longestUs: 50_000 });
  const stalledMs = new Set();
  for (const { atNs, lengthNs } of stalls)
    for (let ns = atNs; ns < atNs + lengthNs; ns += 1e6) stalledMs.add(ns / 1e6);
  expect(stalledMs.size / (END_US / 1_000)).toBeCloseTo(0.3, 1);
  expect(Math.max(...stalledMs)).toBeLessThan(END_US / 1_000);
});

test.each([
  [{ isOwnCodeOnly: true }, undefined, "serve"],
  [{ isBackgroundOnly: true }, undefined, "compact"],
  [{}, "library", "compact"],
  [{}, "^se.ve$", "serve"],
  [{}, "*ary.go", "compact"],
])("%j with the focus %s stalls only in %s", (policy, focus, name) => {
  expect(distinct(stallsOf(policy, focus), "function")).toEqual([name]);
});

test("a shrunk policy keeps its site and its time, and after a rebuild its function", () => {
  const site = { digest: "build", index: 3, file: "library.go", function: "compact" };
  const window = { fromMs: 5_000, count: 1 };
  expect(stallsOf({ only: [site], window, firstRunOdds: 1 })).toMatchObject([
    { line: 3, atNs: 5e9 },
  ]);
  const rebuilt = stallsOf({ only: [{ ...site, digest: "older" }] });
  expect([distinct(rebuilt, "function"), distinct(rebuilt, "line").length]).toEqual([
    ["compact"],
    SITES / 2,
  ]);
});
