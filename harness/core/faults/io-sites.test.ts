import fc from "fast-check";
import { expect, test } from "vitest";
import { CallOrder, filePatternOf, matchesFile } from "./io-sites.ts";

test.each([
  ["wal/0000000000000000-00000000000001af.wal", "wal/*.wal"],
  ["db/3f2b8c1e-9a4d-4c6b-8e21-0a1b2c3d4e5f/segment12.log", "db/*/segment*.log"],
  ["state.tmp.Xk3Pq9", "state.tmp.*"],
  ["MANIFEST", "MANIFEST"],
])("%s belongs to the site %s", (file, pattern) => {
  expect(filePatternOf(file)).toBe(pattern);
});

test("a file matches its own pattern, which fits in a fault list", () => {
  fc.assert(
    fc.property(fc.string(), (file) => {
      const pattern = filePatternOf(file);
      return matchesFile(pattern, file) && !/[,:]/.test(pattern);
    }),
  );
});

test.each([
  ["*.log", "a/b/1.log", true],
  ["*.log", "1.log.tmp", false],
  ["log", "catalog", false],
  ["a/*.log", "a/b/1.log", false],
  ["a/**/*.log", "a/1.log", true],
  ["a/**", "a/b/1.log", true],
  [".", "a", false],
])("%s matches %s: %s", (pattern, file, expected) => {
  expect(matchesFile(pattern, file)).toBe(expected);
});

test("only the first write and sync of each file follow a rare call", () => {
  const order = new CallOrder();
  const calls = ["fsync db", "truncate db", "write db", "fsync db", "fsync db", "fsync log"];
  const follows = calls.map((it) => order.next(...it.split(" ")) ?? "-");
  expect(follows.join(" ")).toBe("- - truncate truncate - truncate");
});

test("a name of random letters is no site of its own", () => {
  const names = ["S-R3F-xKqTbWzP/tav.idx", "acceptedEpoch", "MANIFEST", "RaftLog/WALFile"];
  expect(names.map(filePatternOf)).toEqual(["S-R*F-*/tav.idx", ...names.slice(1)]);
});
