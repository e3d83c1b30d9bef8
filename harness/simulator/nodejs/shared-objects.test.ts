import http from "node:http";
import { expect, test } from "vitest";
import { runPrograms } from "./testing/run-programs.ts";

/** Changes shared state in many ways, and prints for each how many changes it can see. */
const CHANGE = `
  const channels = require("node:diagnostics_channel");
  const http = require("node:http");
  function change() {
    const bump = (owner, key = "count") => (owner[key] = (owner[key] ?? 0) + 1);
    const counts = [globalThis, http, http.Server, Reflect, process.versions, require("events")].map((it) => bump(it));
    counts.push(Function("return sloppy = typeof sloppy === 'undefined' ? 1 : sloppy + 1")());
    Object.defineProperty(Array.prototype, "defined", { value: ([].defined ?? 0) + 1 });
    counts.push(++require("events").defaultMaxListeners - 10, Number(!"".red));
    String.prototype.__defineGetter__("red", () => true);
    const { emit } = http.Server.prototype;
    http.Server.prototype.emit = function (...args) { args[1]?.push?.(1); return emit.apply(this, args); };
    const channel = channels.channel("calls");
    counts.push(Number(!channel.hasSubscribers));
    channel.subscribe((calls) => calls.push(1));
    setTimeout(() => {
      const [emitted, published] = [[], []];
      new http.Server().emit("call", emitted);
      channel.publish(published);
      console.log([...counts, [].defined, Reflect.count, emitted.length, published.length].join(""));
    }, 100);
  }
  setInterval(() => {}, 1e4);`;

async function restart({ processes }, node) {
  await processes.kill(node);
  await processes.restart(node);
}

const restartBoth = async (cluster, wait) => {
  await wait(1_000);
  for (const node of ["n1", "n2"]) await restart(cluster, node);
  await wait(1_000);
};

test.each([
  ["as it starts", "change();"],
  ["in a timer", "setTimeout(change, 500);"],
])("what a process changes %s reaches no other node, start or run", async (_, statement) => {
  const scenario = { files: { "main.cjs": CHANGE + statement }, nodeCount: 2, drive: restartBoth };
  const first = await runPrograms(scenario);
  expect(first.lines.map((line) => line.slice(3))).toEqual(Array(4).fill("1".repeat(14)));
  expect(await runPrograms(scenario)).toEqual(first);
  expect([
    "defined" in [],
    "sloppy" in globalThis,
    Object.hasOwn(http.Server.prototype, "emit"),
  ]).toEqual([false, false, false]);
});

test("a program has the stack settings of Node.js, whatever a compiler or a test runner has set", async () => {
  const { prepareStackTrace, stackTraceLimit } = Error;
  const ofHost = { prepareStackTrace: () => "changed", stackTraceLimit: 50 };
  Object.assign(Error, ofHost);
  try {
    const { lines } = await runPrograms({
      files: {
        "main.cjs": `
          console.log(Error.stackTraceLimit, new Error("own").stack.split("\\n")[0]);
          Error.stackTraceLimit = 3;
          setTimeout(() => console.log(Error.stackTraceLimit), 100);
          setInterval(() => {}, 1e4);`,
      },
      drive: (_, wait) => wait(1_000),
    });
    expect(lines).toEqual(["10 Error: own", "3"]);
    expect([Error.prepareStackTrace, Error.stackTraceLimit]).toEqual(Object.values(ofHost));
  } finally {
    Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  }
});

test("a change that a process makes after many events ends with it", async () => {
  const { lines } = await runPrograms({
    files: {
      "main.cjs": `
        console.log(typeof Math.late);
        let count = 0;
        setInterval(() => { if (++count === 70) Math.late = 1; if (count === 200) console.log(Math.late); }, 1);`,
    },
    async drive(cluster, wait) {
      await wait(120);
      await restart(cluster, "n1");
      await wait(1_000);
    },
  });
  expect(lines).toEqual(["undefined", "undefined", "1"]);
  expect("late" in Math).toBe(false);
});

test("async hooks and the stores of a channel act only in their own process", async () => {
  const { lines } = await runPrograms({
    nodeCount: 2,
    files: {
      "main.cjs": `
        const { AsyncLocalStorage, createHook } = require("node:async_hooks");
        const { NODE } = process.env;
        const seen = new Set();
        createHook({ init: () => void seen.add(process.env.NODE) }).enable();
        const [channel, storage] = [require("node:diagnostics_channel").channel("stores"), new AsyncLocalStorage()];
        channel.bindStore(storage, (name) => seen.add(name) && name);
        setTimeout(() => channel.runStores(NODE, () => {}), 100);
        setTimeout(() => channel.runStores(NODE, () => console.log(storage.getStore(), ...seen)), 200);`,
    },
  });
  expect(lines.toSorted()).toEqual(["n1 n1 n1", "n2 n2 n2"]);
});

test("each start has a new pid, and the old one is unused", async () => {
  const { lines } = await runPrograms({
    files: {
      "main.cjs": `
        try { process.kill(100, 0); console.log("running"); } catch (error) { console.log(error.code); }
        process.on("SIGTERM", console.log);
        for (const signal of ["SIGWINCH", 15]) process.kill(process.pid, signal);
        setInterval(() => {}, 1e4);`,
    },
    async drive(cluster, wait) {
      await wait(100);
      await restart(cluster, "n1");
      await wait(100);
    },
  });
  expect(lines).toEqual(["running", "SIGTERM 15", "ESRCH", "SIGTERM 15"]);
});

test("the tables of MIME types are built once in each run, and other packages at each start", async () => {
  const main = `
    const marks = [require("mime-types").types, require("statuses").message];
    console.log(marks.map((it) => (it.starts = (it.starts ?? 0) + 1)).join(" "), require("mime-types").lookup("a.json"));
    setInterval(() => {}, 1e4);`;
  const drive = (cluster, wait) =>
    wait(100)
      .then(() => restart(cluster, "n1"))
      .then(() => wait(100));
  for (const _ of ["first run", "second run"])
    expect((await runPrograms({ files: { "main.cjs": main }, drive })).lines).toEqual([
      "1 1 application/json",
      "2 1 application/json",
    ]);
});
