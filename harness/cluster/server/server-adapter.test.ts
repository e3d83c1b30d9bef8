import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { describe, expect, test } from "vitest";
import type { Clock } from "../../core/time/clock.ts";
import type { Json } from "../../core/values/json.ts";
import type { Body } from "../../node/message.ts";
import { addressOf, reachedAt } from "./endpoint.ts";
import type { Server } from "./server.ts";
import { ServerAdapter } from "./server-adapter.ts";
import { DefiniteFailure, type ServerClient } from "./server-client.ts";
import { callClient, requestsOf } from "./server-requests.ts";

const ENDPOINT = {
  ...reachedAt(addressOf("n1", "127.0.0.1", { client: 8_080 }), "127.0.0.1", 8_080),
  nodes: [],
  settings: {},
};

/** A clock that jumps to each scheduled time. */
function jumpingClock(): Clock {
  let time = 0;
  return {
    now: () => time,
    schedule(at, run) {
      const immediate = setImmediate(() => {
        time = Math.max(time, at);
        run();
      });
      return () => clearImmediate(immediate);
    },
  };
}

const IN_MEMORY = (): ServerClient => {
  const values = new Map<string, number>();
  return {
    read: async (key) => values.get(key),
    write: async (key, value) => values.set(key, value),
    cas: async (key, from, to) => values.get(key) === from && values.set(key, to) !== undefined,
  };
};

function adapterOf(client: Partial<ServerClient>, ready: Server["ready"] = () => true) {
  const open = () => ({ ...IN_MEMORY(), ...client });
  const adapter = new ServerAdapter(jumpingClock(), { client: { open }, ready }, ENDPOINT);
  const ask = async (body: Body, src = "c1"): Promise<Body> =>
    (await adapter.answer({ src, dest: "n1", body: { msg_id: 7, ...body } })).body;
  return { adapter, ask };
}

function adapterBy(open: () => ServerClient) {
  const server = { client: { open }, ready: () => true };
  const adapter = new ServerAdapter(jumpingClock(), server, ENDPOINT);
  return {
    answer: async (body: Body) => (await adapter.answer({ src: "c1", dest: "n1", body })).body,
  };
}

test("tutorial: protocol requests become calls to the user's client", async () => {
  const { ask } = adapterOf({});
  expect(await ask({ type: "init", node_id: "n1" })).toEqual({ type: "init_ok", in_reply_to: 7 });
  expect(await ask({ type: "read", key: 1 })).toMatchObject({ type: "error", code: 20 });
  expect(await ask({ type: "write", key: 1, value: 5 })).toMatchObject({ type: "write_ok" });
  expect(await ask({ type: "read", key: 1 })).toMatchObject({ type: "read_ok", value: 5 });
  const cas = (from: number, to: number) => ask({ type: "cas", key: 1, from, to });
  expect(await cas(5, 6)).toMatchObject({ type: "cas_ok" });
  expect(await cas(5, 7)).toMatchObject({ type: "error", code: 22 });
  expect(await ask({ type: "txn", txn: [] })).toMatchObject({ type: "error", code: 10 });
});

describe("an error thrown by the client", () => {
  const failing = (thrown: unknown) =>
    adapterOf({ write: () => Promise.reject(thrown) }).ask({ type: "write", key: 1, value: 5 });

  test("is indefinite by default", async () => {
    const cause = new Error("ECONNRESET");
    const thrown = new TypeError("fetch failed", { cause });
    expect(await failing(thrown)).toMatchObject({
      type: "error",
      code: 13,
      name: "crash",
      text: "fetch failed (ECONNRESET)",
    });
    expect(await failing("a word")).toMatchObject({ code: 13, text: "a word" });
  });

  test("is definite if marked so, even by another copy of the class", async () => {
    expect(await failing(new DefiniteFailure("full"))).toMatchObject({ code: 11, text: "full" });
    expect(await failing({ definite: true })).toMatchObject({ code: 11 });
  });
});

test("an invalid return value is reported with the value", async () => {
  const reading = (value: Json) =>
    adapterOf({ read: async () => value as number }).ask({ type: "read", key: 1 });
  expect(await reading("5")).toMatchObject({
    code: 13,
    text: expect.stringContaining('client.read returned the string "5": expected the value'),
  });
  expect(await reading(null)).toMatchObject({ code: 20 });
  const { ask } = adapterOf({ cas: async () => "yes" as unknown as boolean });
  const cas: Body = { type: "cas", key: 1, from: 1, to: 2 };
  expect(await ask(cas)).toMatchObject({
    text: expect.stringContaining('client.cas returned the string "yes"'),
  });
});

