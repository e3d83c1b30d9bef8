import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { defineSystem } from "./define-system.ts";
import { run } from "./run.ts";

const out = mkdtempSync(join(tmpdir(), "faultline-addresses-"));
let last = 0;
/** Two nodes, one memory: it gives each id twice when it is asked to. */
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

test("clients alone look for mistakes of nodes of which only the addresses are known", async () => {
  expect(await run({ ...options, system: idsAt("/twice") })).toMatchObject({ valid: false });
  expect(await run({ ...options, system: idsAt("/") })).toMatchObject({ valid: true });
});

test("nothing can be done to them, and that is said before the start", async () => {
  const asked = { ...options, system: idsAt("/"), nemesis: ["kill"] };
  await expect(run(asked)).rejects.toThrow(
    "The fault 'kill' is not possible here: only the addresses of these nodes are known",
  );
});

test("an address that is none is told with its cure", async () => {
  addresses = ["127.0.0.1"];
  await expect(run({ ...options, system: idsAt("/") })).rejects.toMatchObject({
    message: "'127.0.0.1' is no address",
    hint: expect.stringContaining("10.0.0.1:8080"),
  });
});
