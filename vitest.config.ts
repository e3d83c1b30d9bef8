import { availableParallelism } from "node:os";
import { defineConfig } from "vitest/config";
import { WITHOUT_CERTIFICATES } from "./harness/node/without-certificates.ts";
import { LongestFirst } from "./tools/testing/longest-first.ts";
import { retriedTestsReporter } from "./tools/testing/retried-tests-reporter.ts";
import { skippedKindsReporter } from "./tools/testing/skipped-kinds-reporter.ts";
import { slowestFilesReporter } from "./tools/testing/slowest-files-reporter.ts";
import { filesOf, missingKinds, PROJECTS, TEST_KINDS } from "./tools/testing/test-kinds.ts";

const ALL = "{harness,workloads,systems-under-test,bench,tools}/**/*.test.{ts,tsx}";
const NEVER = ["**/node_modules/**", "**/dist/**"];
const CORES = availableParallelism();
const SLOWEST = Number(process.env.FAULTLINE_SLOWEST ?? 0);

export default defineConfig(async () => {
  const missing = await missingKinds();
  const kinds = Object.keys(TEST_KINDS);
  const fast = {
    name: "fast",
    include: [ALL],
    exclude: [...NEVER, ...kinds.map(filesOf)],
    maxWorkers: CORES,
    sequence: { groupOrder: 0 },
  };
  const slow = Object.entries(PROJECTS).map(([name, kinds]) => ({
    name,
    include: kinds.map((kind) => `**/*.${kind}.test.{ts,tsx}`),
    exclude: [...NEVER, ...[...missing.keys()].map(filesOf)],
    // They wait more than they compute.
    maxWorkers: CORES + 2,
    // Time limits of kernels, engines and servers run out on a machine that does everything at once. A second try is told.
    retry: process.env.CI ? 1 : 0,
    sequence: { groupOrder: 1 },
  }));
  return {
    // tsconfig.json covers the source only, so tests need the JSX settings here.
    oxc: { jsx: { runtime: "automatic" as const, importSource: "preact" } },
    test: {
      // Files of one worker share their modules: to load them for each file took longer than most of their tests.
      isolate: false,
      // Node.js loads what is tested, and vitest the tests alone: source-hooks.mjs says why.
      execArgv: [
        // Simulations make little but garbage: as in hunts, there is more room for it.
        "--min-semi-space-size=32",
        "--max-semi-space-size=32",
        // Most code is hot for one file of tests alone: to inline into it takes longer than it saves.
        "--no-turbo-inlining",
        "--enable-source-maps",
        "--import",
        new URL("tools/testing/source-hooks.mjs", import.meta.url).href,
      ],
      server: {
        deps: { inline: [/own-temporary-folder/], external: [/(?<!\.test|\.contract)\.tsx?$/] },
      },
      // Tests start thousands of programs, of which npm alone may ask a server elsewhere.
      env: { ...WITHOUT_CERTIFICATES, CERTIFICATES_FOR_NPM: process.env.NODE_EXTRA_CA_CERTS ?? "" },
      globalSetup: "./tools/testing/own-temporary-folder.ts",
      // Tests wait for what happens, however busy the machine is: these only end what hangs.
      testTimeout: 300_000,
      hookTimeout: 300_000,
      maxConcurrency: 2,
      sequence: { sequencer: LongestFirst },
      expect: { poll: { timeout: 60_000 } },
      reporters: [
        "default",
        ...(SLOWEST > 0 ? [slowestFilesReporter(SLOWEST)] : []),
        skippedKindsReporter(missing),
        retriedTestsReporter(),
      ],
      projects: [fast, ...slow].map((test) => ({ extends: true as const, test })),
    },
  };
});