test("a client without cas suggests a workload that does not need it", async () => {
  const { cas: _, ...client } = IN_MEMORY();
  const adapter = new ServerAdapter(
    jumpingClock(),
    { client: { open: () => client }, ready: () => true },
    ENDPOINT,
  );
  const body: Body = { type: "cas", msg_id: 1, key: 1, from: 1, to: 2 };
  const reply = await adapter.answer({ src: "c1", dest: "n1", body });
  expect(reply.body).toMatchObject({ code: 10, text: expect.stringContaining("-w sessions") });
});

test("each session has its own client, closed at the end; a client that failed to open is retried", async () => {
  let opened = 0;
  let closed = 0;
  const open = async (): Promise<ServerClient> => {
    opened++;
    if (opened === 1) throw new Error("refused");
    return { ...IN_MEMORY(), close: () => closed++ };
  };
  const adapter = new ServerAdapter(
    jumpingClock(),
    { client: { open }, ready: () => true },
    ENDPOINT,
  );
  const write = async (src: string) => {
    const body: Body = { type: "write", msg_id: 1, key: 1, value: 1 };
    return (await adapter.answer({ src, dest: "n1", body })).body;
  };
  expect(await write("c1")).toMatchObject({ code: 11, text: "no client: refused" });
  for (const src of ["c1", "c1", "c2"])
    expect(await write(src)).toMatchObject({ type: "write_ok" });
  expect(opened).toBe(3);
  adapter.close();
  await new Promise(setImmediate);
  expect(closed).toBe(2);
});

test("a client that is still busy when the next request arrives is closed and replaced", async () => {
  const log: string[] = [];
  const releases: (() => void)[] = [];
  const open = (): ServerClient => {
    const name = `client ${log.filter((line) => line.endsWith("opened")).length + 1}`;
    log.push(`${name} opened`);
    return {
      async write() {
        log.push(`${name} writes`);
        await new Promise<void>((resolve) => releases.push(resolve));
      },
      close: () => log.push(`${name} closed`),
    };
  };
  const { answer } = adapterBy(open);
  const first = answer({ type: "write", msg_id: 1, key: 1, value: 1 });
  await new Promise(setImmediate);
  const second = answer({ type: "write", msg_id: 2, key: 1, value: 2 });
  await new Promise(setImmediate);
  for (const release of releases) release();
  expect([await first, await second]).toMatchObject([{ type: "write_ok" }, { type: "write_ok" }]);
  const all = ["client 1 opened", "client 1 writes", "client 2 opened", "client 1 closed"];
  expect(log).toEqual([...all, "client 2 writes"]);
});

test("a closed session's client is closed once its pending request finishes", async () => {
  const closed = [];
  let release = () => {};
  const { ask } = adapterOf({
    write: () =>
      new Promise((resolve) => {
        release = resolve;
      }),
    close: () => closed.push("closed"),
  });
  const leave = async (src) => {
    await ask({ type: "faultline.goodbye" }, src);
    await new Promise(setImmediate);
  };
  for (const src of ["c1", "c2"]) await ask({ type: "read", key: 1 }, src);
  await leave("c1");
  expect(closed).toHaveLength(1);
  const late = ask({ type: "write", key: 1, value: 1 }, "c2");
  await leave("c2");
  expect(closed).toHaveLength(1);
  release();
  expect(await late).toMatchObject({ type: "write_ok" });
  await leave("c3");
  expect(closed).toHaveLength(2);
});

test("a cas with create_if_not_exists sets a missing key", async () => {
  const seen: Json[] = [];
  const cas = async (...[, from, to, createIfMissing]: [string, Json, Json, boolean]) =>
    seen.push([from, to, createIfMissing]) > 0;
  const { ask } = adapterOf({ cas });
  await ask({ type: "cas", key: 1, from: [], to: [1], create_if_not_exists: true });
  await ask({ type: "cas", key: 1, from: [1], to: [] });
  expect(seen).toEqual([
    [[], [1], true],
    [[1], [], false],
  ]);
});

test("a client class declares its requests through its methods, and receives the endpoint", async () => {
  class Lists {
    constructor({ name, settings }) {
      this.name = name;
      this.settings = settings;
    }
    async txn(operations) {
      return operations.map(([f, key]) => [f, key, [this.name]]);
    }
    async add() {}
  }
  expect(requestsOf(Lists)).toEqual(["txn", "add"]);
  const server = { client: Lists, ready: () => true, isLeader: ({ name }) => name === "n1" };
  const adapter = new ServerAdapter(jumpingClock(), server, ENDPOINT);
  const ask = async (body) => (await adapter.answer({ src: "c1", dest: "n1", body })).body;
  expect(await ask({ type: "txn", txn: [["r", 1, null]] })).toMatchObject({
    txn: [["r", 1, ["n1"]]],
  });
  expect(await ask({ type: "add", key: 1, element: 5 })).toMatchObject({ type: "add_ok" });
  expect(await ask({ type: "read", key: 1 })).toMatchObject({ code: 10 });
  expect(await ask({ type: "faultline.inspect" })).toMatchObject({ view: { leader: true } });
});

