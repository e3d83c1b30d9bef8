import type { NodeId } from "../../../../harness/core/ids.ts";
import { canonicalJson, type Json } from "../../../../harness/core/values/json.ts";
import type { Settings } from "../../../../harness/system/system.ts";
import { TestCluster } from "../../../kit/testing/test-cluster.ts";
import type { TwoPhaseBug } from "../bugs.ts";
import { homeOf } from "../shared.ts";
import { twoPhaseCommit } from "../system.ts";

interface TwoPhaseClusterOptions {
  readonly seed?: number;
  readonly bugs?: readonly TwoPhaseBug[];
  readonly settings?: Settings;
}

/** Starts four nodes. The tests use `n4` only as a coordinator. */
export function startTwoPhaseCluster(options: TwoPhaseClusterOptions = {}) {
  const cluster = new TestCluster({ system: twoPhaseCommit, nodeCount: 4, ...options });
  cluster.runForMs(20);
  /** Sends a transaction. The returned object holds the reply once it arrives. */
  const begin = (node: NodeId, txn: Json) => cluster.begin(node, { type: "txn", txn });
  /** Sends a transaction and returns the reply, or null on a timeout. */
  const ask = (node: NodeId, txn: Json, limitMs?: number) =>
    cluster.ask(node, { type: "txn", txn }, limitMs);
  /** Key number `count` among the keys that this node owns. */
  const keyAt = (node: NodeId, count = 0): number => {
    let left = count;
    for (let key = 0; ; key++)
      if (homeOf(canonicalJson(key), cluster.nodes) === node && left-- === 0) return key;
  };
  const inDoubt = (node: NodeId): number => cluster.program(node)?.shard.inDoubt.length ?? 0;
  return { cluster, begin, ask, keyAt, inDoubt, breach: () => cluster.breach };
}
