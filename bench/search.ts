import { parseArgs } from "node:util";
import { median } from "../harness/core/values/statistics.ts";
import { observe } from "../harness/hunt/real/observe.ts";
import { SHARES } from "../harness/hunt/real/phases.ts";
import { type RealHunt, realHuntOf } from "../harness/hunt/real/real-request.ts";
import { Search } from "../harness/hunt/real/search.ts";
import { noKnowledge } from "../harness/hunt/real/store.ts";
import { simulate } from "../harness/hunt/simulate.ts";
import { HUNT_OPTIONS } from "../harness/options/hunt-options.ts";
import { parseOptions } from "../harness/options/parse-options.ts";
import { simCapabilities } from "../harness/simulator/simulator.ts";
import { traitsOf } from "../harness/system/node-traits.ts";
import type { PlantedBug, System } from "../harness/system/system.ts";
import { SYSTEMS } from "../systems-under-test/registry.ts";

/** The search for real nodes hunts the planted bugs in the simulator. README.md has the method and the flags. */
const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: {
    seeds: { type: "string", default: "3" },
    budget: { type: "string", default: "300" },
    flat: { type: "boolean" },
    without: { type: "string" },
    correct: { type: "boolean" },
  },
});
const BUDGET_MS = 1_000 * Number(values.budget);
const shares = { ...SHARES };
for (const theme of Object.keys(shares) as (keyof typeof SHARES)[])
  shares[theme] = theme === values.without ? 0 : values.flat ? 1 : SHARES[theme];

const builtIn = SYSTEMS.filter((it) => traitsOf(it).entry !== null && it.bugs.length > 0);
for (const [remainder, half] of ["tuning", "held-out"].entries()) {
  const isWanted = ({ name }: System) =>
    positionals.length === 0 || positionals.includes(half) || positionals.includes(name);
  const all: number[] = [];
  for (const system of builtIn.filter((it, at) => at % 2 === remainder && isWanted(it)))
    for (const bug of values.correct ? [null] : system.bugs) {
      const timesMs = [];
      for (let seed = 1; seed <= Number(values.seeds); seed++)
        timesMs.push(await timeToFind(system, bug, 1_000 * seed));
      console.log(`${system.name} ${bug?.name ?? "without a bug"}: ${summaryOf(timesMs)}`);
      all.push(...timesMs);
    }
  if (all.length > 0) console.log(`The ${half} half: ${summaryOf(all)}`);
}

/** The virtual time until the end of the first run with a violation or a named failure. Infinite for a miss. */
async function timeToFind(system: System, bug: PlantedBug | null, seed: number): Promise<number> {
  // The settings select the variant of the system that has the bug's code. The search learns nothing else of the bug.
  const options = parseOptions(HUNT_OPTIONS, { on: "local", seed, settings: bug?.settings ?? {} });
  const hunt = (await realHuntOf(options, { system }, () => {})) as RealHunt;
  const search = new Search(hunt, simCapabilities(system), noKnowledge(), shares);
  for (let nowMs = 0; nowMs < BUDGET_MS; ) {
    const run = search.next({ leftMs: BUDGET_MS - nowMs, overheadMs: 0 });
    const plan = { ...run.plan, bugs: bug ? [bug.name] : [], ignoresInvariants: true };
    const { history, verdict, virtualMs } = await simulate(plan, {
      subject: { system },
    });
    nowMs += virtualMs;
    if (verdict.valid === false || verdict.doubts?.some((it) => it.name)) {
      if (bug === null) console.log(`  seed ${plan.seed}: ${verdict.reason}`);
      return nowMs;
    }
    search.learn(run, observe(history, null, plan), nowMs);
  }
  return Infinity;
}

function summaryOf(timesMs: readonly number[]): string {
  const found = timesMs.filter(Number.isFinite);
  const time =
    found.length > 0 ? `, after a median of ${Math.round((median(found) ?? 0) / 1_000)} s` : "";
  return `found in ${found.length} of ${timesMs.length} hunts${time}`;
}