test("lock and watch requests follow the protocol, and are user-defined requests if they have no key", async () => {
  const seen = [];
  const locks = {
    acquire: async (lock) => (lock === "7" ? { token: 3, leaseMs: 500 } : null),
    release: async (...given) => seen.push(given),
    watch: async (...given) => [given],
  };
  const { ask } = adapterOf(locks);
  const granted = { type: "acquire_ok", token: 3, lease_ms: 500 };
  expect(await ask({ type: "acquire", key: 7 })).toMatchObject(granted);
  expect(await ask({ type: "acquire", key: 8 })).toMatchObject({ code: 22 });
  expect(await ask({ type: "release", key: 7, token: 3 })).toMatchObject({ type: "release_ok" });
  expect(seen).toEqual([["7", 3]]);
  const watched = await ask({ type: "watch", key: 1, after: 5 });
  expect(watched).toMatchObject({ type: "watch_ok", value: [["1", 5]] });
  expect(await ask({ type: "watch", value: "all" })).toMatchObject({ value: [["all"]] });
});

describe("readiness", () => {
  test("is probed until it is true, even if the probe throws", async () => {
    let probes = 0;
    const { ask } = adapterOf({}, () => {
      probes++;
      if (probes === 1) throw new Error("ECONNREFUSED");
      return probes === 3;
    });
    expect(await ask({ type: "init" })).toMatchObject({ type: "init_ok" });
    expect(probes).toBe(3);
  });

  test("that times out is reported with the last probe result", async () => {
    const refused = adapterOf({}, () => Promise.reject(new Error("ECONNREFUSED")));
    expect(await refused.ask({ type: "init" })).toMatchObject({
      code: 11,
      text: expect.stringMatching(/not ready within 10 s.*:8080: ECONNREFUSED$/),
    });
    const unready = adapterOf({}, () => false);
    expect(await unready.ask({ type: "init" })).toMatchObject({
      text: expect.stringContaining("returned false"),
    });
  });

  test("is probed again when a probe hangs, using the run's clock", async () => {
    const signals = [];
    const { ask } = adapterOf(
      {},
      ({ signal }) => signals.push(signal) > 1 || new Promise(() => {}),
    );
    const reply = ask({ type: "init" });
    for (let turn = 0; turn < 10; turn++) await new Promise(setImmediate);
    expect(signals.map(({ aborted }) => aborted)).toEqual([true, false]);
    expect(await reply).toMatchObject({ type: "init_ok" });
  });

  test("does not keep the signal of a probe that left a listener on it", async () => {
    const signals = [];
    const { ask } = adapterOf({}, ({ signal }) => {
      signal.addEventListener("abort", () => {});
      return signals.push(new WeakRef(signal));
    });
    await ask({ type: "init" });
    await new Promise(setImmediate);
    setFlagsFromString("--expose-gc");
    runInNewContext("gc")();
    expect(signals.map((it) => it.deref())).toEqual([undefined]);
  });

  test("is no longer probed after the node is closed", async () => {
    const { adapter, ask } = adapterOf({}, () => new Promise(() => {}));
    const reply = ask({ type: "init" });
    adapter.close();
    expect(await reply).toMatchObject({ type: "error", code: 11 });
  });
});

test("a log's method gets the request, and a user-defined one of the same name gets its value", async () => {
  const { ask } = adapterOf({ send: (given) => ({ given }) });
  const request = { type: "send", key: "0", msg: 5 };
  expect(await ask(request)).toMatchObject({ type: "send_ok", given: request });
  expect(await ask({ type: "send", value: 5 })).toMatchObject({ value: { given: 5 } });
});

test("a client gets the session's token before a request, and its own goes into the reply", async () => {
  let position = 0;
  const { ask } = adapterOf({
    read: async () => position++,
    sessionToken(seen) {
      position = Math.max(position, seen);
      return position;
    },
  });
  expect(await ask({ type: "read", key: 1, seen: 5 })).toMatchObject({ value: 5, seen: 6 });
});

test.each(["read", "write", "cas", "txn", "add", "remove", "enqueue", "dequeue", "generate"])(
  "a user-defined request named %s keeps its argument and its result",
  async (type) => {
    const client = { [type]: async (...values) => JSON.stringify(values) };
    expect(await callClient(client, { type, value: 12 })).toMatchObject({ value: "[12]" });
  },
);

test("a standard client serves user-defined reads and writes under one key", async () => {
  const { ask } = adapterOf({});
  await ask({ type: "write", value: 12 });
  expect(await ask({ type: "read", value: null })).toMatchObject({ value: 12 });
});
