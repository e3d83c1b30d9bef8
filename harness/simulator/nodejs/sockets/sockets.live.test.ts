import { fileURLToPath } from "node:url";
import { execaNode } from "execa";
import { expect, test } from "vitest";
import { runInFolder } from "../testing/run-programs.ts";

const FIXTURES = fileURLToPath(new URL("../fixtures/", import.meta.url));

const CONTRACT = [
  'order of events: ["opening","connect","ready","finish","data","end","close","closed",1,1]',
  'addresses: ["127.0.0.1","IPv4",true,true]',
  'half-open connection: "still writable"',
  'closed port: ["ECONNREFUSED","connect",true]',
  'port in use: ["EADDRINUSE","listen"]',
  'reset: ["ECONNRESET","read"]',
  'write after the peer has closed: "EPIPE"',
  "back pressure: [true,true]",
  'close with unread data: "ECONNRESET"',
  "largest chunk: 65536",
  'onread: ["he","ll","o"]',
  'custom lookup: "found"',
  'timeouts of an HTTP server: ["408","408"]',
  'reused buffer: "ab"',
  "idle timeout: false",
  'server waits for its connections: ["ending","closed"]',
  'reconnect: "hellohello"',
  'keep-alive: ["ok",false,true,"ok",true,true]',
  'fetch of a compressed stream: [true,201,"echo","echo"]',
  'fetch that times out: "TimeoutError"',
  'fetch from a server that hangs up: ["fetch failed","UND_ERR_SOCKET"]',
  'http.get from a server that hangs up: "socket hang up"',
];

test("real sockets keep the contract", async () => {
  const { stdout } = await execaNode(`${FIXTURES}socket-contract.mjs`, {
    nodeOptions: [],
    lines: true,
  });
  expect(stdout).toEqual(CONTRACT);
});

test.each([1, 2, 3])("simulated sockets keep the contract with seed %i", async (seed) => {
  const { lines, endings } = await runInFolder(FIXTURES, {
    files: { "socket-contract.mjs": "" },
    seed,
  });
  expect(lines).toEqual(CONTRACT);
  expect(endings).toEqual(["exited with status 0"]);
});
