import { cpSync, mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { packageRoot } from "../../../harness/node/compiled-entry.ts";
import { connectTo, managerOf } from "./connection.ts";
import { nats } from "./system.ts";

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

const project = mkdtempSync(join(tmpdir(), "faultline-nats-"));
afterAll(() => rmSync(project, { recursive: true }));

/** The system, as a project gets it that has only the deprecated package. */
async function installWithDeprecated() {
  for (const name of ["dist", "package.json"])
    cpSync(join(packageRoot(), name), join(project, name), { recursive: true });
  const [all, own] = [packageRoot(), project].map((it) => join(it, "node_modules"));
  mkdirSync(own);
  for (const name of readdirSync(all))
    if (name !== "@nats-io") symlinkSync(join(all, name), join(own, name));
  return (await import(join(project, "dist/harness/api/servers.js"))).nats;
}

describe.each([
  ["@nats-io/kv", () => nats],
  ["nats", installWithDeprecated],
])("with the package %s", (name, load) => {
  let definition = null;
  beforeAll(async () => {
    ({ definition } = await load());
    expect(definition.clientPackages).toContain(name);
  });

  async function start() {
    const endpoint = await startServer();
    const client = new definition.client(endpoint);
    const connection = await connectTo(endpoint);
    onTestFinished(() => Promise.all([client.close(), connection.close()]));
    return { client, connection, streams: (await managerOf(connection)).streams };
  }

  test("a missing bucket is not mistaken for a missing key", async () => {
    const { client, streams } = await start();
    expect(await client.read("x")).toBeNull();
    await client.write("x", 1);
    expect(await client.cas("x", 1, 2, false)).toBe(true);
    expect(await client.read("x")).toBe(2);

    await streams.delete("KV_faultline");
    await expect(client.read("x")).rejects.toThrow("stream not found");
    await expect(client.cas("x", 2, 3, false)).rejects.toThrow("nothing was written");
  });

  test("a deleted key is missing from scans, and can be created again", async () => {
    const { client } = await start();
    for (const key of ["r1-a", "r1-b", "r12-a"]) await client.write(key, 1);
    await client.delete("r1-a");
    expect(await client.scan("r1-")).toEqual({ "r1-b": 1 });
    expect([await client.create("r1-a", 2), await client.create("r1-a", 3)]).toEqual([true, false]);
  });

  test("only a conflict is a definite failure", async () => {
    const { client, connection, streams } = await start();
    await client.write("x", 1);
    // The test responds in place of the stream, because only a recent cluster returns 10164.
    await streams.update("KV_faultline", { subjects: ["unused"] });
    for (const [err_code, definite] of [
      [10_071, true],
      [10_164, true],
      [10_077, undefined],
    ]) {
      const response = JSON.stringify({ error: { code: 400, err_code, description: "refused" } });
      connection.subscribe("$KV.faultline.x", {
        max: 1,
        callback: (_, it) => it.respond(response),
      });
      await connection.flush();
      expect(await client.cas("x", 1, 2, false).catch((it) => it.definite)).toBe(definite);
    }
  });

  test("a dequeue removes its element, and an error is not an empty queue", async () => {
    const { client, streams } = await start();
    await client.enqueue("q", 1);
    await expect.poll(() => client.dequeue("q")).toBe(1);
    await expect.poll(async () => (await streams.info("queue-q")).state.messages).toBe(0);
    expect(await client.dequeue("q")).toBeNull();
    await streams.delete("queue-q");
    await expect(client.dequeue("q")).rejects.toThrow();
  });
});
