import { expect, test } from "vitest";
import { IncidentLog } from "../../cluster/common/incident-log.ts";
import { harnessNotes, noteOp } from "../../core/history/notes.ts";
import { HistoryBuilder } from "../../history/reading/history-builder.ts";
import { crashGroup } from "./crash-group.ts";

/** The group of an exit, which must be the same if an earlier release has stored it. */
function groupOf(lines, uncaught) {
  const log = new IncidentLog();
  const output = ["Its last output:", ...lines].join("\n  ");
  log.exited("n1", "exited with status 1", output, null, [], uncaught);
  const [incident] = log.list();
  const builder = new HistoryBuilder("history.jsonl");
  const old = { note: "incident", node: "n1", kind: "exited", message: incident.message };
  builder.entry({ line: 1, time: 0, ...noteOp(old) });
  expect(harnessNotes(builder.build()).map(crashGroup)).toEqual([crashGroup(incident)]);
  return crashGroup(incident);
}

const crash = (...lines) => groupOf(lines);

const IN_PG = "    at Client._handle (/app/node_modules/pg/lib/client.js:132:7)";

test("a crash is named by its last error and the program's own line, not by its cause", () => {
  expect(
    crash(
      "RangeError: logged earlier",
      "    at /app/old.mjs:1:1",
      "TypeError: order 12 is gone",
      "    at emit (node:internal/events:508:28)",
      IN_PG,
      "    at async charge (file:///app/src/worker.mjs:22:3) {",
      "  [cause]: Error: reset",
    ),
  ).toBe("TypeError: order * is gone at worker.mjs:22");
});

test("without a line of the program, the package's line is used", () => {
  expect(crash("error: terminating connection", IN_PG)).toBe(
    "error: terminating connection at pg/lib/client.js:132",
  );
});

test("an error without a stack, and an exit without an error", () => {
  expect(crash("[Error: ENOENT: no such file, open '/data/a'] {")).toBe(
    "Error: ENOENT: no such file, open *",
  );
  expect(crash("listening")).toBe("exited with status 1");
});

test("the uncaught error that the simulator names counts, even if its start is cut from the output", () => {
  const uncaught = { how: "an unhandled rejection", error: "Refused: job 4" };
  groupOf([], { ...uncaught, error: "Error: long ".repeat(30) });
  expect(groupOf([IN_PG], uncaught)).toBe("Refused: job * at pg/lib/client.js:132");
});
