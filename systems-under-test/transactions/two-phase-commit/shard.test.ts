import { expect, test } from "vitest";
import { newBranch } from "./branch.ts";
import { Shard } from "./shard.ts";
import type { Shared } from "./shared.ts";

/** A shard on its coordinator's node. A refused transaction ends synchronously, so others run before `send` returns. */
function shardOfCoordinator() {
  const shared = {
    bugs: new Set(),
    settings: { deadlock: "wound-wait" },
    log: { append() {}, checkpoint() {} },
    mark() {},
    send: (_: string, { id, type }: { readonly id: string; readonly type: string }) => {
      if (type === "refused") shard.end(id, false);
    },
  };
  const shard: Shard = new Shard(shared as unknown as Shared);
  const add = (id: string, priority: number, kind: "r" | "append") => {
    const operations = [[kind, "x", kind === "r" ? null : priority]] as const;
    const branch = newBranch({
      id,
      operations,
      coordinator: "n1",
      sinceMs: 0,
      priority: [priority, id],
    });
    shard.add(branch);
    return branch;
  };
  return { add, shard };
}

test("a transaction that wounds a reader does not share the lock with a writer that waited for that reader", () => {
  const { add, shard } = shardOfCoordinator();
  const oldReader = add("oldest", 1, "r");
  oldReader.isPrepared = true;
  add("youngest", 9, "r");
  const waiting = add("waiting", 2, "append");
  expect(waiting.results).toBeNull();
  oldReader.isPrepared = false;
  shard.end("oldest", false, false);
  const last = add("last", 5, "append");
  expect([waiting.results, last.results]).toEqual([[2], null]);
});
