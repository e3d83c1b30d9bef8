import { once } from "node:events";
import { connect as connectSocket } from "node:net";
import { execa } from "execa";
import { expect, test } from "vitest";
import { compiledEntry } from "../../../node/compiled-entry.ts";
import { NODE, type RedisScenario, simulateRedis } from "./testing/simulate-redis.ts";

async function jobRuns(engine: string, appendfsync: string, seeds: readonly number[]) {
  const program = compiledEntry("harness/simulator/servers/redis/testing/jobs-main.js");
  const args = [program, engine, appendfsync, ...seeds.map(String)];
  const { stdout } = await execa(process.execPath, args, { lines: true });
  return stdout.map((line) => JSON.parse(line));
}

/** The behavior that Redis and Valkey must both show in the simulator. */
export function redisContract(engine: "redis" | "valkey"): void {
  const simulate = <T>(drive: (scenario: RedisScenario) => Promise<T>, settings = {}, seed = 1) =>
    simulateRedis({ engine, ...settings }, drive, seed);

  test.each([
    ["BLPOP", "list", "5"],
    ["BRPOP", "list", "5.0"],
    ["BRPOPLPUSH", "list", "other", "5"],
    ["BLMOVE", "list", "other", "LEFT", "LEFT", "5"],
    ["BLMPOP", "5", "1", "list", "LEFT"],
    ["BZPOPMIN", "sorted", "5"],
    ["BZPOPMAX", "sorted", "5"],
    ["BZMPOP", "5", "1", "sorted", "MIN"],
    ["XREAD", "BLOCK", "5000", "STREAMS", "stream", "$"],
    ["XREADGROUP", "GROUP", "block", "streams", "BLOCK", "5000", "STREAMS", "stream", ">"],
    ["WAIT", "1", "5000"],
  ])("%s times out in virtual time, also twice in one pipeline", async (name, ...args) => {
    const seconds = await simulate(async ({ connect, nowMs }) => {
      const client = connect();
      await client.xgroup("CREATE", "stream", "block", "$", "MKSTREAM");
      const start = nowMs();
      const timed = () => client.call(name, ...args).then(() => (nowMs() - start) / 1_000);
      return Promise.all([timed(), timed()]);
    });
    expect(seconds).toEqual([expect.closeTo(5, 1), expect.closeTo(10, 1)]);
  });

  test("a write wakes a blocked client, and an idle day costs no events", async () => {
    const result = await simulate(async ({ connect, eventCount, wait }) => {
      const [reader, writer] = [connect(), connect()];
      const popped = reader.blpop("jobs", 0);
      await writer.set("lease", "held", "EX", 3_600);
      await wait(1_000);
      const before = eventCount();
      await wait(86_400_000);
      const events = eventCount() - before;
      await writer.rpush("jobs", "first");
      return { events, popped: await popped, keys: await writer.dbsize() };
    });
    expect(result.popped).toEqual(["jobs", "first"]);
    expect(result.keys).toBe(0);
    expect(result.events).toBeLessThan(10);
  });

  test("the server's own timers expire keys, end pauses and close idle connections", async () => {
    const seconds = await simulate(async ({ connect, nowMs }) => {
      const [listener, client] = [connect(), connect()];
      const timed = async (work: Promise<unknown>, start = nowMs()) =>
        work.then(() => Math.round((nowMs() - start) / 1_000));
      await client.config("SET", "notify-keyspace-events", "Ex");
      await listener.subscribe("__keyevent@0__:expired");
      await client.set("key", "value", "PX", 3_000);
      const expiry = await timed(once(listener, "message"));
      await client.call("CLIENT", "PAUSE", 2_000);
      const pause = await timed(client.ping());
      await client.config("SET", "timeout", 7);
      return { expiry, pause, idle: await timed(once(client, "end")) };
    });
    expect(seconds).toEqual({ expiry: 3, pause: 2, idle: expect.toBeOneOf([7, 8]) });
  });

  test("a timeout follows the node's clock when that is set back", async () => {
    const seconds = await simulate(async ({ cluster, connect, nowMs, wait }) => {
      const popped = connect().blpop("list", 2);
      await wait(1_000);
      await cluster.nodeFaults.inject(NODE, { kind: "clock", offsetMs: -3_000, driftPpm: 0 });
      return popped.then(() => nowMs() / 1_000);
    });
    expect(seconds).toBeCloseTo(5, 0);
  });

  test("times, random choices and INFO follow the seed", async () => {
    const observe = (seed: number) =>
      simulate(
        async ({ connect, wait }) => {
          const client = connect();
          await client.sadd("set", ...Array.from({ length: 200 }, (_, at) => `member ${at}`));
          await client.bgsave();
          await wait(60_000);
          await client.flushdb("ASYNC");
          await client.sadd("set", ...Array.from({ length: 200 }, (_, at) => `member ${at}`));
          return {
            seconds: await client.eval("return redis.call('TIME')[1]", 0),
            id: await client.xadd("stream", "*", "field", "value"),
            members: await client.spop("set", 20),
            clients: await client.client("LIST"),
            info: await client.info("everything"),
          };
        },
        { appendonly: "yes" },
        seed,
      );
    const first = await observe(1);
    expect(first.seconds).toBe(String(Date.UTC(2026, 0, 1, 0, 1) / 1_000));
    expect(await observe(1)).toEqual(first);
    expect((await observe(2)).members).not.toEqual(first.members);
  });

  test("values that exceed the socket's buffer pass in both directions", async () => {
    const value = "0123456789".repeat(200_000);
    const isSame = await simulate(async ({ connect }) => {
      const client = connect();
      const [, found] = await Promise.all([client.set("key", value), client.get("key")]);
      return found === value;
    });
    expect(isSame).toBe(true);
  });

  test("the server answers inline commands, and closes a connection after a malformed one", async () => {
    const received = await simulate(async () => {
      const socket = connectSocket(6379, NODE).setEncoding("utf8");
      socket.write("PING\r\n*1\r\n$x\r\n");
      return (await socket.toArray()).join("");
    });
    expect(received).toMatch(/^\+PONG\r\n-ERR Protocol error/);
  });

  test("two processes get the same runs of a BullMQ service with all faults", {
    timeout: 900_000,
  }, async () => {
    const seeds = Array.from({ length: Number(process.env.SYSTEM_SEEDS ?? 4) }, (_, at) => at + 1);
    const [forward, backward] = await Promise.all(
      [seeds, seeds.toReversed()].map((order) => jobRuns(engine, "always", order)),
    );
    expect(backward.toReversed()).toEqual(forward);
    expect(new Set(forward.map(({ hash }) => hash)).size).toBe(seeds.length);
    expect(forward.filter(({ valid }) => valid === false)).toEqual([]);
  });

  test("replication is refused", async () => {
    const replicate = simulate(({ connect }) => connect().replicaof("127.0.0.1", 0));
    await expect(replicate).rejects.toThrow("n1 used REPLICAOF");
  });

  const YES = { appendonly: "yes" };
  test.each([
    ["kill", {}, 0, /appendonly no/],
    ["terminate", {}, 0, null],
    ["kill", { ...YES, appendfsync: "no" }, 0, null],
    ["losePower", { ...YES, appendfsync: "no" }, 3_000, /appendfsync no/],
    ["losePower", { ...YES, appendfsync: "everysec" }, 0, /appendfsync everysec/],
    ["losePower", { ...YES, appendfsync: "everysec" }, 1_200, null],
    ["losePower", { ...YES, appendfsync: "always" }, 0, null],
  ] as const)("%s with %j, %d ms after a write, loses: %s", async (fault, settings, ms, loss) => {
    const { count, evidence } = await simulate(async ({ cluster, connect, wait }) => {
      const client = connect();
      for (let count = 0; count < 5; count++) await client.incr("count");
      await wait(ms);
      const { evidence } = await cluster.processes[fault](NODE);
      await cluster.processes.restart(NODE);
      return { count: Number(await connect().get("count")), evidence: Object(evidence) };
    }, settings);
    expect(count < 5).toBe(loss !== null);
    expect(evidence.lostData).toEqual(loss ? expect.stringMatching(loss) : undefined);
  });

  const conf = (text: string, others = {}) => ({ files: { "redis.conf": text, ...others } });
  const ALWAYS = "appendonly yes\nappendfsync always\n";
  test.each([
    ["a manual rewrite", ALWAYS, "BGREWRITEAOF", true],
    ["automatic rewrites", `${ALWAYS}auto-aof-rewrite-min-size 1`, "PING", true],
    ["a snapshot", ALWAYS, "BGSAVE", true],
    [
      "a log that is turned on",
      "",
      "CONFIG SET appendonly yes appendfsync always; CONFIG REWRITE",
      true,
    ],
    ["syncs that are turned off", ALWAYS, "CONFIG SET appendfsync no", false],
    ["another file name", 'appendonly yes\nappendfsync no\nappendfilename "a"', "PING", false],
    ["another folder", "appendonly yes\nappendfsync no\nappenddirname a", "BGREWRITEAOF", false],
  ])(
    "a power loss keeps exactly the synced writes with %s",
    async (_, text, commands, keepsAll) => {
      const drive = async ({ cluster, connect, wait }: RedisScenario) => {
        const client = connect();
        for (const [name = "", ...args] of commands.split("; ").map((it) => it.split(" ")))
          await client.call(name, ...args);
        for (let count = 0; count < 20; count++) await wait(60).then(() => client.incr("count"));
        await cluster.processes.losePower(NODE);
        await cluster.processes.restart(NODE);
        return connect().get("count");
      };
      expect((await simulateRedis({ engine }, drive, 1, conf(text))) === "20").toBe(keepsAll);
    },
  );

  const USERS = "user default off\nuser app on >secret ~* +@all";
  test.each([
    ["requirepass", "default", conf('requirepass secret\nrename-command SHUTDOWN ""')],
    ["an included file", "default", conf("include a.conf", { "a.conf": "requirepass secret" })],
    ["the command", "default", { command: ["redis-server", "--requirepass", "secret"] }],
    ["ACL users", "app", conf(USERS)],
    ["an ACL file", "app", conf("aclfile /data/a.acl", { "a.acl": USERS })],
  ])(
    "with a password from %s, terminate saves and a kill is explained",
    async (_, username, role) => {
      const drive = async ({ cluster: { processes }, connect }: RedisScenario) => {
        const increment = () => connect({ username, password: "secret" }).incr("count");
        const anonymous = await connect()
          .ping()
          .catch(() => "refused");
        await increment();
        await processes.terminate(NODE);
        await processes.restart(NODE);
        return { anonymous, count: await increment(), kill: (await processes.kill(NODE)).evidence };
      };
      expect(await simulateRedis({ engine }, drive, 1, role)).toMatchObject({
        anonymous: "refused",
        count: 2,
        kill: { lostData: expect.stringContaining("appendonly no") },
      });
    },
  );

  test("a snapshot and a rewritten append-only file survive a power loss", async () => {
    const survive = (command: "bgsave" | "bgrewriteaof", settings: object) =>
      simulate(async ({ cluster, connect, wait }) => {
        const client = connect();
        await client.set("key", "saved");
        await client[command]();
        await wait(500);
        await client.set("key", "unsaved");
        await cluster.processes.losePower(NODE);
        await cluster.processes.restart(NODE);
        return connect().get("key");
      }, settings);
    expect(await survive("bgsave", {})).toBe("saved");
    expect(await survive("bgrewriteaof", { ...YES, appendfsync: "no" })).toBe("saved");
  });
}
