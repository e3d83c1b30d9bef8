import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import os, { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { connectDaemon } from "./daemon.ts";
import { agentOverSsh } from "./daemon-over-ssh.ts";

const folder = mkdtempSync(path.join(tmpdir(), "faultline-ssh-"));
const socket = path.join(folder, "docker.sock");
const argsFile = path.join(folder, "told");
const PATH = process.env.PATH;
let server: Server;

beforeAll(async () => {
  server = createServer((request, response) => {
    const info = { KernelVersion: os.release(), CgroupVersion: "2" };
    const isVersion = request.url === "/version";
    const answer = isVersion ? { Version: "27.1.0", ApiVersion: "1.46" } : info;
    response.end(JSON.stringify(answer));
  });
  await new Promise<void>((resolve) => server.listen(socket, resolve));
  // Use only this folder, so that the machine's real ssh is not found.
  process.env.PATH = folder;
});
afterAll(async () => {
  process.env.PATH = PATH;
  server.closeAllConnections();
  await new Promise((resolve) => server.close(resolve));
  rmSync(folder, { recursive: true });
});

it("tutorial: connects to the daemon through the user's ssh program", async () => {
  ssh(`
    require("node:fs").writeFileSync(${JSON.stringify(argsFile)}, JSON.stringify(process.argv.slice(2)));
    const engine = require("node:net").connect(${JSON.stringify(socket)});
    process.stdin.pipe(engine).pipe(process.stdout);`);
  const daemon = await connectDaemon({ DOCKER_HOST: "ssh://me@lab:2222" }, 20_000);
  expect(daemon).toMatchObject({ version: "27.1.0", host: "lab", isLocal: false });
  const args = JSON.parse(readFileSync(argsFile, "utf8")).join(" ");
  expect(args).toMatch(/-l me -p 2222 -- lab docker system dial-stdio$/);
});

it("reports the error message of ssh", async () => {
  ssh(`console.error("me@lab: Permission denied (publickey)."); process.exitCode = 255;`);
  const connecting = connectDaemon({ DOCKER_HOST: "ssh://me@lab" }, 20_000);
  await expect(connecting).rejects.toThrow("Permission denied (publickey)");
});

it("reports why ssh exited, even if a write comes afterwards", async () => {
  const closed = path.join(folder, "closed");
  ssh(`
    require("node:fs").closeSync(0);
    require("node:fs").writeFileSync(${JSON.stringify(closed)}, "");
    setTimeout(() => {
      console.error("ssh: connect to host lab port 22: Connection refused");
      process.exitCode = 255;
    }, 500);`);
  const lab = { host: "lab", port: undefined, username: undefined };
  const stream = await new Promise((resolve) =>
    agentOverSsh(lab).createConnection({}, (_, it) => resolve(it)),
  );
  const failure = new Promise((resolve) => stream.once("error", resolve));
  await expect.poll(() => existsSync(closed)).toBe(true);
  stream.write("GET /version HTTP/1.1\r\n\r\n");
  expect(String(await failure)).toContain("port 22: Connection refused");
});

it("logs in at most four times at once, and reuses its connections", async () => {
  const log = path.join(folder, "logins");
  ssh(`
    const note = (mark) => require("node:fs").appendFileSync(${JSON.stringify(log)}, mark);
    note("+");
    setTimeout(() => {
      note("-");
      process.stdin.pipe(require("node:net").connect(${JSON.stringify(socket)})).pipe(process.stdout);
    }, 200);`);
  const { docker } = await connectDaemon({ DOCKER_HOST: "ssh://busy" }, 20_000);
  for (const _ of [1, 2]) await Promise.all(Array.from({ length: 7 }, () => docker.info()));
  const marks = readFileSync(log, "utf8");
  expect(marks).not.toContain("+++++");
  expect(marks.replaceAll("-", "").length).toBeLessThanOrEqual(8);
});

function ssh(program: string): void {
  const file = path.join(folder, "ssh");
  writeFileSync(file, `#!${process.execPath}\n${program}\n`);
  chmodSync(file, 0o755);
}
