import { expect, test } from "vitest";
import { PERFECT_LINKS } from "../../cluster/cluster.ts";
import { runPrograms, type Scenario } from "../nodejs/testing/run-programs.ts";

/** n2 sends its time to n1 once a second, half a second past the second. Both print what happens to the connection. */
const SENDER = `
  import net from "node:net";
  const second = () => Math.floor(Date.now() / 1_000) % 100;
  const watch = (socket) =>
    socket.on("end", () => console.log("end at", second())).on("error", ({ code }) => console.log(code, "at", second()));
  net.createServer((socket) => watch(socket).on("data", (data) => {
    for (const sent of String(data)) console.log("got", sent, "at", second());
  })).listen(8080);
  if (process.env.NODE === "n2") setTimeout(() => {
    const socket = watch(net.connect(8080, "n1")).resume();
    setInterval(() => socket.writable && socket.write(String(second())), 1_000);
  }, 500);`;

/** Injects a fault at 2 s, heals it at 4 s, and ends at 5 s. Returns what was printed after the first message. */
async function during(inject: Scenario["drive"], heal: Scenario["drive"] = async () => {}) {
  const { lines } = await runPrograms({
    files: { "main.mjs": SENDER },
    nodeCount: 2,
    async drive(cluster, wait) {
      await wait(2_000);
      expect(await inject(cluster, wait)).toMatchObject({ holds: true });
      await wait(2_000);
      await heal(cluster, wait);
      await wait(1_000);
    },
  });
  expect(lines[0]).toBe("n1 got 1 at 1");
  return lines.slice(1);
}

const HELD = ["n1 got 2 at 4", "n1 got 3 at 4", "n1 got 4 at 4"];

test("a partition holds data back, in one direction, and loses none", async () => {
  const cut = (deaf: string, unheard: string) =>
    during(
      ({ network }) => network.partition(new Map([[deaf, new Set([unheard])]])),
      ({ network }) => network.heal(),
    );
  expect(await cut("n1", "n2")).toEqual(HELD);
  expect(await cut("n2", "n1")).toEqual(["n1 got 2 at 2", "n1 got 3 at 3", "n1 got 4 at 4"]);
});

test("a partition counts only the packets that it drops", async () => {
  const counts = [];
  for (const [deaf, unheard] of [
    ["n1", "n2"],
    ["n2", "n1"],
  ])
    await during(
      ({ network }) => network.partition(new Map([[deaf, new Set([unheard])]])),
      async ({ network }) => counts.push((await network.heal()).droppedTraffic),
    );
  // The write at 2.5 s, and three retransmissions.
  expect(counts).toEqual([4, 0]);
});

test("a paused node handles its events when it resumes", async () => {
  const lines = await during(
    ({ processes }) => processes.pause("n1"),
    ({ processes }) => processes.resume("n1"),
  );
  expect(lines).toEqual(HELD);
});

test("peers see a kill at once, and a power loss only when the machine is back", async () => {
  expect(await during(({ processes }) => processes.kill("n1"))).toEqual(["n2 end at 2"]);
  const losePower = ({ processes }) => processes.losePower("n1");
  expect(await during(losePower)).toEqual([]);
  const lines = await during(losePower, ({ processes }) => processes.restart("n1"));
  expect(lines).toEqual(["n2 ECONNRESET at 4"]);
});

test("reset breaks both ends of a connection", async () => {
  const lines = await during(({ nodeFaults }) => nodeFaults.inject("n1", { kind: "reset" }));
  expect(lines.toSorted()).toEqual(["n1 ECONNRESET at 2", "n2 ECONNRESET at 2"]);
});

test("packet delays what a node sends, and keeps its order", async () => {
  const conditions = { ...PERFECT_LINKS, latency: { kind: "constant", meanMs: 1_000 } };
  const lines = await during(
    ({ nodeFaults }) => nodeFaults.inject("n2", { kind: "packet", conditions }),
    ({ nodeFaults }) => nodeFaults.heal("n2", "packet"),
  );
  expect(lines).toEqual(["n1 got 2 at 3", "n1 got 3 at 4", "n1 got 4 at 4"]);
});

test("clock moves the wall clock of one node, but not its timers", async () => {
  const lines = await during(
    ({ nodeFaults }) => nodeFaults.inject("n1", { kind: "clock", offsetMs: 30_000, driftPpm: 0 }),
    ({ nodeFaults }) => nodeFaults.heal("n1", "clock"),
  );
  expect(lines).toEqual(["n1 got 2 at 32", "n1 got 3 at 33", "n1 got 4 at 4"]);
});

test.each([
  ["", "was ended by SIGTERM"],
  ['process.on("SIGTERM", () => server.close());', "exited with status 0"],
  ['process.on("SIGTERM", () => {});', "was killed"],
])("terminate with the handler '%s' ends a node that %s", async (handler, ending) => {
  const { endings, incidents } = await runPrograms({
    files: {
      "main.cjs": `const server = require("http").createServer((_, response) => response.end()).listen(8080); ${handler}`,
    },
    async drive({ processes }, wait) {
      await wait(100);
      await (await fetch("http://n1:8080")).text();
      await processes.terminate("n1");
    },
  });
  expect({ endings, incidents }).toEqual({ endings: [ending], incidents: [] });
});

test("a full disk that crashed a node is healed only once the node starts again", async () => {
  const program = `
    import fs from "node:fs";
    fs.appendFileSync("starts", "x");
    if (fs.statSync("starts").size === 2) process.exit(1);
    setInterval(() => fs.appendFileSync("log", "x".repeat(5_000)), 100);`;
  await runPrograms({
    files: { "main.mjs": program },
    ready: () => new Promise((resolve) => setTimeout(resolve, 500, true)),
    async drive({ nodeFaults }, wait) {
      await nodeFaults.inject("n1", { kind: "disk-full" });
      await wait(1_000);
      expect(await nodeFaults.heal("n1", "disk-full")).toMatchObject({ holds: false });
      expect(await nodeFaults.heal("n1", "disk-full")).toMatchObject({
        holds: true,
        evidence: { state: "running" },
      });
    },
  });
});
