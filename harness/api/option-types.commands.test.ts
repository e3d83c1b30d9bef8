import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import ts from "typescript";
import { expect, test } from "vitest";
import { compiledEntry } from "../node/compiled-entry.ts";

const USER_CODE = `import { defineConfig, hunt, run } from "${compiledEntry("harness/api/index.js")}";

const system = "raft-kv";
run({ system, faults: ["kill", { fault: "pause", target: "n1" }], faultInterval: 2, concurrency: "3n" });
run({ system, faults: "partition,kill", settings: { r: 1 }, failOnLog: [/panic/], invariants: false });
run({ system, nemesis: ["kill"], nemesisInterval: 2, unboundedDamage: true, partitionPort: 80 });
hunt({ system, budget: 5, faults: "all", faultInterval: 1, invariants: false, rate: 10 });
hunt({ system, timeLimit: 5, nemesis: "none", bugs: ["stale-read"] });
const axes = { system: [system], workload: ["register"], driver: ["sim" as const] };
defineConfig({ suites: {
  current: { budget: 9, axes: { ...axes, faults: ["kill"] }, run: { faultInterval: 1, latency: 5 } },
  earlier: { budget: 9, axes: { ...axes, nemesis: ["kill"] }, run: { nemesisInterval: 1, concurrency: "4" } },
} });
// @ts-expect-error: a misspelled fault
run({ system, faults: ["kil"] });
// @ts-expect-error: an unknown distribution
run({ system, keyDist: "normal" });
// @ts-expect-error: a rate must be a number
run({ system, rate: "fast" });
// @ts-expect-error: a hunt has no testCount
hunt({ system, testCount: 2 });
// @ts-expect-error: a suite chooses its own seeds
defineConfig({ suites: { a: { budget: 9, axes, run: { seed: 1 } } } });
`;

test("the types of the options follow from their table, and editors show each option's help", () => {
  const file = join(mkdtempSync(join(tmpdir(), "faultline-option-types-")), "user.mts");
  writeFileSync(file, USER_CODE);
  const options = { module: ts.ModuleKind.NodeNext, strict: true, skipLibCheck: true };
  const program = ts.createProgram([file], options);
  const source = program.getSourceFile(file);
  const errors = program.getSemanticDiagnostics(source);
  expect(errors.map((it) => ts.flattenDiagnosticMessageText(it.messageText, "\n"))).toEqual([]);

  const checker = program.getTypeChecker();
  const [given] = source.statements[2].expression.arguments;
  const help = checker.getContextualType(given).getProperty("faultInterval");
  expect(ts.displayPartsToString(help.getDocumentationComment(checker))).toMatch(
    /^Average seconds between .* Default: 5/,
  );
});
