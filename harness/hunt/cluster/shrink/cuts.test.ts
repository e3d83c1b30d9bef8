import { expect, test } from "vitest";
import { firstFailingCut } from "./cuts.ts";

test.each([1, 2, 5])(
  "with %i jobs, finds the cut that a linear search finds, in a few rounds",
  async (jobs) => {
    for (let cause = 0; cause <= 20; cause++)
      for (const guess of [-1, 1, cause, 20]) {
        const tried = [];
        const cut = await firstFailingCut(
          20,
          guess,
          jobs,
          async (it) => tried.push(it) && it >= cause,
        );
        expect(cut).toEqual({ count: cause, isFirst: true });
        expect(tried.length).toBeLessThanOrEqual(
          guess === cause ? Math.max(2, jobs) : 6 + 2 * jobs,
        );
      }
  },
);

test("a cut is not known to be the first if the budget ends", async () => {
  const cut = await firstFailingCut(20, 15, 1, async (it) => (it >= 14 ? true : null));
  expect(cut).toEqual({ count: 14, isFirst: false });
});
