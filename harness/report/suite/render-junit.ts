import { STORED_RUN_NAME } from "../../core/suites/stored-keys.ts";
import type { SuiteRunResult, TaskResult } from "../../core/suites/suite-run-result.ts";
import { type Attributes, element, escapedXml } from "../text/xml.ts";
import { anomalyText, coverageText } from "./labels.ts";

/**
 * Renders a suite run as JUnit XML, with one test case per job. Unknown outcomes and infrastructure errors become
 * errors, because CI tools show skipped tests as green. Only quarantined jobs and jobs that did not run are skipped.
 */
export function renderSuiteJunit(suiteRun: SuiteRunResult): string {
  const { cells, objections, suite } = suiteRun;
  const cases = cells.map(testCase);
  const general = objections
    .filter(({ cell }) => cell === null)
    .map(({ message }) =>
      element(
        "testcase",
        [
          ["classname", suite],
          ["name", "suite"],
        ],
        [outcomeElement("error", "suite", message, "")],
      ),
    );
  const all = [...coverageCase(suiteRun), ...general, ...cases];
  const count = (name: string) => all.filter((text) => text.includes(`<${name} `)).length;
  const totals: Attributes = [
    ["name", suite],
    ["tests", String(all.length)],
    ["failures", String(count("failure"))],
    ["errors", String(count("error"))],
  ];
  const properties = element(
    "properties",
    [],
    [
      element(
        "property",
        [
          ["name", STORED_RUN_NAME],
          ["value", suiteRun.runName],
        ],
        [],
      ),
    ],
  );
  // Jenkins' xUnit schema allows `skipped` on `testsuite`, but not on `testsuites`.
  const skipped = ["skipped", String(count("skipped"))] as const;
  const testsuite = element("testsuite", [...totals, skipped], [properties, ...all]);
  return `<?xml version="1.0" encoding="UTF-8"?>\n${element("testsuites", totals, [testsuite])}\n`;
}

/** Returns a leading skipped test case if the suite run did not execute all planned jobs. */
function coverageCase(suiteRun: SuiteRunResult): readonly string[] {
  const coverage = coverageText(suiteRun);
  if (coverage === null) return [];
  const skipped = outcomeElement("skipped", "not-run", `Only ${coverage}.`, "");
  return [
    element(
      "testcase",
      [
        ["classname", suiteRun.suite],
        ["name", "plan"],
      ],
      [skipped],
    ),
  ];
}

function testCase(job: TaskResult): string {
  const { line, task } = job;
  const attributes: Attributes = [
    ["classname", `${task.cell.system}.${task.cell.workload ?? "default"}`],
    ["name", task.id],
    ["time", ((line?.result.durationMs ?? 0) / 1_000).toFixed(3)],
  ];
  return element("testcase", attributes, contentOf(job));
}

function contentOf({ line, standing }: TaskResult): readonly string[] {
  if (line === null)
    return [outcomeElement("skipped", "not-run", "The job did not fit into the budget.", "")];
  const { outcome, reason, result } = line;
  if (outcome === "passed") return [];
  const details = `${result.reproduce}\n${result.folder === null ? "" : `${result.folder}/report.html`}`;
  if (outcome !== "violation") return [outcomeElement("error", outcome, reason, details)];
  if (standing === "quarantined")
    return [outcomeElement("skipped", "quarantined", `${line.fingerprint}: ${reason}`, details)];
  const anomaly = result.violation?.anomaly ?? "invalid";
  return [outcomeElement("failure", anomaly, `${anomalyText(anomaly)}: ${reason}`, details)];
}

function outcomeElement(name: string, type: string, message: string, text: string): string {
  return element(
    name,
    [
      ["message", message],
      ["type", type],
    ],
    [escapedXml(text)],
  );
}
