import { runsToBelieve } from "../../core/values/statistics.ts";

/** The result of testing one commit. `skip` means that it could not be built or run. */
export type StepOutcome = "bad" | "good" | "skip";

export interface BisectResult {
  /** From the last good commit to the first bad one, inclusive. More than two if commits were skipped. */
  readonly suspects: readonly string[];
  readonly steps: readonly { readonly commit: string; readonly outcome: StepOutcome }[];
  /** Probability that the first bad commit is in `suspects`. Any good step may have missed the violation. */
  readonly confidence: number;
}

/**
 * Finds the first bad commit by binary search.
 * @param commits Oldest first. The first is assumed good and the last bad; neither is tested.
 * @param missed The probability, from 0 to 1, that a bad commit tests as good.
 */
export async function bisect(
  commits: readonly string[],
  missed: number,
  test: (commit: string) => Promise<StepOutcome>,
): Promise<BisectResult> {
  const steps: { commit: string; outcome: StepOutcome }[] = [];
  const skipped = new Set<number>();
  let good = 0;
  let bad = commits.length - 1;
  for (;;) {
    const at = nearMiddle(good, bad, skipped);
    if (at === null) break;
    const commit = commits[at] as string;
    const outcome = await test(commit);
    steps.push({ commit, outcome });
    if (outcome === "bad") bad = at;
    else if (outcome === "good") good = at;
    else skipped.add(at);
  }
  const goods = steps.filter(({ outcome }) => outcome === "good").length;
  return { suspects: commits.slice(good, bad + 1), steps, confidence: (1 - missed) ** goods };
}

/** Returns how many runs must pass for a commit to count as good, and the chance that a bad commit passes them. */
export function repeatsFor(hitRate: number): { readonly repeats: number; readonly missed: number } {
  const repeats = runsToBelieve(hitRate);
  return { repeats, missed: (1 - hitRate) ** repeats };
}

/** Returns the untested commit closest to the middle, or null if none is left. */
function nearMiddle(good: number, bad: number, skipped: ReadonlySet<number>): number | null {
  const middle = (good + bad) / 2;
  let best: number | null = null;
  for (let at = good + 1; at < bad; at++) {
    if (skipped.has(at)) continue;
    if (best === null || Math.abs(at - middle) < Math.abs(best - middle)) best = at;
  }
  return best;
}
