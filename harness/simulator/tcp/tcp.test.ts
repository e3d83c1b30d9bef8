// The times are those of Linux 6, measured with packets dropped by a firewall.
import { expect, test } from "vitest";
import { runPrograms, type Scenario } from "../nodejs/testing/run-programs.ts";

/** n1 echoes. n2 has an idle connection with keep-alive, one that writes at 3 s, and one that opens at 3 s. */
const THREE_CONNECTIONS = `
  import net from "node:net";
  const open = (name) => {
    const print = (what) => console.log(name, what, "at", process.uptime().toFixed(1));
    const socket = net.connect(8080, "n1").on("data", () => print("echo")).on("end", () => print("end"));
    if (name === "new") socket.on("connect", () => print("connect"));
    return socket.on("error", ({ code }) => print(code));
  };
  if (process.env.NODE === "n1") net.createServer((socket) => socket.on("error", () => {}).pipe(socket)).listen(8080);
  else {
    setTimeout(() => {
      open("idle").setKeepAlive(true, 1_000);
      const writer = open("writer");
      setTimeout(() => writer.write("x"), 2_500);
    }, 500);
    setTimeout(() => open("new"), 3_000);
  }`;

const BOTH_WAYS = new Map([
  ["n1", new Set(["n2"])],
  ["n2", new Set(["n1"])],
]);

/** Runs `drive` at 2 s. Returns the second at which each event happened, by its name. */
async function timesOf(drive: Scenario["drive"], holdsPackets = false) {
  const { lines } = await runPrograms({
    holdsPackets,
    files: { "main.mjs": THREE_CONNECTIONS },
    nodeCount: 2,
    async drive(cluster, wait) {
      await wait(2_000);
      await drive(cluster, wait);
      await wait(1_000_000);
    },
  });
  const pairs = lines.map((line) => line.slice(3).split(" at "));
  return Object.fromEntries(pairs.map(([name, at]) => [name, Number(at)]));
}

/** The kernel's timers are late by a few percent. */
const about = (seconds) => expect.toSatisfy((it) => Math.abs(it - seconds) <= 0.1 + seconds * 0.03);

test("after a partition, data waits for the next retransmission", async () => {
  const times = await timesOf(async ({ network }, wait) => {
    await network.partition(BOTH_WAYS);
    await wait(8_500);
    await network.heal();
  });
  expect(times).toEqual({ "new connect": about(14.4), "writer echo": about(16.4) });
});

test("held packets arrive soon after a heal that lasts", async () => {
  const times = await timesOf(async ({ network }, wait) => {
    for (const ms of [4_000, 4_500]) {
      await network.partition(BOTH_WAYS);
      await wait(ms);
      await network.heal();
    }
  }, true);
  expect(times).toEqual({ "new connect": about(10.6), "writer echo": about(10.6) });
});

test.each([
  ["a partition", ({ network }) => network.partition(BOTH_WAYS)],
  ["a machine without power", ({ processes }) => processes.losePower("n1")],
])("%s is silent until each connection times out", async (_, inject) => {
  expect(await timesOf(inject)).toEqual({
    "idle ETIMEDOUT": about(12.8),
    "new ETIMEDOUT": about(137.7),
    "writer ETIMEDOUT": about(955),
  });
});

test("a machine that has its power back resets the connections that it has forgotten", async () => {
  const times = await timesOf(async ({ processes }, wait) => {
    await processes.losePower("n1");
    await wait(3_200);
    await processes.restart("n1");
  });
  expect(times).toEqual({
    "idle ECONNRESET": about(5.6),
    "new connect": about(6.1),
    "writer ECONNRESET": about(6.4),
  });
});

test("a kill resets the connections with unread data, and those that were not accepted", async () => {
  const times = await timesOf(async ({ processes }, wait) => {
    await processes.pause("n1");
    await wait(2_000);
    await processes.kill("n1");
  });
  expect(times).toEqual({
    "new connect": about(3),
    "idle end": about(4),
    "new ECONNRESET": about(4),
    "writer ECONNRESET": about(4),
  });
});

test("a writer that waits for room learns that its reader has lost power", async () => {
  const { lines } = await runPrograms({
    files: {
      "main.mjs": `
        import net from "node:net";
        if (process.env.NODE === "n1") net.createServer({ pauseOnConnect: true }).listen(8080);
        else setTimeout(() => {
          net.connect(8080, "n1").on("error", ({ code }) => console.log(code)).write(Buffer.alloc(2e6));
        }, 100);`,
    },
    nodeCount: 2,
    async drive({ processes }, wait) {
      await wait(1_000);
      await processes.losePower("n1");
      await processes.restart("n1");
      await wait(1_000);
    },
  });
  expect(lines).toEqual(["n2 ECONNRESET"]);
});

test("a server on a loopback address is reachable from its own node and the clients only", async () => {
  const { lines, result } = await runPrograms({
    files: {
      "main.mjs": `
        import http from "node:http";
        const get = (host) => fetch("http://" + host + ":8080").then(({ status }) => status, ({ cause }) => cause.code);
        if (process.env.NODE === "n1")
          http.createServer((_, response) => response.end()).listen(8080, "127.0.0.1", async () => console.log(await get("localhost")));
        else setTimeout(async () => console.log(await get("n1")), 100);`,
    },
    nodeCount: 2,
    drive: async (_, wait) => wait(500).then(async () => (await fetch("http://n1:8080")).status),
  });
  expect(lines).toEqual([
    "n1 200",
    expect.stringContaining("listens only on 127.0.0.1:8080"),
    "n2 ECONNREFUSED",
  ]);
  expect(result).toBe(200);
});

test("the seed decides how writes are split and joined, and the bytes stay the same", async () => {
  const files = {
    "main.mjs": `
      import net from "node:net";
      import { setTimeout as sleep } from "node:timers/promises";
      const writes = [...Array.from({ length: 40 }, (_, at) => Buffer.alloc(10, at)), Buffer.alloc(200_000, "abc")];
      const chunks = [];
      if (process.env.NODE === "n1")
        net.createServer((socket) => socket.on("data", (chunk) => chunks.push(chunk)).on("end", () => {
          console.log(JSON.stringify([Buffer.concat(chunks).equals(Buffer.concat(writes)), chunks.map(({ length }) => length)]));
        })).listen(8080);
      else {
        await sleep(100);
        const socket = net.connect(8080, "n1");
        for (const data of writes) await sleep(2, socket.write(data));
        socket.end();
      }`,
  };
  const runs = [];
  for (let seed = 1; seed <= 8; seed++) {
    const [line] = (await runPrograms({ files, nodeCount: 2, seed })).lines;
    const [isIntact, lengths] = JSON.parse(line.slice(3));
    expect(isIntact).toBe(true);
    runs.push(lengths);
  }
  const largest = new Set(runs.map((lengths) => Math.max(...lengths)));
  expect([Math.max(...largest), largest.size > 1]).toEqual([65_536, true]);
  expect(runs.flat()).toEqual(expect.arrayContaining([1, 10, 20]));
});
