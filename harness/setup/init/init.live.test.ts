import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { afterEach, beforeEach, expect, test } from "vitest";
import { compiledEntry } from "../../node/compiled-entry.ts";

let folder = "";
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "faultline-init-"));
});
afterEach(() => rmSync(folder, { recursive: true }));

const faultline = (...args) =>
  execa(process.execPath, [compiledEntry("harness/cli/main.js"), ...args], {
    cwd: folder,
    reject: false,
    all: true,
  });
const run = (name) =>
  faultline(
    "run",
    name,
    "--node-count",
    "2",
    "--time-limit",
    "2",
    "--nemesis",
    "none",
    "--seed",
    "1",
  );

test("in an empty folder, writes a runnable example that shows a bug", async () => {
  expect((await faultline("init")).all).toContain("npx faultline run my-service");
  const { all, exitCode } = await run("my-service");
  expect(exitCode, all).toBe(1);
  const again = await faultline("init");
  expect([again.exitCode, again.all]).toEqual([254, expect.stringContaining("already exists")]);
});

test("starts an existing program unchanged", async () => {
  const server = `
    const values = new Map();
    require("node:http").createServer(async (request, response) => {
      let body = "";
      for await (const chunk of request) body += chunk;
      if (request.method === "PUT") values.set(request.url, body);
      response.writeHead(values.has(request.url) ? 200 : 404).end(values.get(request.url));
    }).listen(process.env.PORT, process.env.HOST);`;
  writeFileSync(join(folder, "server.js"), server);
  writeFileSync(join(folder, "package.json"), '{"scripts":{"start":"node server.js"}}');
  await faultline("init");
  const args = ["--node-count", "1", "--time-limit", "2", "--nemesis", "none", "--seed", "1"];
  const { all, exitCode } = await faultline("run", "my-service", ...args);
  expect(exitCode, all).toBe(0);
});
