import http2 from "node:http2";
import https from "node:https";
import net from "node:net";
import { PassThrough } from "node:stream";
import tls from "node:tls";
// One test for each way in which real time, real randomness or shared state is known to leak into a simulation.
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";
import { PORT, runPrograms } from "./testing/run-programs.ts";

const linesOf = async (program: string) => (await runPrograms(program)).lines;

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc");

/** Answers each request with the address of its sender, and then fetches from n1 in both ways. */
const CALLERS = `
  import http from "node:http";
  import { once } from "node:events";
  import { text } from "node:stream/consumers";
  http.createServer((request, response) => response.end(request.socket.remoteAddress)).listen(8080);
  await new Promise((resolve) => setTimeout(resolve, process.env.NODE === "n2" ? 100 : 500));
  if (process.env.NODE !== "n1") {
    console.log("fetch", await (await fetch("http://n1:8080")).text());
    console.log("get", await text((await once(http.get("http://n1:8080"), "response"))[0]));
  }`;

test("all ticks and microtasks run before time moves", async () => {
  const lines = await linesOf(`
    const start = performance.now();
    setInterval(() => {}, 1).unref();
    for (let count = 0; count < 20; count++) await new Promise((resolve) => process.nextTick(resolve));
    console.log(performance.now() - start);`);
  expect(lines).toEqual(["0"]);
});

test("nodes share no connection of fetch or of the global agent", async () => {
  const { lines } = await runPrograms({ files: { "main.mjs": CALLERS }, nodeCount: 3 });
  expect(lines).toEqual([
    "n2 fetch 10.0.0.2",
    "n2 get 10.0.0.2",
    "n3 fetch 10.0.0.3",
    "n3 get 10.0.0.3",
  ]);
});

test("the timers of fetch outlive the node that used them first", async () => {
  const { lines } = await runPrograms({
    files: {
      "main.mjs": `
        await new Promise((resolve) => setTimeout(resolve, process.env.NODE === "n2" ? 100 : 500));
        if (process.env.NODE !== "n1") console.log((await fetch("http://n1:8080").catch((error) => error)).cause.code);
        else setInterval(() => {}, 10_000);`,
    },
    nodeCount: 3,
    async drive(cluster, wait) {
      await cluster.network.partition(new Map([["n1", new Set(["n2", "n3"])]]));
      await wait(300);
      await cluster.processes.kill("n2");
      await wait(15_000);
    },
  });
  expect(lines).toEqual(["n3 UND_ERR_CONNECT_TIMEOUT"]);
});

test("WebAssembly compiles in no time", async () => {
  const lines = await linesOf(`
    const start = performance.now();
    const bytes = new Uint8Array([0, 97, 115, 109, 1, 0, 0, 0]);
    await WebAssembly.instantiate(await WebAssembly.compile(bytes));
    console.log("instance" in (await WebAssembly.instantiate(bytes)), performance.now() - start);`);
  expect(lines).toEqual(["true 0"]);
});

test("the Date header has virtual time", async () => {
  const { result } = await runPrograms({
    files: { "main.mjs": CALLERS },
    async drive(_, wait) {
      await wait(7_000);
      return (await fetch(`http://n1:${PORT}`)).headers.get("date");
    },
  });
  expect(result).toBe("Thu, 01 Jan 2026 00:00:07 GMT");
});

test("every kind of timer runs in virtual time", async () => {
  const lines = await linesOf(`
    import { once } from "node:events";
    import net from "node:net";
    import timers from "node:timers";
    import { scheduler, setInterval as every, setTimeout as sleep } from "node:timers/promises";
    import { promisify } from "node:util";
    const server = net.createServer().listen(8080);
    const waits = [
      () => once(AbortSignal.timeout(5_000), "abort"),
      () => once(net.connect(8080).setTimeout(5_000), "timeout"),
      () => sleep(5_000),
      () => scheduler.wait(5_000),
      () => every(5_000).next(),
      () => promisify(setTimeout)(5_000),
      () => new Promise((resolve) => timers.setTimeout(resolve, 5_000)),
    ];
    for (const wait of waits) {
      const start = Date.now();
      await wait();
      console.log(Math.round((Date.now() - start) / 100));
    }`);
  expect(lines).toEqual(Array(7).fill("50"));
});

