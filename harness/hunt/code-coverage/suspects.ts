import { basename } from "node:path";
import { cachedTable, KIND, placeOf } from "../../simulator/code/code.ts";
import { type CoveredSites, unpack } from "./covered-sites.ts";

const MOST_FUNCTIONS = 4;

/**
 * A few functions with lines that ran in all failed runs, and in no passing one, as in `restore (store.go:88)`. The
 * program's own come first, and then those with the most such lines.
 */
export function functionsOnlyIn(
  failed: readonly CoveredSites[],
  passed: CoveredSites,
  tableOf = cachedTable,
): readonly string[] {
  const functions = new Map<string, { text: string; isOwn: boolean; count: number }>();
  for (const [digest, { ran }] of failed.length > 0 ? Object.entries(passed) : []) {
    const [table, usual] = [tableOf(digest), unpack(ran)];
    const ofFailures = failed.map((it) => unpack(it[digest]?.ran));
    table?.kinds.forEach((kinds, site) => {
      if (usual[site] || !ofFailures.every((it) => it[site])) return;
      const { file, function: name, line } = placeOf(table, site);
      const text = `${name.replace(/^[\w./-]*\/|\[.*\]/g, "")} (${basename(file)}:${line})`;
      const entry = functions.get(name) ?? { text, isOwn: (kinds & KIND.own) !== 0, count: 0 };
      functions.set(name, { ...entry, count: entry.count + 1 });
    });
  }
  const ranked = [...functions.values()].sort(
    (a, b) => Number(b.isOwn) - Number(a.isOwn) || b.count - a.count,
  );
  return ranked.slice(0, MOST_FUNCTIONS).map((it) => it.text);
}
