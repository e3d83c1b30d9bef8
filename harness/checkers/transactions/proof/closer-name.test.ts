import { expect, it } from "vitest";
import { closerName } from "./closer-name.ts";

/** A cycle with one transaction per edge. Edges are written like `rw x` or `realtime`. */
function circle(...edges) {
  return edges.map((edge, at) => {
    const [kind, key = null] = edge.split(" ");
    return { from: `T${at}`, to: `T${(at + 1) % edges.length}`, kind, key, value: 1, reason: "" };
  });
}

it.each([
  ["lost update", circle("rw x", "ww x")],
  ["stale read", circle("rw x", "realtime")],
  ["stale read of one client", circle("process", "rw x")],
  [undefined, circle("rw x", "rw y")],
  [undefined, circle("rw x", "ww y")],
  [undefined, circle("rw x", "wr y", "realtime")],
  [undefined, []],
])("calls it %s", (called, edges) => {
  expect(closerName(edges)?.called).toBe(called);
});
