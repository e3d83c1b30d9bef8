// A simulated plan without its later episodes repeats the start of its run. So the first cut that fails ends with the
// episode that did the damage.

/** Null if the run did not fit in the budget. */
type Fails = (episodeCount: number) => Promise<boolean | null>;

export interface FirstCut {
  readonly count: number;
  /** Whether the cut before it has passed. */
  readonly isFirst: boolean;
}

/**
 * Tries `jobs` cuts at a time.
 * @param most the number of episodes that had begun when the failure showed. That cut is assumed to fail.
 * @param guess the likeliest result.
 */
export async function firstFailingCut(
  most: number,
  guess: number,
  jobs: number,
  fails: Fails,
): Promise<FirstCut> {
  let [passing, failing] = [-1, most];
  while (failing - passing > 1) {
    const likely = [guess - 1, guess].filter((it) => passing < it && it < failing).slice(0, jobs);
    const length = jobs - likely.length;
    const even = Array.from(
      { length },
      (_, at) => passing + Math.ceil(((at + 1) * (failing - passing - 1)) / (length + 1)),
    );
    const counts = [...new Set([...likely, ...even])];
    const results = await Promise.all(counts.map(fails));
    // A later episode can repair the damage, so a longer cut may pass again.
    failing = Math.min(failing, ...counts.filter((_, at) => results[at]));
    passing = Math.max(
      passing,
      ...counts.filter((it, at) => results[at] === false && it < failing),
    );
    if (results.includes(null)) break;
  }
  return { count: failing, isFirst: failing - passing === 1 };
}
