import { expect, test } from "vitest";
import { always, buggify, sometimes } from "../../api/assert.ts";
import "../../simulator/engine/assertions.ts";
import { goalsIn } from "./sometimes.ts";

test("finds the literal messages of sometimes calls", () => {
  const source = `
    import { sometimes } from "faultline/assert";
    sometimes(f(a, "no", [1, 2]) && s === ")", 'one');
    assert.sometimes(
      true, // a comment, with a comma
      "two",
    );
    // sometimes(true, "in a comment");
    log("sometimes(true, 'in a string')");
    sometimes(true, "computed " + name);
    sometimes(true, name);
    sometimes(true), f(1, "another call");`;
  expect(goalsIn(source)).toEqual(["one", "two"]);
});

test("the assertions do nothing outside a simulated process", () => {
  expect([always(false, "a"), sometimes(false, "b")]).toEqual([undefined, undefined]);
  expect(Array.from({ length: 50 }, (_, site) => buggify(`${site}`))).not.toContain(true);
});
