/** Whether Maelstrom's docs or source say that a program is correct. Null: unspecified, or the bug is intermittent. */
type Expected = boolean | null;

/** One of Maelstrom's demo programs. */
export interface Demo {
  /** The path under `demo/`. For a compiled program, the path that its own build produces. */
  readonly path: string;
  readonly workload: string;
  readonly withoutPartitions: Expected;
  readonly withPartitions: Expected;
  /** Flags in addition to the common ones. */
  readonly flags: readonly string[];
  /** The bug in the program's source, if any. */
  readonly mistake: string;
}

const ONE_NODE = ["--node-count", "1"];
const TWO_NODES = ["--node-count", "2"];
const HIGH_RATE = ["--rate", "200", "--test-count", "3"];
const NO_RETRY = "sends each message only once, so a message can be lost";
const RACE = "two threads update the value concurrently, and one add is lost";

const RUBY = [
  demo("ruby/echo.rb", "echo"),
  demo("ruby/echo_full.rb", "echo"),
  // Chapter 3 of Maelstrom's guide shows that such a program loses broadcast messages.
  demo("ruby/broadcast.rb", "broadcast", { withPartitions: false, mistake: NO_RETRY }),
  demo("ruby/g_set.rb", "g-set"),
  demo("ruby/pn_counter.rb", "g-counter"),
  demo("ruby/pn_counter.rb", "pn-counter"),
  demo("ruby/lin_kv_proxy.rb", "lin-kv"),
  demo("ruby/raft.rb", "lin-kv"),
  demo("ruby/datomic_list_append.rb", "txn-list-append", { flags: TWO_NODES }),
];
const JAVASCRIPT = [
  demo("js/echo.js", "echo"),
  demo("js/echo_minimal.js", "echo"),
  demo("js/gossip.js", "broadcast"),
  demo("js/crdt_gset.js", "g-set"),
  demo("js/crdt_pn_counter.js", "pn-counter"),
  demo("js/single_key_txn.js", "txn-list-append"),
  demo("js/multi_key_txn.js", "txn-list-append"),
];
const PYTHON = [
  demo("python/echo.py", "echo"),
  demo("python/broadcast.py", "broadcast"),
  demo("python/raft.py", "lin-kv", {
    withPartitions: null,
    flags: ["--test-count", "5"],
    mistake: "a response from one node is counted for other nodes, so a minority can commit",
  }),
];
const CLOJURE = [
  demo("clojure/echo.clj", "echo"),
  demo("clojure/flake_ids.clj", "unique-ids", { flags: ["--availability", "total"] }),
  demo("clojure/gossip.clj", "broadcast"),
  demo("clojure/gset.clj", "g-set"),
  demo("clojure/gcounter.clj", "g-counter"),
  demo("clojure/kafka_single_node.clj", "kafka", { flags: ONE_NODE }),
  demo("clojure/kafka.clj", "kafka"),
  demo("clojure/single_key_txn.clj", "txn-list-append"),
  demo("clojure/multi_key_txn.clj", "txn-list-append"),
  demo("clojure/txn_rw_register_hat.clj", "txn-rw-register", {
    flags: [...TWO_NODES, "--consistency-models", "read-committed", "--availability", "total"],
  }),
  demo("clojure/txn_rw_register_no_isolation.clj", "txn-rw-register", {
    withoutPartitions: false,
    withPartitions: false,
    flags: [...ONE_NODE, ...HIGH_RATE, "--concurrency", "10"],
    mistake: "transactions see each other's partial writes, by design",
  }),
];
const COMPILED = [
  demo("c++/echo", "echo"),
  demo("go/maelstrom-echo", "echo"),
  demo("java/server", "echo"),
  demo("java/broadcast", "broadcast"),
  demo("java/g-set", "g-set", {
    withoutPartitions: null,
    withPartitions: null,
    flags: HIGH_RATE,
    mistake: RACE,
  }),
  demo("java/g-counter", "g-counter", {
    withoutPartitions: null,
    withPartitions: null,
    flags: HIGH_RATE,
    mistake: RACE,
  }),
  demo("java/txn-list-append", "txn-list-append", { flags: TWO_NODES }),
  demo("rust/target/debug/echo", "echo"),
  demo("rust/target/debug/broadcast", "broadcast", { withPartitions: false, mistake: NO_RETRY }),
  demo("rust/target/debug/g_set", "g-set"),
  demo("rust/target/debug/lin_kv", "lin-kv"),
];

export const DEMOS: readonly Demo[] = [...RUBY, ...JAVASCRIPT, ...PYTHON, ...CLOJURE, ...COMPILED];

function demo(path: string, workload: string, more: Partial<Demo> = {}): Demo {
  const usual = { withoutPartitions: true, withPartitions: true, flags: [], mistake: "" };
  return { path, workload, ...usual, ...more };
}
