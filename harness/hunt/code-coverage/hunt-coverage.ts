// The entry of code coverage. During a hunt, only bytes are merged. Tables and source files are read once, at its end.

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { writeWhole } from "../../core/files/files.ts";
import { asJson } from "../../core/text/as-json.ts";
import { tryParseJson } from "../../core/values/json.ts";
import { cachedTable } from "../../simulator/code/code.ts";
import { type CoveredSites, coveredSitesSchema, union, unpack } from "./covered-sites.ts";
import { gapsIn } from "./gaps.ts";
import { writeLcov } from "./lcov.ts";
import { type Build, linesOf } from "./lines.ts";
import { ranked } from "./ranking.ts";
import { sourceFinder } from "./sources.ts";
import type { CodeCoverage } from "./summary.ts";

export class HuntCoverage {
  readonly #folder: string;
  readonly #store: string;
  readonly #ofEarlierHunts: CoveredSites;
  /** Only the builds that this hunt has loaded. */
  #loaded: CoveredSites = {};
  #passed: CoveredSites = {};

  /** @param folder has the hunt's page. */
  constructor(folder: string, printStatus: (message: string) => void) {
    this.#folder = folder;
    this.#store = join(folder, "store-coverage.json");
    const stored = this.#read();
    if (!stored) printStatus(`${this.#store} is corrupt, so code coverage starts from zero.`);
    this.#ofEarlierHunts = stored ?? {};
  }

  /** What the next run need not measure. Code that only failed runs have reached may be their cause, so it is still watched. */
  get covered(): CoveredSites {
    return { ...this.#ofEarlierHunts, ...this.#passed };
  }

  /** Merges and saves the coverage of a run. */
  add(covered: CoveredSites = {}, hasFailed = false): void {
    if (Object.keys(covered).length === 0) return;
    this.#loaded = union(this.#loaded, covered);
    if (!hasFailed) this.#passed = union(this.#passed, covered);
    const names = new Set(Object.values(this.#loaded).map((it) => it.name));
    // Another hunt may have written to the store meanwhile. A new build replaces the old one of its name.
    const kept = Object.entries(this.#read() ?? {}).filter(
      ([digest, { name }]) => digest in this.#loaded || !names.has(name),
    );
    writeWhole(this.#store, asJson(union(Object.fromEntries(kept), this.#loaded)));
  }

  /**
   * Finds the gaps, and writes `coverage.lcov`.
   * @param project the folder that is searched for source files.
   * @returns null if no program had code sites, and there is no focus to report that for.
   */
  finish(project: string, focus?: string): CodeCoverage | null {
    const loaded = Object.entries(this.#loaded);
    const builds: Build[] = [];
    const withoutTable: string[] = [];
    for (const [digest, { builtMs, name, ran }] of loaded) {
      const table = cachedTable(digest);
      if (table) builds.push({ table, builtMs, ran: unpack(ran) });
      else withoutTable.push(name);
    }
    const sourceOf = sourceFinder(project);
    const files = linesOf(builds, focus).map((it) => ({ ...it, source: sourceOf(it) }));
    const lcov = writeLcov(this.#folder, files);
    if (loaded.length === 0 && focus === undefined) return null;
    const hasEarlierHunts = loaded.some(([digest]) => digest in this.#ofEarlierHunts);
    const gaps = ranked(files.flatMap(gapsIn));
    return { files, gaps, focus, lcov, hasEarlierHunts, withoutTable };
  }

  #read(): CoveredSites | undefined {
    if (!existsSync(this.#store)) return {};
    return coveredSitesSchema.safeParse(tryParseJson(readFileSync(this.#store, "utf8"))).data;
  }
}
