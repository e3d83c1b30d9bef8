import { watchChecker } from "../../harness/checkers/watch/checker.ts";
import { watchResultIn } from "../../harness/checkers/watch/watch-result.ts";
import { random, type Seed } from "../../harness/core/random.ts";
import { objectModelsIn } from "../../harness/core/verdicts/consistency.ts";
import {
  clients,
  emitEach,
  flipFlop,
  type Generator,
  reserve,
} from "../../harness/generator/index.ts";
import { settled } from "../final-reads/settled-reads.ts";
import { untilEmpty } from "../final-reads/until-empty.ts";
import type { Workload } from "../workload.ts";
import { openWatchClient } from "./client.ts";

export const watch: Workload = {
  name: "watch",
  aliases: [],
  summary: "writes and watches: each watcher receives every change exactly once, in order",
  requests: ["write", "watch"],
  keys: "own",
  generator({ concurrency, keyCount, seed }) {
    const writes = eachOf(seed, "write", keyCount, (n) => n);
    const watches = eachOf(seed, "watch", keyCount, () => null);
    // Watchers never write: a write that times out replaces the client, which would lose its watch position.
    const watcherCount = Math.floor(concurrency / 2);
    return clients(
      watcherCount === 0 ? flipFlop(writes, watches) : reserve([[watcherCount, watches]], writes),
    );
  },
  finalGenerator: ({ keyCount }) =>
    settled(keyCount, (key) =>
      untilEmpty(
        { f: "watch", key, value: null },
        (value) => watchResultIn(value).changes.length > 0,
      ),
    ),
  // Negative values are unused so far. Each attempt needs a new one, because an earlier attempt may have taken effect.
  requiredOperations: (client, { concurrency, keyCount }, attempt) =>
    Array.from({ length: keyCount }, (_, key) => key).flatMap((key) => [
      { f: "write", key, value: -1 - client - concurrency * attempt },
      { f: "watch", key, value: null },
    ]),
  lookInstead: ({ key = null }) => ({ f: "watch", key, value: null }),
  openClient: (session, home, { callTimeoutMs, nodes }) =>
    openWatchClient({ session, home, nodes, callTimeoutMs }),
  checkers: (claimed) => [watchChecker({ claimed: objectModelsIn(claimed) })],
};

/** An infinite stream of `f` operations on random keys. */
function eachOf(
  seed: Seed,
  f: string,
  keyCount: number,
  valueAt: (n: number) => number | null,
): Generator {
  return emitEach((n) => ({ f, key: random(seed, f, n).below(keyCount), value: valueAt(n) }));
}
