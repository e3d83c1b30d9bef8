import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { expect, onTestFinished, test } from "vitest";
import { NatsClient } from "./client.ts";
import { connectTo } from "./connection.ts";

async function startServer() {
  const folder = mkdtempSync(join(tmpdir(), "nats-"));
  const args = ["--addr", "127.0.0.1", "--port", "-1", "--jetstream", "--store_dir", folder];
  const server = execa("nats-server", args, { reject: false });
  onTestFinished(() => void server.kill());
  let log = "";
  server.stderr.on("data", (chunk) => {
    log += chunk;
  });
  await expect.poll(() => log).toContain("Server is ready");
  const node = { name: "n1", host: "127.0.0.1", port: Number(/127\.0\.0\.1:(\d+)/.exec(log)[1]) };
  return { ...node, nodes: [node], settings: {} };
}

test("a missing bucket is not mistaken for a missing key", async () => {
  const endpoint = await startServer();
  const client = new NatsClient(endpoint);
  onTestFinished(() => client.close());
  expect(await client.read("x")).toBeNull();
  await client.write("x", 1);
  expect(await client.cas("x", 1, 2, false)).toBe(true);
  expect(await client.read("x")).toBe(2);

  const connection = await connectTo(endpoint);
  await (await connection.jetstreamManager()).streams.delete("KV_faultline");
  await connection.close();
  await expect(client.read("x")).rejects.toThrow("stream not found");
  await expect(client.cas("x", 2, 3, false)).rejects.toThrow("nothing was written");
});
