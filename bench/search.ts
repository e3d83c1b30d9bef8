import { parseArgs } from "node:util";
import { episodesIn } from "../harness/core/faults/episodes.ts";
import { groupBy } from "../harness/core/history/history.ts";
import { NS_PER_MS } from "../harness/core/ids.ts";
import { median } from "../harness/core/values/statistics.ts";
import { type ClusterHunt, clusterHuntOf } from "../harness/hunt/cluster/cluster-request.ts";
import { observe } from "../harness/hunt/cluster/observe.ts";
import { Search } from "../harness/hunt/cluster/search.ts";
import { firstMomentMs } from "../harness/hunt/cluster/shrink/timeline.ts";
import { noKnowledge } from "../harness/hunt/cluster/store.ts";
import { simulate } from "../harness/hunt/simulate.ts";
import { CATALOG } from "../harness/nemesis/episodes/catalog.ts";
import { HUNT_OPTIONS } from "../harness/options/hunt-options.ts";
import { parseOptions } from "../harness/options/parse-options.ts";
import { simCapabilities } from "../harness/simulator/simulator.ts";
import { traitsOf } from "../harness/system/node-traits.ts";
import type { PlantedBug, System } from "../harness/system/system.ts";
import { SYSTEMS } from "../systems-under-test/registry.ts";

/** The search for real nodes hunts the planted bugs in the simulator. docs/detection.md has the method, and README.md the flags. */
const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: {
    seeds: { type: "string", default: "3" },
    budget: { type: "string", default: "300" },
    rate: { type: "string", default: "50" },
    correct: { type: "boolean" },
  },
});
const BUDGET_MS = 1_000 * Number(values.budget);

interface Found {
  /** The virtual time of the first wrong result, or else of the end of its run. */
  readonly atMs: number;
  /** The theme of the last episode before that. */
  readonly theme: string;
}

const builtIn = SYSTEMS.filter((it) => traitsOf(it).entry !== null && it.bugs.length > 0);
for (const [remainder, half] of ["tuning", "held-out"].entries()) {
  const isWanted = ({ name }: System) =>
    positionals.length === 0 || positionals.includes(half) || positionals.includes(name);
  const all: (Found | null)[] = [];
  for (const system of builtIn.filter((it, at) => at % 2 === remainder && isWanted(it)))
    for (const bug of values.correct ? [null] : system.bugs) {
      const finds = [];
      for (let seed = 1; seed <= Number(values.seeds); seed++)
        finds.push(await find(system, bug, 1_000 * seed));
      console.log(`${system.name} ${bug?.name ?? "without a bug"}: ${summaryOf(finds)}`);
      all.push(...finds);
    }
  if (all.length > 0) console.log(`The ${half} half: ${summaryOf(all)}`);
}

/** Hunts until a run has a violation or a named failure. Null for a miss. */
async function find(system: System, bug: PlantedBug | null, seed: number): Promise<Found | null> {
  // The settings select the variant of the system that has the bug's code. The search learns nothing else of the bug.
  const options = parseOptions(HUNT_OPTIONS, { on: "local", seed, settings: bug?.settings ?? {} });
  const hunt = (await clusterHuntOf(options, { system }, () => {})) as ClusterHunt;
  const lighter = {
    ...hunt,
    run: { ...hunt.run, rate: Math.min(hunt.run.rate, Number(values.rate)) },
  };
  const search = new Search(lighter, simCapabilities(system), noKnowledge());
  for (let nowMs = 0; nowMs < BUDGET_MS; ) {
    const run = search.next({ leftMs: BUDGET_MS - nowMs, overheadMs: 0 });
    const plan = { ...run.plan, bugs: bug ? [bug.name] : [], ignoresInvariants: true };
    const { history, verdict, virtualMs } = await simulate(plan, {
      subject: { system },
    });
    if (verdict.valid === false || verdict.doubts?.some((it) => it.name)) {
      if (bug === null) console.log(`  seed ${plan.seed}: ${verdict.reason}`);
      const findings = Object.values(verdict.checkers).flatMap((it) => it.findings ?? []);
      const atMs = firstMomentMs(findings, history) ?? virtualMs;
      const last = episodesIn(history).findLast(({ op }) => op.time <= atMs * NS_PER_MS);
      const [theme] =
        Object.entries(CATALOG).find(([, it]) =>
          Object.values(it).some(({ name }) => name === last?.name),
        ) ?? [];
      return { atMs: nowMs + atMs, theme: theme ?? (last ? "generated" : "no fault") };
    }
    nowMs += virtualMs;
    search.learn(run, observe(history, null, plan), nowMs);
  }
  return null;
}

function summaryOf(finds: readonly (Found | null)[]): string {
  const found = finds.filter((it) => it !== null);
  const count = `found in ${found.length} of ${finds.length} hunts`;
  if (found.length === 0) return count;
  const seconds = Math.round((median(found.map((it) => it.atMs)) ?? 0) / 1_000);
  const themes = [...groupBy(found, (it) => it.theme)].map(
    ([theme, own]) => `${theme} ${own.length}`,
  );
  return `${count}, after a median of ${seconds} s (${themes.join(", ")})`;
}
