import { availableParallelism } from "node:os";
import { defineConfig } from "vitest/config";
import { WITHOUT_CERTIFICATES } from "./harness/node/without-certificates.ts";
import { LongestFirst } from "./tools/testing/longest-first.ts";
import { retriedTestsReporter } from "./tools/testing/retried-tests-reporter.ts";
import { RETRY_CONDITION } from "./tools/testing/retry-condition.ts";
import { skippedKindsReporter } from "./tools/testing/skipped-kinds-reporter.ts";
import { slowestFilesReporter } from "./tools/testing/slowest-files-reporter.ts";
import { filesOf, missingKinds, PROJECTS, TEST_KINDS } from "./tools/testing/test-kinds.ts";

const ALL = "{harness,workloads,systems-under-test,bench,tools}/**/*.test.{ts,tsx}";
const NEVER = ["**/node_modules/**", "**/dist/**"];
const CORES = availableParallelism();
const SLOWEST = Number(process.env.FAULTLINE_SLOWEST ?? 0);
/** Where CI keeps the duration and the failures of each file. */
const JUNIT = process.env.FAULTLINE_TEST_REPORT;

export default defineConfig(async () => {
  const kinds = Object.keys(TEST_KINDS);
  // Looking for the tools and the files of the other projects takes seconds.
  const isFastOnly = process.env.npm_lifecycle_event === "test";
  const missing = await missingKinds(isFastOnly ? ["nightly"] : kinds);
  const fast = {
    name: "fast",
    include: [ALL],
    exclude: [...NEVER, ...kinds.map(filesOf)],
    maxWorkers: CORES,
    sequence: { groupOrder: 0 },
  };
  const slow = Object.entries(PROJECTS).map(([name, own], index) => {
    const later = Object.values(PROJECTS)
      .slice(index + 1)
      .flat();
    return {
      name,
      include: own.map(filesOf),
      exclude: [...NEVER, ...[...missing.keys(), ...later].map(filesOf)],
      // These tests often wait, so they can share cores. With more of them, nodes starve and runs end UNKNOWN.
      maxWorkers: name === "live" || name === "equipped" ? CORES + 1 : CORES,
      // A busy machine can leave a fault untested. Any other failure may be a false alarm or a stuck node, and is never retried.
      retry: { count: process.env.CI ? 1 : 0, condition: RETRY_CONDITION },
      sequence: { groupOrder: index + 1 },
    };
  });
  return {
    // tsconfig.json covers the source only, so tests need the JSX settings here.
    oxc: { jsx: { runtime: "automatic" as const, importSource: "preact" } },
    test: {
      // Test files in one worker share modules, because reloading them takes longer than most tests.
      isolate: false,
      // Node.js loads the source and vitest loads only the tests. See source-hooks.mjs.
      execArgv: [
        // Simulations allocate mostly short-lived objects, so they get a larger young generation, as hunts do.
        "--min-semi-space-size=32",
        "--max-semi-space-size=32",
        // Most code is hot for one test file only, so inlining costs more than it saves.
        "--no-turbo-inlining",
        "--enable-source-maps",
        "--import",
        new URL("tools/testing/source-hooks.mjs", import.meta.url).href,
      ],
      server: {
        deps: {
          inline: [/own-temporary-folder|pinned-seed/],
          external: [/(?<!\.test|\.contract)\.tsx?$/],
        },
      },
      // Extra CA certificates slow down every process start, and only npm needs them.
      env: { ...WITHOUT_CERTIFICATES, CERTIFICATES_FOR_NPM: process.env.NODE_EXTRA_CA_CERTS ?? "" },
      globalSetup: "./tools/testing/own-temporary-folder.ts",
      setupFiles: "./tools/testing/pinned-seed.ts",
      // Tests wait for events, however busy the machine is. These timeouts only stop a test that hangs.
      testTimeout: 300_000,
      hookTimeout: 300_000,
      maxConcurrency: 2,
      // For a slow test in a file whose other tests CI runs.
      tags: [{ name: "nightly", skip: missing.has("nightly") }],
      sequence: { sequencer: LongestFirst },
      expect: { poll: { timeout: 60_000 } },
      reporters: [
        "default",
        ...(SLOWEST > 0 ? [slowestFilesReporter(SLOWEST)] : []),
        ...(JUNIT ? (["junit"] as const) : []),
        skippedKindsReporter(missing),
        retriedTestsReporter(),
      ],
      ...(JUNIT && { outputFile: JUNIT }),
      projects: [fast, ...(isFastOnly ? [] : slow)].map((test) => ({
        extends: true as const,
        test,
      })),
    },
  };
});
