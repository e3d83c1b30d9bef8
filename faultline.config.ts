import { defineConfig } from "faultline";

const SERVERS = [
  "etcd",
  "redis",
  "nats",
  "postgresql",
  "patroni",
  "mariadb",
  "galera",
  "zookeeper",
  "rabbitmq",
  "memcached",
];
/** Debian's MariaDB, NATS and ZooKeeper have published bugs that lose data. To accept those would hide any other loss. */
const HUNTED = [
  ...["etcd", "postgresql", "rabbitmq", "galera", "redis"],
  { name: "patroni", settings: { replication: "synchronous" } },
];
/** The published bugs in the watches of Debian's etcd. See docs/findings.md. */
const knownFailures = [
  "missed-event: deletes at a compaction",
  "missed-event: writes below a compaction",
  "repeated-event",
  "event-before-start",
];
const ABD = { name: "quorum-kv", settings: { conflict: "abd" } };

export default defineConfig({
  suites: {
    // A few minutes in CI: covers every driver, with canaries (planted bugs that must be found).
    smoke: {
      budget: 280,
      jobs: 2,
      axes: {
        system: ["raft-kv", ABD],
        workload: ["register", "sessions"],
        faults: ["partition,kill"],
        driver: ["sim", "local", "docker"],
        nodeCount: [3],
      },
      exclude: [
        { system: "raft-kv", workload: "sessions" },
        { system: "quorum-kv", workload: "register" },
      ],
      run: { timeLimit: 12, faultInterval: 3 },
      canaries: [
        { system: "raft-kv", bug: "stale-read", driver: "sim", timeLimit: 40 },
        { system: "raft-kv", bug: "ack-before-commit", driver: "local", timeLimit: 12 },
        { system: "quorum-kv", bug: "first-reply-wins", driver: "sim" },
        { system: "two-phase-commit", bug: "vote-before-sync", driver: "sim" },
      ],
    },
    // The workloads and faults of Jepsen's etcd tests, in every combination.
    etcd: {
      budget: 1_800,
      jobs: 2,
      axes: {
        system: ["etcd"],
        workload: ["register", "set", "list-append", "rw-register", "watch", "lock"],
        faults: ["partition", "kill", "pause", "membership", "compaction", "defragmentation"],
        driver: ["local"],
        nodeCount: [3],
      },
      run: { timeLimit: 20, faultInterval: 6 },
    },
    nightly: {
      budget: 3_900,
      jobs: 2,
      axes: {
        system: ["raft-kv", ABD, "two-phase-commit"],
        workload: ["register", "sessions", "list-append"],
        faults: ["partition", "kill", "pause", "partition,kill,pause", "all"],
        driver: ["local", "docker"],
        nodeCount: [3, 5],
      },
      exclude: [
        { system: "raft-kv", workload: "sessions" },
        { system: "raft-kv", workload: "list-append" },
        { system: "quorum-kv", workload: "register" },
        { system: "quorum-kv", workload: "list-append" },
        { system: "two-phase-commit", workload: "register" },
        { system: "two-phase-commit", workload: "sessions" },
      ],
      configurationsOf: SERVERS,
      hunts: [
        { system: HUNTED, driver: "docker", budget: 300, options: { knownFailures } },
        { system: "etcd", driver: "sim", budget: 300, options: { knownFailures } },
        { system: "memcached", driver: "sim", budget: 60 },
        { system: "raft-kv", driver: "docker", budget: 150 },
        { system: "two-phase-commit", driver: "docker", budget: 150 },
        { system: ABD, driver: "docker", budget: 150 },
      ],
      weights: [{ match: { faults: "all" }, weight: 3 }],
      run: { timeLimit: 60, faultInterval: 6 },
      canaries: [
        { system: "raft-kv", bug: "stale-read", driver: "local" },
        { system: "raft-kv", bug: "ack-before-commit", driver: "docker", timeLimit: 40 },
        { system: "quorum-kv", bug: "first-reply-wins", driver: "local" },
        { system: "two-phase-commit", bug: "vote-before-sync", driver: "sim" },
      ],
    },
  },
});
