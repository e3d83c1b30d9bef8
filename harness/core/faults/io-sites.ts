import { z } from "zod";

/** The kinds of calls that change a disk. */
export const DISK_CALLS = ["fsync", "rename", "write", "truncate", "create", "unlink"] as const;
export type DiskCall = (typeof DISK_CALLS)[number];

export const ONLY_SYNCS_AND_RENAMES = "a container can crash only at an fsync or a rename";

/** @param at a call, or a moment such as `before-fsync`. */
export function isSyncOrRename(at: string): boolean {
  return at.endsWith("fsync") || at.endsWith("rename");
}

/** An I/O site: the calls of one kind that servers made on the files of one pattern. */
export const ioSiteSchema = z.object({
  call: z.enum(DISK_CALLS),
  /** A pattern for the `file` option, relative to the data folder. For a rename, it matches the new name. */
  file: z.string(),
  nodes: z.array(z.string()).readonly(),
  /** The number of calls before a node was first ready, before it was ready after a restart, and while it was ready. */
  calls: z.object({ firstStart: z.number(), restart: z.number(), running: z.number() }).readonly(),
  /** The rarer kinds of calls that have come just before one of these. See {@link CallOrder}. */
  follows: z.array(z.enum(DISK_CALLS)).readonly().exactOptional(),
  /** How many crash points were at this site. */
  crashes: z.number(),
});
export type IoSite = Readonly<z.infer<typeof ioSiteSchema>>;

/** Further files count as one site. A server may name its files after keys. */
const MAX_SITES = 200;
const MAX_KNOWN_FILES = 4_096;

type Counted = { -readonly [Key in keyof IoSite]: IoSite[Key] } & {
  calls: Record<StartPhase, number>;
};
export type StartPhase = keyof IoSite["calls"];

/** Counts the calls of a whole cluster by site. Files are relative to the data folder. */
export class IoSites {
  readonly #sites = new Map<string, Counted>();
  readonly #patterns = new Map<string, string>();

  get all(): readonly IoSite[] {
    return [...this.#sites]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([, it]) => ({ ...it, calls: { ...it.calls } }));
  }

  countCall(
    call: DiskCall,
    file: string,
    node: string,
    phase: StartPhase,
    follows?: DiskCall,
  ): void {
    // A first start can create hundreds of files, which must leave room for the later sites.
    const site = this.#siteOf(call, file, phase === "firstStart" ? MAX_SITES / 2 : MAX_SITES);
    site.calls[phase]++;
    if (follows && phase !== "firstStart" && !site.follows?.includes(follows))
      site.follows = [...(site.follows ?? []), follows];
    if (!site.nodes.includes(node)) site.nodes = [...site.nodes, node].sort();
  }

  /** Returns the site. */
  countCrash(call: DiskCall, file: string): Pick<IoSite, "call" | "file"> {
    const site = this.#siteOf(call, file, MAX_SITES);
    site.crashes++;
    return { call, file: site.file };
  }

  #siteOf(call: DiskCall, path: string, maxSites: number): Counted {
    if (this.#patterns.size > MAX_KNOWN_FILES) this.#patterns.clear();
    const pattern = this.#patterns.get(path) ?? filePatternOf(path);
    this.#patterns.set(path, pattern);
    const file =
      this.#sites.size < maxSites || this.#sites.has(`${call} ${pattern}`) ? pattern : "**";
    const site = this.#sites.get(`${call} ${file}`) ?? {
      call,
      file,
      nodes: [],
      calls: { firstStart: 0, restart: 0, running: 0 },
      crashes: 0,
    };
    this.#sites.set(`${call} ${file}`, site);
    return site;
  }
}

/**
 * Tells the writes and syncs of one node apart by the call that led to them. The first sync of a file after a truncation
 * comes from other code than its thousands of other syncs.
 */
export class CallOrder {
  #rare: DiskCall | undefined;
  /** The writes and syncs since that call. */
  readonly #since = new Set<string>();

  /** Returns the kind of the latest rare call, if this is the first such write or sync since then. */
  next(call: DiskCall, file: string): DiskCall | undefined {
    if (call !== "write" && call !== "fsync") {
      this.#rare = call;
      this.#since.clear();
      return undefined;
    }
    const { size } = this.#since;
    return this.#since.add(call + file).size > size ? this.#rare : undefined;
  }
}

/** Replaces numbers, hashes and random names with `*`, and also the separators of a fault list. */
export function filePatternOf(file: string): string {
  return file
    .replaceAll(/[a-z\d]+/gi, (word) => (isGenerated(word) ? "*" : word))
    .replaceAll(/[\d,:*]+([-_][\d*]+)*/g, "*");
}

function isGenerated(word: string): boolean {
  const isHex = /^[a-f\d]+$/i.test(word);
  if (isHex) return /\d/.test(word) || word.length >= 8;
  const hasRandomCase =
    /[a-z]/.test(word) && !/^[A-Z]*[a-z]{2,}([A-Z][a-z]{2,})*[A-Z]*\d*$/.test(word);
  return word.length >= 6 && (/\d[a-z]/i.test(word) || (word.length >= 8 && hasRandomCase));
}

/** `*` matches within a name, and `**` across folders. A pattern without a slash matches the name in any folder. */
export function matchesFile(pattern: string, file: string): boolean {
  const wildcards: Readonly<Record<string, string>> = { "**/": "(.*/)?", "**": ".*", "*": "[^/]*" };
  const source = pattern.replaceAll(/\*\*\/?|\W/g, (it) => wildcards[it] ?? `\\${it}`);
  return new RegExp(`${pattern.includes("/") ? "^" : "(^|/)"}${source}$`).test(file);
}

/** How long a node fault waits for the first call. Servers that sync in the background do so about once a second. */
export const CALL_TIMEOUT_MS = 2_000;
