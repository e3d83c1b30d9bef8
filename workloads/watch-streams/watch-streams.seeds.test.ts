import { expect, test } from "vitest";
import { BUDGET } from "../../harness/checkers/testing/histories.ts";
import { CallTimeout } from "../../harness/client/client.ts";
import { addressOf, reachedAt } from "../../harness/cluster/server/endpoint.ts";
import { ServerAdapter } from "../../harness/cluster/server/server-adapter.ts";
import { History } from "../../harness/core/history/history.ts";
import { random } from "../../harness/core/random.ts";
import { ThreadTable } from "../../harness/generator/index.ts";
import { QUIET_KEY } from "./client.ts";
import { watchStreams } from "./watch-streams.ts";

const OPTIONS = { seed: 1, nodes: ["n1"], concurrency: 2, keyCount: 3, callTimeoutMs: 1_000 };
const ENDPOINT = {
  ...reachedAt(addressOf("n1", "127.0.0.1", { client: 1 }), "127.0.0.1", 1),
  nodes: [],
  settings: {},
};
const INSTANT_CLOCK = {
  now: () => 0,
  schedule(_, run) {
    queueMicrotask(run);
    return () => {};
  },
};

/** A store with revisions and the given bugs. Its streams deliver whenever they are polled and not paused. */
function storeWith(bugs) {
  const has = (bug) => bugs.includes(bug);
  const values = new Map();
  let log = [];
  let revision = 1;
  let compacted = 0;
  function responsesTo(watch) {
    if (watch.next < compacted && !has("hides compactions")) {
      watch.next = Number.POSITIVE_INFINITY;
      return [{ compacted }];
    }
    const events = log.filter(
      ([at, key]) =>
        at >= watch.next && (key.startsWith(watch.prefix) || has("ignores the prefix")),
    );
    watch.next = Math.max(watch.next, revision + (has("repeats") ? 0 : 1));
    if (events.length === 0) return [{ progress: revision }];
    if (has("splits")) return events.map((event) => ({ events: [event] }));
    if (has("reports progress first")) return [{ progress: revision }, { events }];
    return [{ events: has("reverses") ? events.toReversed() : events }];
  }
  return {
    async writeBatch(batch) {
      const missing = batch
        .filter(([key, value]) => !value && !values.get(key))
        .map(([key]) => key);
      if (missing.length < batch.length) revision++;
      for (const [key, value] of batch.filter(([name]) => !missing.includes(name))) {
        values.set(key, value);
        log.push([revision, key, has("corrupts") ? "?" : value]);
      }
      return { revision, missing };
    },
    async compact(to) {
      compacted = Math.max(compacted, to);
      log = log.filter(
        ([at, , value]) => at > to || (at === to && (value || !has("compacts a delete"))),
      );
    },
    openWatchStream(listener) {
      const watches = new Map();
      let polls = 0;
      return {
        watch(id, prefix, from) {
          const isNow = from === null || (from > revision && has("starts early"));
          watches.set(id, { prefix, next: isNow ? revision + 1 : from });
          listener({ id, created: revision });
        },
        cancel: (id) => watches.delete(id),
        setPaused(paused) {
          for (const [id, watch] of paused ? [] : watches)
            for (const response of responsesTo(watch)) listener({ id, ...response });
          if (++polls === 60) listener(new Error("connection reset"));
        },
        close() {},
      };
    },
  };
}

/** Runs one operation at a time. Some requests and replies are lost, streams break, and the node restarts once. */
async function opsWith(bugs, count, gapNs = 30e6) {
  const store = storeWith(bugs);
  const start = () => new ServerAdapter(INSTANT_CLOCK, { client: { open: () => store } }, ENDPOINT);
  const choice = random(1);
  let adapter = start();
  const clients = ["c0", "c1"].map((src) => {
    async function call(dest, body) {
      const reply = choice.chance(1, 30) ? null : await adapter.answer({ src, dest, body });
      if (reply === null || choice.chance(1, 15)) throw new CallTimeout(dest, body.type, 1_000);
      return reply.body;
    }
    return watchStreams.openClient({ id: src, call }, "n1", OPTIONS);
  });
  const threads = new ThreadTable([0, 1], 1);
  const ops = [];
  let generator = watchStreams.generator(OPTIONS);
  for (let n = 0; n < count; n++) {
    if (n === 250) adapter = start();
    const time = n * gapNs;
    const { op, rest } = generator.next(threads.context(time));
    const { f, key, thread, value } = op;
    const invoke = { type: "invoke", process: threads.processOf(thread), time, f, key, value };
    generator = rest;
    threads.occupy(thread);
    for (const line of [invoke, { ...invoke, ...(await clients[thread].invoke(invoke)) }]) {
      ops.push({ ...line, index: ops.length });
      generator = generator.update(threads.context(time), { ...line, thread });
      if (line.type === "info") threads.retire(thread);
    }
    threads.release(thread);
  }
  return ops;
}

async function resultWith(bugs, count = 400) {
  return watchStreams.checkers(null, {})[0].check(new History(await opsWith(bugs, count)), BUDGET);
}

test.each([30e6, 300e6])(
  "the quiet key gets a few writes, with %d ns between requests",
  async (gapNs) => {
    const ops = await opsWith([], 12e9 / gapNs, gapNs);
    const { length } = ops.filter((it) => it.type === "invoke" && it.value[0]?.[0] === QUIET_KEY);
    expect(length).toBeGreaterThan(3);
    expect(length).toBeLessThan(9);
  },
);

test("a correct server passes, despite lost replies and broken streams", async () => {
  const { details, valid } = await resultWith([]);
  expect(valid).toBe(true);
  expect(details.events).toBeGreaterThan(500);
  expect(details.compactedWatches).toBeGreaterThan(0);
  expect(details.progressNotifications).toBeGreaterThan(0);
});

test("a run without events is unknown", async () => {
  expect((await resultWith([], 1)).valid).toBe("unknown");
});

test.each([
  [["reverses"], ["reordered-event"]],
  [["repeats"], ["repeated-event"]],
  [["splits"], ["split-revision"]],
  [["starts early"], ["event-before-start"]],
  [["reports progress first"], ["early-progress"]],
  [["corrupts"], ["unexpected-event"]],
  [["ignores the prefix"], ["unexpected-event"]],
  [
    ["repeats", "starts early", "hides compactions"],
    ["event-before-start", "missed-event", "repeated-event"],
  ],
])("a server that %s has exactly the anomalies %s", async (bugs, anomalies) => {
  const { findings } = await resultWith(bugs);
  expect([...new Set(findings.map(({ anomaly }) => anomaly))].sort()).toEqual(anomalies);
});

test("groups tell the causes of missed events apart", async () => {
  const groupsWith = async (bug) =>
    new Set((await resultWith([bug])).findings.map((it) => it.group));
  expect(await groupsWith("compacts a delete")).toEqual(new Set(["deletes at a compaction"]));
  expect(await groupsWith("hides compactions")).toContain("writes below a compaction");
});
