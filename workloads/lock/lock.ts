import { objectModelsIn } from "../../harness/core/consistency.ts";
import { clients } from "../../harness/generator/index.ts";
import type { Workload, WorkloadOptions } from "../workload.ts";
import { lockChecker } from "./checker.ts";
import { openLockClient } from "./client.ts";
import { Resource } from "./resource.ts";
import { sections } from "./sections.ts";

/** See README.md of this folder. */
export const lock: Workload = {
  name: "lock",
  aliases: [],
  summary: "locks around a resource that counts who writes to it; no two clients hold one at once",
  requests: ["acquire", "release"],
  generator: ({ keyCount, seed }) => clients(sections(seed, keyCount)),
  finalGenerator: () => null,
  // A lock of its own: another client may hold any other for as long as it likes. What is given back must be held, and may be no more.
  demands: (client, { concurrency }, attempt) => [
    { f: "acquire", key: -1 - client - concurrency * attempt, value: null },
  ],
  openClient: (session, home, options) => {
    const { callTimeoutMs, nodes } = options;
    return openLockClient({ session, home, nodes, callTimeoutMs }, resourceOf(options));
  },
  checkers: (promised) => [lockChecker({ claimed: objectModelsIn(promised), endsAtLastUse: true })],
};

/** By the options of a run, which all its clients have in common. */
const resources = new WeakMap<WorkloadOptions, Resource>();

function resourceOf(options: WorkloadOptions): Resource {
  const known = resources.get(options) ?? new Resource();
  resources.set(options, known);
  return known;
}
