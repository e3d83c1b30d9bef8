import { z } from "zod";

/** An I/O site: the syncs or the renames that servers made on the files of one pattern. */
export const ioSiteSchema = z.object({
  call: z.enum(["fsync", "rename"]),
  /** A pattern for the `file` option, relative to the data folder. For a rename, it matches the new name. */
  file: z.string(),
  nodes: z.array(z.string()).readonly(),
  /** The number of calls before a node was first ready, before it was ready after a restart, and while it was ready. */
  calls: z.object({ firstStart: z.number(), restart: z.number(), running: z.number() }).readonly(),
  /** How many crash points were at this site. */
  crashes: z.number(),
});
export type IoSite = Readonly<z.infer<typeof ioSiteSchema>>;

/** Replaces numbers, hashes and random names with `*`, and also the separators of a fault list. */
export function filePatternOf(file: string): string {
  return file
    .replaceAll(/[a-z\d]+/gi, (word) => (isGenerated(word) ? "*" : word))
    .replaceAll(/[\d,:*]+([-_][\d*]+)*/g, "*");
}

function isGenerated(word: string): boolean {
  const isHex = /^[a-f\d]+$/i.test(word);
  return isHex ? /\d/.test(word) || word.length >= 8 : word.length >= 6 && /\d[a-z]/i.test(word);
}

/** `*` matches within a name, and `**` across folders. A pattern without a slash matches the name in any folder. */
export function matchesFile(pattern: string, file: string): boolean {
  const wildcards: Readonly<Record<string, string>> = { "**/": "(.*/)?", "**": ".*", "*": "[^/]*" };
  const source = pattern.replaceAll(/\*\*\/?|\W/g, (it) => wildcards[it] ?? `\\${it}`);
  return new RegExp(`${pattern.includes("/") ? "^" : "(^|/)"}${source}$`).test(file);
}
