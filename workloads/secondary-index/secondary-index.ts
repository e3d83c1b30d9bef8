import { linearizable } from "../../harness/checkers/linearizability/linearizable.ts";
import { History } from "../../harness/core/history/history.ts";
import { NEMESIS } from "../../harness/core/ids.ts";
import { random, type Seed } from "../../harness/core/random.ts";
import type { Checker } from "../../harness/core/verdicts/checker.ts";
import {
  clients,
  concat,
  delay,
  emit,
  emitEach,
  inTurn,
  type OpTemplate,
  onThreads,
  sleep,
  untilOk,
} from "../../harness/generator/index.ts";
import type { Workload } from "../workload.ts";
import { indexChecker } from "./checker.ts";
import { openIndexClient } from "./client.ts";
import { FINAL_FIND, isFind, type RowValue, rowIn, TAGS } from "./operations.ts";
import { shardLoad } from "./shard-load.ts";

/** Sharding needs more keys than `--key-count` usually gives. */
const KEYS_PER_COUNT = 8;
/** The time that an index gets to catch up, after every key was readable again. */
const CATCH_UP_MS = 3_000;
const FINAL_INTERVAL_MS = 5;

export const secondaryIndex: Workload = {
  name: "secondary-index",
  aliases: [],
  summary:
    "reads and writes of hot and cold keys, and finds by tag: measures index lag and the load per shard",
  requests: ["read", "write", "find"],
  generator: ({ keyCount, seed }) =>
    clients(emitEach((n) => operationAt(seed, n, KEYS_PER_COUNT * keyCount))),
  finalGenerator({ keyCount }) {
    const reads = inTurn(KEYS_PER_COUNT * keyCount, (key) => untilOk(emit({ f: "read", key })));
    const finds = TAGS.map((key) => untilOk(emit({ f: FINAL_FIND, key })));
    const steps = concat(reads, sleep(CATCH_UP_MS), ...finds);
    return onThreads((thread) => thread === 0, delay(FINAL_INTERVAL_MS, steps));
  },
  requiredOperations: () => [
    { f: "read", key: 0 },
    { f: "find", key: TAGS[0] },
  ],
  lookInstead: (op) => (op.f === "write" ? { f: "read", key: op.key ?? null } : op),
  wantsAllNodes: ["find"],
  openClient: (session, home, { callTimeoutMs, nodes }) =>
    openIndexClient({ session, home, nodes, callTimeoutMs }),
  checkers: (claimed) => [
    linearizableKeys(),
    indexChecker({ mayLag: claimed !== null && !claimed.includes("linearizable") }),
  ],
  remarks: () => [shardLoad],
};

/** Half of the operations are writes. Keys are roughly Zipf-distributed, and key 0 is the hottest. */
function operationAt(seed: Seed, n: number, keyCount: number): OpTemplate {
  const rng = random(seed, "secondary-index", n);
  const key = Math.floor((keyCount + 1) ** (rng.below(10_000) / 10_000)) - 1;
  const tag = rng.pick(TAGS);
  const kind = rng.below(10);
  if (kind < 5) return { f: "write", key, value: { tag, n } };
  return kind < 9 ? { f: "read", key, value: null } : { f: "find", key: tag, value: null };
}

/** Checks the reads and writes as registers that hold the number of a write. */
function linearizableKeys(): Checker {
  const registers = linearizable({ model: "register", initial: null });
  return {
    ...registers,
    check({ facts, ops }, budget) {
      const writes = ops.filter(({ f, type }) => f === "write" && type === "invoke").map(rowIn);
      const tags = new Map(writes.map(({ n, tag }) => [n, tag]));
      // A row with the tag of another write is a value that was never written.
      const numberOf = ({ n, tag }: RowValue) =>
        tags.has(n) && tags.get(n) !== tag ? `${n} (${tag})` : (n ?? null);
      const byKey = ops
        .filter(({ f }) => !isFind(f))
        .map((op) => (op.process === NEMESIS ? op : { ...op, value: numberOf(rowIn(op)) }));
      return registers.check(new History(byKey, facts), budget);
    },
  };
}
