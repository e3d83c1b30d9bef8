import { expect, test } from "vitest";
import { crashGroup } from "./crash-group.ts";

const crash = (...lines) =>
  crashGroup(
    [
      "n1 exited with status 1 unexpectedly.",
      "Its last output:",
      ...lines.map((it) => `  ${it}`),
    ].join("\n"),
  );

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
  const first =
    "n1 exited with status 1 unexpectedly, after an unhandled rejection: Refused: job 4";
  expect(crashGroup(`${first}\nIts last output:\n  ${IN_PG}`)).toBe(
    "Refused: job * at pg/lib/client.js:132",
  );
});