test("results of the thread pool arrive within a virtual millisecond", async () => {
  const lines = await linesOf(`
    import crypto from "node:crypto";
    import { promisify } from "node:util";
    import zlib from "node:zlib";
    const key = await crypto.subtle.importKey("raw", Buffer.alloc(32), { name: "HMAC", hash: "SHA-256" }, false, ["sign"]);
    const jobs = [
      async () => String(zlib.gunzipSync(await promisify(zlib.gzip)("zlib"))),
      async () => String(await promisify(zlib.brotliDecompress)(zlib.brotliCompressSync("brotli"))),
      async () => (await promisify(crypto.pbkdf2)("a", "b", 1_000, 4, "sha1")).length,
      async () => (await crypto.subtle.digest("SHA-256", Buffer.alloc(1))).byteLength,
      async () => (await crypto.subtle.sign("HMAC", key, Buffer.alloc(1))).byteLength,
    ];
    for (const job of jobs) {
      const start = performance.now();
      console.log(await job(), performance.now() - start < 1);
    }`);
  expect(lines).toEqual(["zlib true", "brotli true", "4 true", "32 true", "32 true"]);
});

test("randomness follows the seed, the node and the incarnation", async () => {
  const files = {
    "main.mjs": `
      import crypto, { randomBytes, randomInt, randomUUID } from "node:crypto";
      for (const value of [
        Math.random(), randomBytes(8).toString("hex"), randomInt(2 ** 40), randomUUID(), globalThis.crypto.randomUUID(),
        crypto.getRandomValues(new Uint32Array(2)), crypto.randomFillSync(new Uint32Array(2)),
      ]) console.log(String(value));`,
  };
  const run = async (seed: number) => {
    const drive = async (cluster, wait) => {
      await wait(100);
      await cluster.processes.restart("n1");
      await wait(100);
    };
    return (await runPrograms({ files, seed, nodeCount: 2, drive })).lines.map((line) =>
      line.slice(3),
    );
  };
  const first = await run(1);
  expect(await run(1)).toEqual(first);
  expect(new Set([...first, ...(await run(2))]).size).toBe(2 * 3 * 7);
});

test("OpenSSL's randomness is refused", async () => {
  const keys = runPrograms(
    'import crypto from "node:crypto"; crypto.generateKeyPairSync("ed25519");',
  );
  await expect(keys).rejects.toThrow("n1 used crypto.generateKeyPairSync at");
  const secure = runPrograms('import https from "node:https"; https.get("https://n1:8080");');
  await expect(secure).rejects.toThrow("n1 used TLS, to n1:8080");
});

test.each([
  ["tls.connect", () => tls.connect(8080, "n1")],
  ["TLS over a socket", () => tls.connect({ socket: new net.Socket() })],
  ["TLSSocket", () => new tls.TLSSocket(new PassThrough()).connect(8080, "n1")],
  ["https", () => https.get("https://n1:8080")],
  ["fetch", () => fetch("https://n1:8080")],
  ["http2", () => http2.connect("https://n1:8080")],
])("the error for a client that uses %s names clientProgram", async (_, connect) => {
  const run = runPrograms({
    files: { "main.mjs": "setInterval(() => {}, 1000);" },
    drive: async () => connect(),
  });
  await expect(run).rejects.toMatchObject({ hint: expect.stringContaining("clientProgram") });
});

test("other clocks and facts about the machine are simulated", async () => {
  const lines = await linesOf(`
    import os from "node:os";
    performance.mark("start");
    await new Promise((resolve) => setTimeout(resolve, 30_000));
    console.log(new Intl.DateTimeFormat(undefined, { timeStyle: "medium", hour12: false }).format().slice(3));
    console.log(new Date().toISOString().slice(0, 19), Date().slice(0, 33));
    const seconds = [process.uptime(), new Event("x").timeStamp / 1e3, process.hrtime()[0], Number(process.hrtime.bigint()) / 1e9];
    seconds.push(performance.measure("wait", "start").duration / 1e3);
    console.log(seconds.map(Math.round).join());
    console.log(process.pid, os.hostname(), Object.keys(process.env).join(), (1234.5).toLocaleString());`);
  expect(lines).toEqual([
    "00:30",
    "2026-01-01T00:00:30 Thu Jan 01 2026 00:00:30 GMT+0000",
    "30,30,30,30,30",
    "100 n1 PATH,HOME,TZ,NODE,PORT,ANTITHESIS_SDK_LOCAL_OUTPUT,ANTITHESIS_OUTPUT_DIR 1,234.5",
  ]);
});

test("measurements that tracers report are the same in every run", async () => {
  const program = `
    import os from "node:os";
    import v8 from "node:v8";
    const measured = [process.availableMemory(), process.memoryUsage(), process.resourceUsage(), os.freemem()];
    console.log(JSON.stringify([measured, v8.getHeapStatistics(), performance.eventLoopUtilization()]));`;
  expect(await linesOf(program)).toEqual(await linesOf(program));
});

