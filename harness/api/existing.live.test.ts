import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { defineSystem } from "./define-system.ts";
import { run } from "./run.ts";

const out = mkdtempSync(join(tmpdir(), "faultline-addresses-"));
let last = 0;
/** Two nodes that share a counter. The path /twice returns each ID twice. */
const servers = [1, 2].map(() =>
  createServer((request, response) => {
    response.end(JSON.stringify(request.url === "/twice" ? Math.floor(last++ / 2) : last++));
  }),
);
let addresses = [];

beforeAll(async () => {
  for (const server of servers)
    await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  addresses = servers.map((server) => `http://127.0.0.1:${server.address().port}`);
});
afterAll(() => {
  for (const server of servers) server.close();
  rmSync(out, { recursive: true });
});

const idsAt = (path) =>
  defineSystem({
    name: "ids",
    existing: { addresses },
    // The servers share this process, and a busy machine can delay them for seconds.
    callTimeout: 20,
    client: class {
      constructor(node) {
        this.node = node;
      }
      async generate() {
        return (await fetch(`${this.node.url}${path}`)).json();
      }
    },
  });
const options = { workload: "unique-ids", nemesis: "none", timeLimit: 2, out };

test("nodes given by address are tested without faults", async () => {
  const duplicates = await run({ ...options, system: idsAt("/twice") });
  expect(duplicates.valid, duplicates.summary).toBe(false);
  const unique = await run({ ...options, system: idsAt("/") });
  expect(unique.valid, unique.summary).toBe(true);
});

test("faults on nodes given by address are rejected before the run starts", async () => {
  const requested = { ...options, system: idsAt("/"), nemesis: ["kill"] };
  await expect(run(requested)).rejects.toThrow(/'kill' is not supported here: .*addresses/);
});

test("an invalid address is rejected with a hint", async () => {
  addresses = ["127.0.0.1"];
  await expect(run({ ...options, system: idsAt("/") })).rejects.toMatchObject({
    message: expect.stringContaining("'127.0.0.1'"),
    hint: expect.stringContaining("10.0.0.1:8080"),
  });
});
