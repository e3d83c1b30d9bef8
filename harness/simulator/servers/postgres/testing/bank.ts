import { createHash } from "node:crypto";
import { join } from "node:path";
import { postgresql } from "../../../../../systems-under-test/servers/postgresql/system.ts";
import { defineWorkload } from "../../../../../workloads/define-workload.ts";
import { definitionsIn } from "../../../../api/run-options.ts";
import { huntFlagsOf } from "../../../../hunt/hunt-request.ts";
import { huntPlans } from "../../../../hunt/independent-seeds/hunt-plan.ts";
import { type SimulatedRun, simulate } from "../../../../hunt/simulate.ts";
import { packageRoot } from "../../../../node/compiled-entry.ts";
import { HUNT_OPTIONS } from "../../../../options/hunt-options.ts";
import { parseOptions } from "../../../../options/parse-options.ts";
import { defineSystem } from "../../../../system/define-system.ts";

const PROGRAM = join(packageRoot(), "harness/simulator/servers/postgres/fixtures/bank.mjs");

class BankClient {
  readonly #url: string;
  constructor({ url }: { readonly url: string }) {
    this.#url = url;
  }
  async call(route: string): Promise<string> {
    return (await fetch(`${this.#url}/${route}`)).text();
  }
}

/** Returns a function that simulates one seed of a hunt with all faults, in which clients call these routes of bank.mjs. */
export async function bankHunt(
  engine: string,
  routes: readonly string[],
): Promise<(seed: number) => Promise<SimulatedRun>> {
  const system = defineSystem({
    name: "bank",
    roles: {
      db: postgresql.role({ engine, isolation: "read-committed" }),
      api: {
        command: ["node", PROGRAM],
        count: 2,
        port: 3_000,
        dependsOn: ["db"],
        client: BankClient,
      },
    },
    workloads: [defineWorkload({ name: "calls", requests: { call: (draw) => draw.pick(routes) } })],
  });
  const { named, ...subject } = await definitionsIn({ system });
  const planOf = huntPlans(huntFlagsOf(parseOptions(HUNT_OPTIONS, named), subject), new Date(0));
  return (seed) => simulate(planOf(seed), { subject });
}

/** A hash of a run's events and of all responses, and the SQLSTATE codes in those responses. */
export function digestOf({ hash, history }: SimulatedRun): {
  readonly hash: string;
  readonly codes: readonly string[];
} {
  const responses = history.operations.map(({ completion }) => completion?.value).join("\n");
  return {
    hash: createHash("sha1").update(hash).update(responses).digest("hex").slice(0, 16),
    codes: [...new Set(responses.match(/(?<=^\[")\w{5}(?=")/gm))].sort(),
  };
}
