import { BUILT_IN, CATALOGUE } from "../../../systems-under-test/registry.ts";
import { UsageError } from "../../core/errors.ts";
import { findNamed } from "../../core/find-named.ts";
import { asJson } from "../../core/text/as-json.ts";
import {
  type Candidate,
  candidatesOf,
  compare,
  hasRegisters,
} from "../../hunt/comparison/compare.ts";
import type { Measurement, Share } from "../../hunt/comparison/measure.ts";
import { integer } from "../../options/kinds.ts";
import { option } from "../../options/option.ts";
import { flagsOf } from "../../options/parse-options.ts";
import { JSON_FLAG } from "../../options/run-options.ts";
import type { Command } from "../command.ts";
import { declareFlags } from "../flags.ts";
import { print, printStatus } from "../output.ts";

const FLAGS = {
  seeds: option(integer(1, 100), "number of runs per row", { default: 1 }),
  ...JSON_FLAG,
};

/** The systems that are compared by default. `sharded-kv` keeps one copy of each key. */
export const REPLICATED = BUILT_IN.filter(
  (system) =>
    hasRegisters(system) ||
    [CATALOGUE.consensus, CATALOGUE.replication].some((group) => group?.includes(system)),
).filter(({ name }) => name !== "sharded-kv");

const HEAD = [
  "system and settings",
  "lost writes",
  "stale reads",
  "stalest read, ms",
  "read / write, ms",
  "majority side: reads / writes",
  "minority side: reads / writes",
];

export const compareCommand: Command = {
  builder: (yargs) =>
    declareFlags(yargs, FLAGS)
      .positional("systems", {
        describe: "built-in systems",
        defaultDescription: "all that replicate data",
        type: "string",
        array: true,
      })
      .example("$0 compare", "compare all replicated systems")
      .example("$0 compare raft-kv primary-backup --seeds 5", "compare two systems over five runs"),
  handler: async ({ systems = [], ...argv }) => {
    const { json, seeds: seedCount } = flagsOf("compare")(FLAGS, argv);
    const named = [systems].flat().map((name) => findNamed("system", String(name), BUILT_IN));
    const all = candidatesOf(named.length > 0 ? named : REPLICATED);
    const comparable = all.filter(({ workload }) => workload !== null);
    const skipped = all.filter(({ workload }) => workload === null).map(labelOf);
    if (comparable.length === 0)
      throw new UsageError(
        `Cannot compare ${named.map(({ name }) => name).join(", ")}: no read and write requests`,
        {
          hint: "Run faultline compare without arguments to see the systems that have them.",
        },
      );
    const rows = [];
    for (const candidate of comparable) {
      printStatus(`${rows.length + 1} of ${comparable.length}: ${labelOf(candidate)}`);
      const { settings, system } = candidate;
      const measured = await compare(candidate, seedCount);
      rows.push({ system: system.name, settings, label: labelOf(candidate), ...measured });
    }
    if (json) {
      print(asJson({ schema: 1, seeds: seedCount, rows, skipped }));
      return;
    }
    const cells = [HEAD, HEAD.map(() => "---"), ...rows.map((row) => [row.label, ...cellsOf(row)])];
    print(cells.map((line) => `| ${line.join(" | ")} |\n`).join(""));
    if (skipped.length > 0)
      print(`\nNot compared, because their values are not registers: ${skipped.join("; ")}.\n`);
  },
};

function labelOf({ settings, system }: Candidate): string {
  return [system.name, ...Object.entries(settings).map((pair) => pair.join("="))].join(" ");
}

function cellsOf(row: Measurement): readonly string[] {
  const { lostWrites, medianReadMs, medianWriteMs, served, unreadWrites } = row;
  const unread = unreadWrites > 0 ? ` (${unreadWrites} more not read)` : "";
  return [
    `${lostWrites.count} of ${lostWrites.of}${unread}`,
    percent(row.staleReads),
    row.maxStalenessMs.toFixed(0),
    [medianReadMs, medianWriteMs].map((ms) => ms?.toFixed(0) ?? "–").join(" / "),
    ...[served.majority, served.minority].map((it) => `${percent(it.read)} / ${percent(it.write)}`),
  ];
}

/** Only none is 0%. */
function percent({ count, of }: Share): string {
  if (of === 0) return "–";
  return count > 0 && 100 * count < of ? "<1%" : `${Math.round((100 * count) / of)}%`;
}
