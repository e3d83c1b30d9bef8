import { expect, test } from "vitest";
import { random } from "../../core/random.ts";
import { choosePrograms } from "./choose-programs.ts";

test("consecutive seeds take the final programs in turn", () => {
  const finals = ["eventually_a", "finally_a", "finally_b"];
  const files = ["anytime_a", ...finals].map((it) => ({ path: `t/${it}`, isExecutable: true }));
  const runs = [6, 7, 8].map((seed) =>
    choosePrograms(files, "t", { rng: random(seed), seed }, () => {}),
  );
  expect(runs.map(({ chosen }) => chosen.map((it) => it.name))).toEqual(
    finals.map((it) => ["anytime_a", it]),
  );
  expect(runs[0].unchosen).toEqual(["finally_a", "finally_b"]);
});
