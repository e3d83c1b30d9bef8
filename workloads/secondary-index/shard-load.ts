import { beforeFinalReads } from "../../harness/core/history/final-phase.ts";
import { groupBy } from "../../harness/core/history/history.ts";
import type { Op } from "../../harness/core/history/op.ts";
import { NS_PER_MS } from "../../harness/core/ids.ts";
import { canonicalJson } from "../../harness/core/values/json.ts";
import type { Checker } from "../../harness/core/verdicts/checker.ts";
import { SHARD_LOAD_CHECKER, type ShardLoad } from "../../harness/core/verdicts/shard-load.ts";
import { isFind, rowIn } from "./operations.ts";

/** Counts the successful reads and writes of each shard, before the final reads. It never reports a violation. */
export const shardLoad: Checker = {
  name: SHARD_LOAD_CHECKER,
  async check(history) {
    const served = beforeFinalReads(history).ops.filter(
      (op) => op.type === "ok" && !isFind(op.f) && rowIn(op).shard !== undefined,
    );
    const shards = busiestFirst(served, (op) => rowIn(op).shard ?? "").map(([shard, ops]) => {
      const [hottestKey = "", own = []] =
        busiestFirst(ops, ({ key = null }) => canonicalJson(key))[0] ?? [];
      return {
        shard,
        nodes: busiestFirst(ops, ({ node = "" }) => node).map(([node]) => node),
        fromMs: Math.round((ops[0]?.time ?? 0) / NS_PER_MS),
        toMs: Math.round((ops.at(-1)?.time ?? 0) / NS_PER_MS),
        requests: ops.length,
        hottestKey,
        hottestKeyRequests: own.length,
      };
    });
    return { valid: true, details: { requests: served.length, shards } satisfies ShardLoad };
  },
};

function busiestFirst(ops: readonly Op[], nameOf: (op: Op) => string): [string, Op[]][] {
  return [...groupBy(ops, nameOf)].sort(([, a], [, b]) => b.length - a.length);
}
