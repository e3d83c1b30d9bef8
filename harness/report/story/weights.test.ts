import { expect, test } from "vitest";
import { changesReadBy } from "./weights.ts";

test("a read of a file leads to its last rename, and to the write before that", () => {
  const all = [
    ["n1", "write", "/a old"],
    ["n1", "write", "/a.tmp new"],
    ["n1", "rename", "/a from /a.tmp"],
    ["n1", "write", "/a.tmp unused"],
    ["n2", "write", "/a elsewhere"],
    ["n1", "read", "/a"],
    ["n1", "write", "/a later"],
  ].map(([lane, type, detail], id) => ({
    event: { kind: "local", of: "file", id, lane, type, detail },
  }));
  expect(changesReadBy(all[5].event, all).map((it) => it.id)).toEqual([1, 2]);
});
