/** Upper limits for the options of runs, hunts and suites. docs/limits.md explains each. */
export const MOST = {
  /** A week. */
  timeLimitS: 604_800,
  nodes: 100,
  clients: 10_000,
  keys: 1_000_000,
  /** Operations per second. */
  rate: 1_000_000,
  /** Runs with consecutive seeds. */
  runs: 1_000_000_000,
  transactionLength: 1_000,
  latencyMs: 60_000,
  /** Parallel processes or suite jobs. */
  jobs: 1_024,
} as const;

/** The memory for a checker's search tables. */
export const CHECKER_MEMORY_MB = 1_024;