test("AsyncLocalStorage keeps its store across timers, sockets and awaits", async () => {
  const lines = await linesOf(`
    import { AsyncLocalStorage } from "node:async_hooks";
    import net from "node:net";
    const storage = new AsyncLocalStorage();
    const print = () => console.log(storage.getStore());
    net.createServer((socket) => socket.end("x")).listen(8080);
    storage.run("socket", () => net.connect(8080).on("data", print));
    storage.run("timer", () => setTimeout(print, 100));
    storage.run("await", async () => print(await new Promise((resolve) => setTimeout(resolve, 200))));`);
  expect(lines).toEqual(["socket", "timer", "await"]);
});

test("a loop of immediates that waits for the clock ends", async () => {
  const lines = await linesOf(`
    const end = Date.now() + 20;
    while (Date.now() < end) await new Promise(setImmediate);
    console.log("done");`);
  expect(lines).toEqual(["done"]);
});

test("nothing has an effect after process.exit", async () => {
  const { lines, endings } = await runPrograms(`
    process.on("exit", (code) => console.log("exit", code));
    queueMicrotask(() => console.log("microtask"));
    setTimeout(() => console.log("timer"));
    try { process.exit(3); } catch { console.log("caught"); } finally { console.log("finally"); }`);
  expect({ lines, endings }).toEqual({ lines: ["exit 3"], endings: ["exited with status 3"] });
});

test("a node that is killed with open HTTP connections is collected", async () => {
  const references: WeakRef<object>[] = [];
  const key = Symbol.for("faultline.test.watch");
  const { WeakRef: RealWeakRef } = globalThis;
  Reflect.set(globalThis, key, (state: object) => references.push(new RealWeakRef(state)));
  await runPrograms({
    files: {
      "main.mjs": `
        import { AsyncLocalStorage } from "node:async_hooks";
        import http from "node:http";
        const state = {};
        globalThis[Symbol.for("faultline.test.watch")](state);
        new AsyncLocalStorage().run(state, () => http.createServer(() => state).listen(8080));
        http.get("http://localhost:8080", () => state);
        fetch("http://localhost:8080").then(() => state);`,
    },
    async drive(cluster, wait) {
      for (let count = 0; count < 10; count++) {
        await wait(100);
        await cluster.processes.kill("n1");
        await cluster.processes.restart("n1");
      }
    },
  });
  Reflect.deleteProperty(globalThis, key);
  await new Promise(setImmediate);
  collectGarbage();
  expect(references).toHaveLength(10);
  // V8's inline caches may keep the latest objects that they saw.
  expect(references.filter((reference) => reference.deref()).length).toBeLessThanOrEqual(2);
});

test("a restart evaluates every imported module again", async () => {
  const { lines } = await runPrograms({
    files: {
      "main.mjs":
        'import { next } from "./a.mjs"; import b from "./b.cjs"; console.log(next(), ++b.count);',
      "a.mjs": "let count = 0; export const next = () => ++count;",
      "b.cjs": "exports.count = 0;",
    },
    async drive(cluster, wait) {
      await wait(100);
      await cluster.processes.restart("n1");
      await wait(100);
    },
  });
  expect(lines).toEqual(["1 1", "1 1"]);
});

test("each node has its own globals", async () => {
  const { lines } = await runPrograms({
    files: {
      "main.mjs": `
        console.log(typeof owner, "owner" in globalThis);
        globalThis.owner = global.process.env.NODE;
        if (owner === "n1") globalThis.fetch = () => "replaced";
        setTimeout(() => console.log(owner, globalThis.owner, fetch.length), 100);`,
    },
    nodeCount: 2,
  });
  expect(lines.toSorted()).toEqual([
    "n1 n1 n1 0",
    "n1 undefined false",
    "n2 n2 n2 1",
    "n2 undefined false",
  ]);
  expect("owner" in globalThis).toBe(false);
});

test("errors, buffers and clones belong to the realm of the program", async () => {
  const lines = await linesOf(`
    import assert from "node:assert";
    try { new URL("?"); } catch (error) { console.log(error instanceof Error, Buffer.alloc(1) instanceof Uint8Array); }
    assert.deepStrictEqual(structuredClone({ list: [new Date(0)] }), { list: [new Date(0)] });`);
  expect(lines).toEqual(["true true"]);
});

test("garbage collection cannot be observed", async () => {
  const { lines } = await runPrograms({
    files: {
      "main.mjs": `
        const registry = new FinalizationRegistry(() => console.log("finalized"));
        registry.register({}, 1);
        const reference = new WeakRef({});
        setTimeout(() => console.log(reference.deref(), typeof registry), 1_000);`,
    },
    async drive(_, wait) {
      await wait(100);
      // This waits outside the simulation, which ends the job in which V8 keeps new weak references alive.
      await crypto.subtle.digest("SHA-256", Buffer.alloc(1));
      collectGarbage();
      await wait(2_000);
    },
  });
  expect(lines).toEqual(["{} object"]);
});
