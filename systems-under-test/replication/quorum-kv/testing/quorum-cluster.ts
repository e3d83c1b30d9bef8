import type { NodeId } from "../../../../harness/core/ids.ts";
import type { Body } from "../../../../harness/node/message.ts";
import type { Settings } from "../../../../harness/system/system.ts";
import { TestCluster } from "../../../kit/testing/test-cluster.ts";
import type { QuorumBug } from "../bugs.ts";
import { quorumKv } from "../system.ts";

export interface QuorumClusterOptions {
  readonly nodeCount?: number;
  readonly bugs?: readonly QuorumBug[];
  readonly settings?: Settings;
}

export type QuorumCluster = ReturnType<typeof startQuorumCluster>;

/** A test cluster with a synchronous client. All repair mechanisms are off unless `settings` enables them. */
export function startQuorumCluster({
  nodeCount = 3,
  bugs = [],
  settings = {},
}: QuorumClusterOptions = {}) {
  const noRepair = { "anti-entropy-ms": "0", "hint-ms": "0", "read-repair": "false" };
  const cluster = new TestCluster({
    system: quorumKv,
    nodeCount,
    bugs,
    settings: { ...noRepair, ...settings },
  });
  cluster.runForMs(20);
  const ask = (node: NodeId, body: Body): Body | null => cluster.ask(node, body);
  const write = (node: NodeId, value: Body["value"], more = {}) =>
    ask(node, { type: "write", key: "x", value: value ?? null, ...more });
  const read = (node: NodeId) => ask(node, { type: "read", key: "x" });
  /** Replaces the current partition with these groups. */
  const connect = (...groups: readonly (readonly NodeId[])[]) => {
    cluster.heal();
    cluster.partition(...groups);
  };
  const crashAll = () => {
    for (const node of cluster.nodes) cluster.crash(node);
    for (const node of cluster.nodes) cluster.restart(node);
    cluster.runForMs(20);
  };
  return { cluster, ask, write, read, connect, crashAll, breach: () => cluster.breach };
}
