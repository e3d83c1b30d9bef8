import type { Reporter, Vitest } from "vitest/node";
import { PROJECTS, TEST_KINDS } from "./test-kinds.ts";

/**
 * Reports which kinds of tests were skipped, why, and how to run them. With FAULTLINE_MUST_RUN=all, a missing
 * prerequisite is an error before any test runs.
 */
export function skippedKindsReporter(missing: ReadonlyMap<string, string>): Reporter {
  let vitest: Vitest;
  const isSelected = (kind: string): boolean =>
    vitest.projects.some(({ name }) => PROJECTS[name]?.includes(kind));
  return {
    onInit(started) {
      vitest = started;
      const lacking = [...missing].filter(
        ([kind]) => isSelected(kind) && !TEST_KINDS[kind]?.mayBeMissing,
      );
      if (lacking.length > 0 && process.env.FAULTLINE_MUST_RUN === "all")
        throw new Error(`Tests cannot run here:\n${reasons(lacking)}`);
    },
    onTestRunEnd() {
      const kinds = Object.keys(TEST_KINDS);
      const absent = [...missing].filter(([kind]) => isSelected(kind));
      if (!kinds.some(isSelected)) vitest.logger.log(skippedKindsText());
      else if (absent.length > 0) vitest.logger.log(`Not tested here:\n${reasons(absent)}\n`);
    },
  };
}

function skippedKindsText(): string {
  const needs = Object.values(TEST_KINDS).map((kind) => `  ${kind.needs}\n`);
  return `\`npm run test:all\` also runs the tests that need the following, if available:\n${needs.join("")}`;
}

function reasons(missing: readonly (readonly [kind: string, why: string])[]): string {
  return missing
    .map(([kind, why]) => `  ${kind}: needs ${TEST_KINDS[kind]?.needs} (${why})`)
    .join("\n");
}
