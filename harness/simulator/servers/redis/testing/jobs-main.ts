import { join } from "node:path";
import { redis } from "../../../../../systems-under-test/servers/redis/system.ts";
import { defineSystem, httpClient, tasks } from "../../../../api/definitions.ts";
import { definitionsIn } from "../../../../api/run-options.ts";
import { huntFlagsOf } from "../../../../hunt/hunt-request.ts";
import { huntPlans } from "../../../../hunt/independent-seeds/hunt-plan.ts";
import { simulate } from "../../../../hunt/simulate.ts";
import { packageRoot } from "../../../../node/compiled-entry.ts";
import { HUNT_OPTIONS } from "../../../../options/hunt-options.ts";
import { parseOptions } from "../../../../options/parse-options.ts";
import { installPatches } from "../../../nodejs/event-loop.ts";

/**
 * Simulates seeds of a hunt on a BullMQ service with all faults, and prints a line of JSON for each.
 *
 *     node jobs-main.js ENGINE APPENDFSYNC SEED...
 */
const [engine = "", appendfsync = "", ...seeds] = process.argv.slice(2);
const system = defineSystem({
  name: "jobs",
  roles: {
    cache: redis.role({ engine, appendonly: "yes", appendfsync }),
    api: {
      command: ["node", join(packageRoot(), "harness/simulator/servers/redis/fixtures/jobs.mjs")],
      dependsOn: ["cache"],
      env: ({ port }) => ({ PORT: `${port}`, REDIS_URL: "redis://cache1:6379" }),
      client: httpClient({
        submit: (id) => ({ method: "POST", path: `/?id=${id}` }),
        done: () => ({ path: "/" }),
      }),
    },
  },
  workloads: [tasks({ effects: "done", delivery: "at-least-once" })],
});
const { named, ...subject } = await definitionsIn({ system });
const flags = parseOptions(HUNT_OPTIONS, { ...named, rate: 20, runTime: 5 });
const planOf = huntPlans(huntFlagsOf(flags, subject), new Date(0));
installPatches();
for (const seed of seeds.map(Number)) {
  const { hash, verdict } = await simulate(planOf(seed), { subject });
  const { reason, valid } = verdict;
  process.stdout.write(`${JSON.stringify({ seed, hash, valid, reason })}\n`);
}
