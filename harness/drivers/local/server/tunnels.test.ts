import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { acceptTunnel, openTunnels } from "./tunnels.ts";

test("a client that ends its side of the connection still gets the response", async () => {
  const folder = mkdtempSync(join(tmpdir(), "faultline-tunnels-"));
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    socket.resume().on("end", () => setTimeout(() => socket.end("imok"), 20));
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const node = { name: "n1", host: "127.0.0.1", port: server.address().port };
  acceptTunnel(folder, node);
  const tunnels = openTunnels(folder);
  onTestFinished(() => {
    tunnels.close();
    server.close();
    rmSync(folder, { recursive: true });
  });
  expect(await text(connect(await tunnels.portOf(node), "127.0.0.1").end("ruok"))).toBe("imok");
});
