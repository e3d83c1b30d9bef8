import { groupChecker } from "../../harness/checkers/consumer-group/checker.ts";
import { random } from "../../harness/core/random.ts";
import {
  clients,
  emit,
  emitKnowing,
  type Generator,
  type OpTemplate,
  onThreads,
  type ThreadId,
  untilOk,
} from "../../harness/generator/index.ts";
import { settled } from "../final-reads/settled-reads.ts";
import type { Workload, WorkloadOptions } from "../workload.ts";
import { openGroupClient } from "./client.ts";

/** The first clients form the group. With more members than partitions, most would be idle. */
const CONSUMERS = 3;
const MAX_TRANSACTION_LENGTH = 3;

export const consumerGroup: Workload = {
  name: "consumer-group",
  aliases: [],
  summary:
    "producers that retry and a consumer group that rebalances: no message is lost, duplicated, skipped or reordered",
  requests: ["produce", "fetch", "heartbeat"],
  keys: "own",
  generator: (options) => operations(options, false),
  finalGenerator: ({ keyCount }) =>
    onThreads(
      (thread) => thread === 0,
      settled(keyCount, (key) => untilOk(emit({ f: "scan", key: String(key), value: null }))),
    ),
  requiredOperations: (client, { concurrency }, attempt) => [
    { f: "send", key: "0", value: -1 - client - concurrency * attempt },
    { f: "poll", value: null },
  ],
  openClient: (session, home, { callTimeoutMs, clientMethods, keyCount, nodes }) => {
    const keys = Array.from({ length: keyCount }, (_, key) => String(key));
    const hasOwnClient = clientMethods !== undefined;
    return openGroupClient({ session, home, nodes, callTimeoutMs, hasOwnClient }, keys);
  },
  checkers: (claimed) => [groupChecker(claimed)],
};

export const logTransactions: Workload = {
  ...consumerGroup,
  name: "log-transactions",
  summary: "consumer-group with transactions across partitions: consumers see no aborted message",
  requests: [...consumerGroup.requests, "end_transaction"],
  generator: (options) => operations(options, true),
};

function operations(
  { clientMethods, keyCount, seed }: WorkloadOptions,
  hasTransactions: boolean,
): Generator {
  // A real server gets few runs, so most of its operations should be what this workload adds.
  const plainSendsInFour = clientMethods === undefined ? 3 : 1;
  const operation = (n: number, thread: ThreadId): OpTemplate => {
    const rng = random(seed, "consumer-group", n);
    const key = (): string => String(rng.below(keyCount));
    const first = n * MAX_TRANSACTION_LENGTH;
    if (Number(thread) < CONSUMERS && rng.chance(3, 4))
      return { f: "poll", value: rng.chance(1, 32) ? "restart" : null };
    if (!hasTransactions || rng.chance(plainSendsInFour, 4))
      return { f: "send", key: key(), value: first };
    const length = rng.between(1, MAX_TRANSACTION_LENGTH);
    const sends = Array.from({ length }, (_, at) => [key(), first + at]);
    return { f: "transaction", value: { sends, commit: rng.chance(3, 4) } };
  };
  return clients(emitKnowing(null, operation, () => null));
}
