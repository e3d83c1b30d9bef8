import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { compiledEntry } from "../../node/compiled-entry.ts";
import { runWithoutRoot } from "./testing/without-root.ts";

const API = JSON.stringify(pathToFileURL(compiledEntry("harness/api/index.js")));
const listen = (port, host) => `net.createServer().listen(${port}, ${host});`;
const ON_LOOPBACK = listen("process.env.PORT", "process.env.HOST");

/** Starts a cluster twice, with one role for each program, and returns the warnings. */
async function warningsOf(programs, use = "() => {}") {
  const roles = Object.entries(programs).map(([name, code]) => [
    name,
    { command: ["node", "-e", code], port: 8_080 },
  ]);
  const program = `
    import { defineSystem, mockService, withCluster } from ${API};
    import { createServer } from "node:net";
    // Not a node's socket.
    createServer().listen(7_999).unref();
    const roles = { ...${JSON.stringify(Object.fromEntries(roles))}, provider: mockService() };
    const system = defineSystem({ name: "shop", roles });
    for (const _ of [1, 2]) await withCluster({ system, on: "local" }, ${use});`;
  const { stderr } = await runWithoutRoot(["--input-type=module", "-e", program]);
  return stderr.split("\n").filter((line) => line.startsWith("Warning"));
}

test("one warning names each node that listens beyond loopback, and no other", async () => {
  const daemon = `require("net").createServer().listen(7002, "0.0.0.0", () => process.send(1))`;
  const warnings = await warningsOf({
    safe: `${listen(7_000, '"::ffff:127.0.0.1"')} dgram.createSocket("udp4").bind(0); ${ON_LOOPBACK}`,
    admin: `${listen(7_001)} ${ON_LOOPBACK}`,
    daemon: `child_process.spawn("node", ["-e", '${daemon}'], { detached: true, stdio: ["ipc"] }).on("message", () => { ${ON_LOOPBACK} })`,
    gossip: `dgram.createSocket("udp4").bind(7003, () => { ${ON_LOOPBACK} })`,
  });
  expect(warnings).toEqual([
    expect.stringMatching(/: admin1 on TCP 7001, daemon1 on TCP 7002, gossip1 on UDP 7003\.$/),
  ]);
});

test("a port that a node opens after its start is reported too", async () => {
  const late = `http.createServer((_, response) => net.createServer().listen(7004, () => response.end())).listen(process.env.PORT, process.env.HOST)`;
  const use = `({ nodes }) => fetch(nodes.find(({ name }) => name === "late1").url)`;
  expect(await warningsOf({ late }, use)).toEqual([expect.stringContaining("late1 on TCP 7004")]);
});
