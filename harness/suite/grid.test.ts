import { expect, test } from "vitest";
import { gridOf } from "./grid.ts";
import { renderGridText } from "./render-text.ts";

function cell(workload, nemesis, line, more = {}) {
  const id = `etcd/${workload}/${nemesis.replace(",", "+")}/local/3n`;
  return {
    task: { id, cell: { id, workload, nemesis, bug: null } },
    line,
    standing: null,
    ...more,
  };
}
const held = { outcome: "passed", isExpected: false, result: { ops: { ok: 812 } } };

const NIGHT = [
  cell("set", "kill,pause", held),
  cell("set", "membership", { ...held, outcome: "violation" }, { standing: "new" }),
  cell("lock", "kill,pause", { ...held, isExpected: true }),
  cell("lock", "membership", null),
];

test("tutorial: a row for each workload, a column for each kind of faults", () => {
  expect(renderGridText(gridOf(NIGHT))).toBe(
    [
      "        kill,pause        membership",
      "  set   held (812)        BROKEN",
      "  lock  broken, as known  no time left",
    ].join("\n"),
  );
});

test("no cell is left open: what the suite excludes is told, too", () => {
  expect(gridOf(NIGHT.slice(0, 3)).rows[1].cells).toEqual(["broken, as known", "-"]);
});

test("one workload, or faults of one kind, make no table; canaries stand beside it", () => {
  expect(gridOf(NIGHT.slice(0, 2))).toBeNull();
  const canary = cell("queue", "all", held);
  canary.task.cell.bug = "stale-read";
  expect(gridOf([...NIGHT, canary]).rows).toHaveLength(2);
});
