// What a run of binaries does at code sites. "Odds" of N mean one time in N.

import { z } from "zod";
import { siteSchema } from "../history/stalls.ts";

const count = z.int().min(1).max(1e6);
const duration = z.int().min(100).max(1e7);

const stallPolicySchema = z
  .object({
    at: z.enum(["sync", "line", "function"]),
    /** Whether dependencies are left out, unless the node has no other code. */
    isOwnCodeOnly: z.boolean(),
    /** Whether only the threads and goroutines stall that have never used a socket. */
    isBackgroundOnly: z.boolean(),
    /** Each node arms one of the sites that have run at this interval. The next thread to reach it stalls. */
    gapUs: duration,
    /** An armed site expires when this share of the others has been armed. Otherwise rare code would stall at every line. */
    armedPercent: z.int().min(1).max(100),
    /** Of an armed site that first lets up to `maxSkips` threads or rounds of a loop pass. */
    skipOdds: count,
    maxSkips: count,
    /** Of a stall when a site runs for the first time, which for some code is the only time. */
    firstRunOdds: count,
    shortestUs: duration,
    longestUs: duration,
    /** A node has some stalled thread for at most this share of the time. */
    budgetPercent: z.int().min(1).max(90),
    /** Shrinking leaves only these sites. In another build, it leaves their functions. */
    only: z.array(siteSchema.readonly()).readonly().exactOptional(),
    /** Shrinking leaves only so many stalls, from this time of the workload on. */
    window: z.object({ fromMs: z.number().nonnegative(), count }).readonly().exactOptional(),
  })
  .readonly();
export type StallPolicy = z.infer<typeof stallPolicySchema>;

export const codeSitesSchema = z
  .object({
    /** `--focus` */
    focus: z.string().exactOptional(),
    /** Default: no stalls at code sites. */
    stalls: stallPolicySchema.exactOptional(),
    /** The version of the agent that each JVM gets. Default: none. */
    agent: z.string().exactOptional(),
  })
  .readonly();
export type CodeSites = z.infer<typeof codeSitesSchema>;
