import { once } from "node:events";
import { connect, createServer } from "node:net";
import { buffer } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { Tunnel } from "./tunnel.ts";

async function listen(onSocket) {
  const server = createServer({ allowHalfOpen: true }, onSocket).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  return server;
}

async function connectThroughTunnel(port) {
  const near = new Tunnel((line) => far.receive(line.trimEnd()));
  const far = new Tunnel((line) => near.receive(line.trimEnd()));
  const entrance = await listen((socket) => near.forward(socket, "127.0.0.1", port));
  return connect(entrance.address().port, "127.0.0.1");
}

test("carries bytes both ways, also after the client has ended its side", async () => {
  const server = await listen((socket) => socket.pipe(socket));
  const sent = Buffer.from(Array.from({ length: 300_000 }, (_, index) => index % 251));
  const client = await connectThroughTunnel(server.address().port);
  expect((await buffer(client.end(sent))).equals(sent)).toBe(true);
});

test("closes a connection that the node refuses", async () => {
  const server = await listen(() => {});
  const { port } = server.address();
  await once(server.close(), "close");
  expect(await buffer(await connectThroughTunnel(port))).toHaveLength(0);
});
