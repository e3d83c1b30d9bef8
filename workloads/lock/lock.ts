import { lockChecker } from "../../harness/checkers/lock/checker.ts";
import { objectModelsIn } from "../../harness/core/verdicts/consistency.ts";
import { clients } from "../../harness/generator/index.ts";
import type { Workload, WorkloadOptions } from "../workload.ts";
import { openLockClient, Resource } from "./client.ts";
import { sections } from "./sections.ts";

export const lock: Workload = {
  name: "lock",
  aliases: [],
  summary: "locks that guard a shared resource: no two clients hold the same lock at once",
  requests: ["acquire", "release"],
  keys: "any",
  keepsSessions: true,
  generator: ({ keyCount, seed }) => clients(sections(seed, keyCount)),
  finalGenerator: () => null,
  // Each attempt uses a fresh lock, because others may be held indefinitely. A release could fail on an expired lease.
  requiredOperations: (client, { concurrency }, attempt) => [
    { f: "acquire", key: -1 - client - concurrency * attempt, value: null },
  ],
  openClient: (session, home, options) => {
    const { callTimeoutMs, nodes } = options;
    return openLockClient({ session, home, nodes, callTimeoutMs }, resourceOf(options));
  },
  checkers: (claimed) => [lockChecker({ claimed: objectModelsIn(claimed), endsAtLastUse: true })],
};

/** One resource per run, keyed by the options object that all its clients share. */
const resources = new WeakMap<WorkloadOptions, Resource>();

function resourceOf(options: WorkloadOptions): Resource {
  const known = resources.get(options) ?? new Resource();
  resources.set(options, known);
  return known;
}
