import { logChecker } from "../../harness/checkers/kafka/checker.ts";
import { SETTLE_MS } from "../../harness/checkers/kafka/log-history.ts";
import { random } from "../../harness/core/random.ts";
import {
  clients,
  concat,
  delay,
  eachThread,
  emit,
  emitEach,
  inTurn,
  type OpTemplate,
  sleep,
  untilOk,
} from "../../harness/generator/index.ts";
import { PATIENT_FINAL_MS } from "../final-reads/last-reads.ts";
import type { Workload, WorkloadOptions } from "../workload.ts";
import { openLogClient } from "./client.ts";

const POLL: OpTemplate = { f: "poll", value: null };
/** The interval and number of final polls. If they do not return every message, the result is unknown. */
const POLL_INTERVAL_MS = 100;
const LAST_POLLS = 80;

export const kafka: Workload = {
  name: "kafka",
  aliases: [],
  summary: "Maelstrom's Kafka-style logs: each message has one offset, and polls skip no message",
  requests: ["send", "poll", "commit_offsets", "list_committed_offsets"],
  keys: "own",
  generator: (options) => clients(emitEach((n) => operation(options, n))),
  finalGenerator: () =>
    clients(
      eachThread(
        concat(
          sleep(SETTLE_MS + POLL_INTERVAL_MS),
          untilOk(emit({ f: "assign", value: "start" })),
          delay(
            POLL_INTERVAL_MS,
            inTurn(LAST_POLLS, () => emit(POLL)),
          ),
        ),
      ),
    ),
  hasEqualReaders: true,
  finalTimeoutMs: PATIENT_FINAL_MS,
  // Each attempt needs a new message, because an earlier attempt may have taken effect.
  requiredOperations: (client, { concurrency }, attempt) => [
    { f: "send", key: "0", value: -1 - client - concurrency * attempt },
    POLL,
  ],
  openClient: (session, home, { callTimeoutMs, keyCount }) =>
    openLogClient({ session, home, callTimeoutMs, keys: keysOf(keyCount) }),
  checkers: () => [logChecker()],
};

function keysOf(count: number): readonly string[] {
  return Array.from({ length: count }, (_, key) => String(key));
}

function operation({ seed, keyCount }: WorkloadOptions, n: number): OpTemplate {
  const rng = random(seed, "kafka", n);
  if (rng.chance(1, 64)) return { f: "assign", value: "committed" };
  return rng.chance(1, 2) ? POLL : { f: "send", key: String(rng.below(keyCount)), value: n };
}
