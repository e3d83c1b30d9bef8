import { expect, test } from "vitest";
import { isStrict, QUORUM_SETTINGS } from "./settings.ts";
import { quorumKv } from "./system.ts";

test("tutorial: the defaults are three replicas, quorums of two and last write wins", () => {
  const { read } = QUORUM_SETTINGS;
  expect(read({})).toMatchObject({ n: 3, r: 2, w: 2, conflict: "lww-hlc", value: "register" });
  expect(isStrict(read({}))).toBe(true);
  expect(isStrict(read({ r: "1", w: "1" }))).toBe(false);
  expect(isStrict(read({ sloppy: "true" }))).toBe(false);
});

test.each([
  [{ r: "4" }, "r=4 and w=2 must not exceed"],
  [{ conflict: "abd", r: "1" }, "has quorums that do not intersect"],
  [{ conflict: "abd", sloppy: "true" }, "has quorums that do not intersect"],
  [{ value: "g-set", conflict: "siblings" }, "has its own merge rule"],
  [{ sloppy: "true", "hint-ms": "0" }, "needs hinted handoff"],
])("%j is refused", (settings, message) => {
  expect(() => QUORUM_SETTINGS.read(settings)).toThrow(message);
});

test.each([
  [{ conflict: "abd" }, ["linearizable", "convergence"]],
  [{}, ["regular", "no-lost-writes", "convergence"]],
  [{ r: "1", w: "1" }, ["convergence"]],
  [{ sloppy: "true" }, ["convergence"]],
  [{ conflict: "lww-wall" }, ["convergence"]],
  [{ conflict: "siblings", r: "1", w: "1" }, ["no-lost-writes", "convergence"]],
  [{ value: "or-set" }, ["no-lost-writes", "convergence"]],
  [{ "anti-entropy-ms": "0" }, ["regular", "no-lost-writes"]],
])("%j claims %j", (settings, models) => {
  expect(quorumKv.claimOf(settings).models).toEqual(models);
  expect(quorumKv.claimOf(settings).tolerates).not.toContain("corruption");
});
