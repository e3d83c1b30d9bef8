// The code sites that have run, as data that passes between a hunt, the processes of its runs, and later hunts.

import { statSync } from "node:fs";
import { deflateSync, inflateSync } from "node:zlib";
import { z } from "zod";
import { collectCoverage } from "../../simulator/code/code.ts";

const buildSchema = z.object({
  name: z.string(),
  /** When the file was last modified, if that is known. */
  builtMs: z.number().optional(),
  /** One byte for each site, deflated, in base64. */
  ran: z.string(),
});
/** By the digest of a table. */
export const coveredSitesSchema = z.record(z.string(), buildSchema);
export type CoveredSites = Readonly<z.infer<typeof coveredSitesSchema>>;

/**
 * Adds the coverage of the tables that a run loads to its result.
 * @param earlier these sites get no breakpoints. Default: no coverage is collected.
 */
export async function withCoverage<Run extends object>(
  earlier: CoveredSites | undefined,
  execute: () => Promise<Run>,
): Promise<Run & { readonly covered?: CoveredSites }> {
  if (earlier === undefined) return execute();
  const loaded = new Map<string, { name: string; builtMs: number | undefined; ran: Uint8Array }>();
  const stop = collectCoverage(({ digest, kinds, name }, path) => {
    const known = loaded.get(digest);
    if (known) return known.ran;
    const stored = unpack(earlier[digest]?.ran);
    const ran = stored.length === kinds.length ? stored : new Uint8Array(kinds.length);
    loaded.set(digest, { name, builtMs: modifiedMs(path), ran });
    return ran;
  });
  const run = await execute().finally(stop);
  const entries = [...loaded].map(([digest, it]) => [digest, { ...it, ran: pack(it.ran) }]);
  return { ...run, covered: Object.fromEntries(entries) };
}

export function union(older: CoveredSites, newer: CoveredSites): CoveredSites {
  const all = { ...older, ...newer };
  for (const [digest, build] of Object.entries(newer)) {
    if (older[digest]?.ran === build.ran) continue;
    const [before, ran] = [unpack(older[digest]?.ran), unpack(build.ran)];
    if (before.length !== ran.length) continue;
    all[digest] = { ...build, ran: pack(ran.map((it, site) => it | (before[site] as number))) };
  }
  return all;
}

/** Corrupt data has no sites. */
export function unpack(ran = ""): Uint8Array {
  try {
    return new Uint8Array(inflateSync(Buffer.from(ran, "base64")));
  } catch {
    return new Uint8Array();
  }
}

function pack(ran: Uint8Array): string {
  return deflateSync(ran, { level: 1 }).toString("base64");
}

/** Reproducible builds date their files 1970 or 1980. */
function modifiedMs(path = ""): number | undefined {
  try {
    const stats = statSync(path);
    return stats.mtime.getUTCFullYear() > 1980 ? stats.mtimeMs : undefined;
  } catch {
    return undefined;
  }
}
