import type { Reporter } from "vitest/node";

/** Prints the tests that passed only on a retry, with the error from the first attempt. */
export function retriedTestsReporter(): Reporter {
  return {
    onTestRunEnd(modules) {
      const tests = modules.flatMap((module) => [...module.children.allTests("passed")]);
      for (const test of tests.filter((each) => each.diagnostic()?.flaky)) {
        const [error] = test.result().errors ?? [];
        console.log(`FLAKY  ${test.module.relativeModuleId} > ${test.fullName}`);
        console.log(`       ${error?.message.replaceAll(/\s+/g, " ")}`);
      }
    },
  };
}
