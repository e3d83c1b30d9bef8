/**
 * `faultline/servers`: the third-party servers that Faultline includes. Pass one to `run`, change it with `with`, or use it
 * in your own system with `role`. A server loads its client library only when it runs.
 */
export { cassandra } from "../../systems-under-test/servers/cassandra/system.ts";
export { cockroachdb } from "../../systems-under-test/servers/cockroachdb/system.ts";
export { consul } from "../../systems-under-test/servers/consul/system.ts";
export { etcd } from "../../systems-under-test/servers/etcd/system.ts";
export { galera } from "../../systems-under-test/servers/galera/system.ts";
export { kafka } from "../../systems-under-test/servers/kafka/system.ts";
export { mariadb } from "../../systems-under-test/servers/mariadb/system.ts";
export { memcached } from "../../systems-under-test/servers/memcached/system.ts";
export { mongodb } from "../../systems-under-test/servers/mongodb/system.ts";
export { mysql } from "../../systems-under-test/servers/mysql/system.ts";
export { nats } from "../../systems-under-test/servers/nats/system.ts";
export { opensearch } from "../../systems-under-test/servers/opensearch/system.ts";
export { patroni } from "../../systems-under-test/servers/patroni/system.ts";
export { postgresql } from "../../systems-under-test/servers/postgresql/system.ts";
export { rabbitmq } from "../../systems-under-test/servers/rabbitmq/system.ts";
export { redis } from "../../systems-under-test/servers/redis/system.ts";
export { seaweedfs } from "../../systems-under-test/servers/seaweedfs/system.ts";
export { valkeyCluster } from "../../systems-under-test/servers/valkey-cluster/system.ts";
export { zookeeper } from "../../systems-under-test/servers/zookeeper/system.ts";
