import { expect, test } from "vitest";
import { realAndSimulated, runPrograms } from "../testing/run-programs.ts";

test("workers exchange messages, ports and memory, and end as in Node.js", async () => {
  const { real, simulated } = await realAndSimulated({
    "main.mjs": `
      import { once } from "node:events";
      import { Worker } from "node:worker_threads";
      globalThis.mark = 1;
      const cell = new Int32Array(new SharedArrayBuffer(4));
      const { port1, port2 } = new MessageChannel();
      const worker = new Worker(new URL("worker.cjs", import.meta.url), { workerData: { cell, port2, pid: process.pid }, transferList: [port2] });
      console.log(await once(port1, "message"));
      Atomics.store(cell, 0, 5);
      console.log(Atomics.notify(cell, 0), await once(worker, "message"));
      worker.postMessage(new Map([[1, 2]]));
      console.log(await once(worker, "exit"));
      for (const source of ["", 'throw new RangeError("planted")', "setInterval(() => {}, 9)"]) {
        const other = new Worker(source, { eval: true }).on("error", (error) => console.log(String(error)));
        if (source.startsWith("set")) other.on("online", () => other.terminate());
        console.log(await new Promise((resolve) => other.on("exit", resolve)));
      }
      new Worker("setInterval(() => {}, 9)", { eval: true }).unref();`,
    "worker.cjs": `
      const { isMainThread, parentPort, workerData: { cell, pid, port2 } } = require("node:worker_threads");
      Atomics.waitAsync(cell, 0, 0).value.then((result) => parentPort.postMessage([result, cell[0]]));
      port2.postMessage([isMainThread, typeof mark, pid === process.pid]);
      parentPort.on("message", (map) => process.exit(map.get(1)));`,
  });
  expect(simulated).toEqual(real);
});

test("a worker is paused and killed with its node", async () => {
  const source = "setInterval(() => console.log(Math.round(process.uptime())), 1_000)";
  const { lines } = await runPrograms({
    files: {
      "main.cjs": `new (require("node:worker_threads").Worker)("${source}", { eval: true });`,
    },
    async drive({ processes }, wait) {
      await wait(1_500);
      await processes.pause("n1");
      await wait(3_500);
      await processes.resume("n1");
      await wait(100);
      await processes.kill("n1");
      await wait(5_000);
    },
  });
  expect(lines).toEqual(["1", "5"]);
});

test("a transport of pino writes to the node's disk", async () => {
  const { endings, lines } = await runPrograms(`
    import { readFileSync } from "node:fs";
    import pino from "pino";
    const destination = process.env.HOME + "/log";
    const logger = pino({ transport: { target: "pino/file", options: { destination } } });
    for (const ms of [0, 100]) setTimeout(() => logger.info("after %d", ms), ms);
    setTimeout(() => console.log(...readFileSync(destination, "utf8").match(/after \\d+/g)), 200);`);
  expect({ endings, lines }).toEqual({
    endings: ["exited with status 0"],
    lines: ["after 0 after 100"],
  });
});
