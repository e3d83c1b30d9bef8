import { packageRoot } from "../harness/node/compiled-entry.ts";
import type { DefinedSystem } from "../harness/system/define-system.ts";
import { type Registry, registryOf } from "../harness/system/registry.ts";
import type { BuiltIn, System } from "../harness/system/system.ts";
import { paxosKv } from "./consensus/paxos-kv/system.ts";
import { pbftKv } from "./consensus/pbft-kv/system.ts";
import { raftKv } from "./consensus/raft-kv/system.ts";
import { coordination } from "./coordination/coordination/system.ts";
import { election } from "./coordination/election/system.ts";
import { lockService } from "./coordination/lock-service/system.ts";
import { eventLog } from "./messaging/event-log/system.ts";
import { workQueue } from "./messaging/work-queue/system.ts";
import { multiLeader } from "./replication/multi-leader/system.ts";
import { primaryBackup } from "./replication/primary-backup/system.ts";
import { quorumKv } from "./replication/quorum-kv/system.ts";
import { shardedKv } from "./replication/sharded-kv/system.ts";
import { textEditor } from "./replication/text-editor/system.ts";
import { cassandra } from "./servers/cassandra/system.ts";
import { cockroachdb } from "./servers/cockroachdb/system.ts";
import { consul } from "./servers/consul/system.ts";
import { etcd } from "./servers/etcd/system.ts";
import { galera } from "./servers/galera/system.ts";
import { kafka } from "./servers/kafka/system.ts";
import { mariadb } from "./servers/mariadb/system.ts";
import { memcached } from "./servers/memcached/system.ts";
import { mongodb } from "./servers/mongodb/system.ts";
import { mysql } from "./servers/mysql/system.ts";
import { nats } from "./servers/nats/system.ts";
import { opensearch } from "./servers/opensearch/system.ts";
import { patroni } from "./servers/patroni/system.ts";
import { postgresql } from "./servers/postgresql/system.ts";
import { rabbitmq } from "./servers/rabbitmq/system.ts";
import { redis } from "./servers/redis/system.ts";
import { seaweedfs } from "./servers/seaweedfs/system.ts";
import { valkeyCluster } from "./servers/valkey-cluster/system.ts";
import { zookeeper } from "./servers/zookeeper/system.ts";
import { cachedStore } from "./services/cached-store/system.ts";
import { eventStore } from "./services/event-store/system.ts";
import { orderSaga } from "./services/order-saga/system.ts";
import { serviceChain } from "./services/service-chain/system.ts";
import { referenceStore } from "./transactions/reference-store/system.ts";
import { spannerKv } from "./transactions/spanner-kv/system.ts";
import { twoPhaseCommit } from "./transactions/two-phase-commit/system.ts";

/** The built-in systems, which run on every driver, by topic. docs/catalog.md describes each. */
const OWN = {
  consensus: [raftKv, paxosKv, pbftKv],
  replication: [primaryBackup, multiLeader, quorumKv, shardedKv, textEditor],
  transactions: [referenceStore, twoPhaseCommit, spannerKv],
  coordination: [coordination, election, lockService],
  messaging: [eventLog, workQueue],
} as const satisfies Readonly<Record<string, readonly BuiltIn[]>>;

/** The built-in Node.js services. Their programs run from their folder, as a user's run from that of the configuration. */
export const SERVICES: readonly DefinedSystem[] = [
  eventStore,
  orderSaga,
  cachedStore,
  serviceChain,
].map((system) => ({
  ...system,
  nodes: { ...system.nodes, folder: `${packageRoot()}/systems-under-test/services/${system.name}` },
}));

/** All systems that can be run by name, by group. */
export const CATALOGUE: Readonly<Record<string, readonly System[]>> = {
  ...OWN,
  services: SERVICES,
  "servers that people run": [
    etcd,
    redis,
    nats,
    postgresql,
    patroni,
    mysql,
    mariadb,
    galera,
    zookeeper,
    rabbitmq,
    memcached,
    mongodb,
    consul,
    valkeyCluster,
    seaweedfs,
    cockroachdb,
    cassandra,
    kafka,
    opensearch,
  ],
};

export const BUILT_IN: readonly BuiltIn[] = Object.values(OWN).flat();

/** The systems that the simulator can run. */
export const SIMULATED: readonly System[] = [...BUILT_IN, ...SERVICES];

export const SYSTEMS: Registry = registryOf(Object.values(CATALOGUE).flat());
