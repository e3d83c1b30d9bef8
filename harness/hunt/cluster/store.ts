import { createHash } from "node:crypto";
import { existsSync, readFileSync, renameSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { chainAsEpisode } from "../../compat/chains.ts";
import { countsByIds, withId } from "../../compat/episode-names.ts";
import { episodeSchema } from "../../core/faults/episodes.ts";
import { ioSiteSchema } from "../../core/faults/io-sites.ts";
import { writeWhole } from "../../core/files/files.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { asJson } from "../../core/text/as-json.ts";
import { tryParseJson } from "../../core/values/json.ts";

const keptFacts = z.object({
  needsBurst: z.boolean(),
  nodeCount: z.int(),
  /** The behaviors that it was the first to reach. */
  reached: z.array(z.string()).readonly(),
  variations: z.int(),
});
/** An episode that reached something new. */
const keptSchema = z.union([
  keptFacts.extend({ episode: episodeSchema.transform(withId) }),
  keptFacts
    .extend({ steps: chainAsEpisode })
    .transform(({ steps, ...it }) => ({ ...it, episode: steps })),
]);
export type KeptEpisode = z.infer<typeof keptSchema>;

const knowledgeSchema = z.object({
  schema: z.literal(1),
  serverVersion: z.string().nullable(),
  runs: z.int().nonnegative(),
  nextSeed: z.int().nonnegative(),
  /** How often each choice has been made. */
  choices: z.record(z.string(), z.number()).transform(countsByIds),
  /** The number of runs that reached each behavior. */
  behaviors: z.record(z.string(), z.number()),
  /** By the number of nodes, because a single node often uses other files. */
  sites: z.record(z.string(), z.array(ioSiteSchema)),
  kept: z.array(keptSchema),
});
/** What the hunts of one system have learned. A search updates it in place. */
export type Knowledge = z.infer<typeof knowledgeSchema>;

export function noKnowledge(serverVersion: string | null = null): Knowledge {
  return {
    schema: 1,
    serverVersion,
    runs: 0,
    nextSeed: 1,
    choices: {},
    behaviors: {},
    sites: {},
    kept: [],
  };
}

/** Each driver and each choice of settings has its own store, so that such hunts can share an output folder. */
export function openStore(
  folder: string,
  {
    bugs,
    driver,
    serverVersion,
    settings,
  }: Pick<Plan, "bugs" | "driver" | "serverVersion" | "settings">,
  printStatus: (message: string) => void,
): { readonly knowledge: Knowledge; save(): void } {
  const subject = JSON.stringify([driver, bugs, Object.entries(settings).sort()]);
  const file = join(
    folder,
    `store-${createHash("sha256").update(subject).digest("hex").slice(0, 8)}.json`,
  );
  const stored = existsSync(file) ? read(file, serverVersion ?? null) : noKnowledge(serverVersion);
  if (typeof stored === "string") {
    renameSync(file, `${file}.old`);
    printStatus(
      `${file} is ${stored}. It was moved to ${file}.old, and the hunt starts without it.`,
    );
  }
  const knowledge = typeof stored === "string" ? noKnowledge(serverVersion) : stored;
  return { knowledge, save: () => writeWhole(file, asJson(knowledge)) };
}

/** @returns why the file cannot be used, if so. */
function read(file: string, serverVersion: string | null): Knowledge | string {
  const json = tryParseJson(readFileSync(file, "utf8"));
  const { data, error } = knowledgeSchema.safeParse(json);
  const field = error?.issues[0]?.path.join(".");
  if (!data) return `damaged: ${field ? `${field} is invalid` : "it is not a JSON object"}`;
  if (data.serverVersion === serverVersion) return data;
  return `outdated: it is for version ${data.serverVersion ?? "unknown"}, not ${serverVersion ?? "unknown"}`;
}
