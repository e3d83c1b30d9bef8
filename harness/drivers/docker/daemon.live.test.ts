import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type RequestListener, type Server } from "node:http";
import { createServer as createTcpServer, Socket, type Server as TcpServer } from "node:net";
import os, { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, afterEach, beforeEach, expect, it, vi } from "vitest";
import { HarnessError } from "../../core/errors.ts";
import { connectDaemon } from "./daemon.ts";

const folder = mkdtempSync(path.join(tmpdir(), "faultline-engine-"));
// Each test gets a new socket, because connections to an old one may stay open.
let socket = "";
let sockets = 0;
const servers: (Server | TcpServer)[] = [];
const VERSION = { Version: "27.1.0", ApiVersion: "1.46" };
const INFO = {
  KernelVersion: os.release(),
  CgroupVersion: "2",
  OSType: "linux",
  Architecture: "aarch64",
};

beforeEach(() => {
  socket = path.join(folder, `docker${sockets++}.sock`);
});
afterEach(async () => {
  for (const server of servers.splice(0)) {
    if ("closeAllConnections" in server) server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
  }
});
afterAll(() => rmSync(folder, { recursive: true }));

it("tutorial: finds the daemon and reads its version and configuration", async () => {
  await listen(daemon(VERSION, INFO));
  const { docker, ...facts } = await connectDaemon({ DOCKER_HOST: `unix://${socket}` });
  expect(facts).toEqual({
    endpoint: `unix://${socket}`,
    host: "127.0.0.1",
    version: "27.1.0",
    apiVersion: "1.46",
    kernel: os.release(),
    platform: "linux/arm64",
    cgroupVersion: "2",
    isLocal: true,
    isPodman: false,
    isRootless: false,
  });
  expect(await docker.version()).toEqual(VERSION);
});

it("uses the daemon's API version, or the newest supported one if that is older", async () => {
  for (const [ApiVersion, path] of [
    ["1.46", "/v1.46/info"],
    ["1.99", "/v1.50/info"],
  ]) {
    const requested: (string | undefined)[] = [];
    const answer = daemon({ ...VERSION, ApiVersion }, INFO);
    const port = await listen((request, response) => {
      requested.push(request.url);
      answer(request, response);
    }, 0);
    await connectDaemon({ DOCKER_HOST: `127.0.0.1:${port}` });
    expect(requested).toEqual(["/version", path]);
  }
});

it("detects Podman and a rootless daemon", async () => {
  const components = [{ Name: "Podman Engine", Version: "5.4.2" }, { Name: "Conmon" }];
  const info = { ...INFO, SecurityOptions: ["name=seccomp,profile=default", "name=rootless"] };
  await listen(daemon({ ...VERSION, Components: components }, info));
  const found = await connectDaemon({ DOCKER_HOST: `unix://${socket}` });
  expect(found).toMatchObject({ isPodman: true, isRootless: true });
});

it("treats a daemon in a virtual machine or on the network as not local", async () => {
  await listen(daemon(VERSION, { ...INFO, KernelVersion: "6.6.12-linuxkit" }));
  const inMachine = await connectDaemon({ DOCKER_HOST: `unix://${socket}` });
  expect(inMachine).toMatchObject({ isLocal: false, host: "127.0.0.1" });
  const port = await listen(daemon(VERSION, INFO), 0);
  const remote = await connectDaemon({ DOCKER_HOST: `tcp://localhost:${port}` });
  expect(remote).toMatchObject({ isLocal: false, host: "localhost" });
});

it("says how to start Docker if the socket is missing", async () => {
  const error = await failure(`unix://${socket}`);
  expect(error.message).toBe(
    `Cannot use the Docker daemon: the socket does not exist (unix://${socket}, from DOCKER_HOST).`,
  );
  expect(error.hint).toContain("sudo systemctl start docker");
});

it("says how to start Docker if the connection is refused", async () => {
  const port = await listen(daemon(VERSION, INFO), 0);
  await new Promise((resolve) => servers.pop()?.close(resolve));
  const error = await failure(`tcp://127.0.0.1:${port}`);
  expect(error.message).toContain("the connection was refused");
  expect(error.hint).toContain("sudo systemctl start docker");
});

it("says how to start Docker if the socket path is a regular file", async () => {
  writeFileSync(socket, "");
  const error = await failure(`unix://${socket}`);
  expect(error.message).toMatch(/connection was refused|not a socket/);
  expect(error.hint).toContain("sudo systemctl start docker");
});

it("says how to get permission to use the socket", async ({ onTestFinished }) => {
  await listen(daemon(VERSION, INFO));
  chmodSync(socket, 0);
  // Root can use any socket, so switch users, but only to connect: other users may be unable to read this repository.
  const { connect } = Socket.prototype;
  const spy = vi.spyOn(Socket.prototype, "connect").mockImplementation(function (...args) {
    const user = process.geteuid();
    if (user === 0) process.seteuid(65_534);
    try {
      return connect.apply(this, args);
    } finally {
      process.seteuid(user);
    }
  });
  onTestFinished(() => spy.mockRestore());
  const error = await failure(`unix://${socket}`);
  expect(error.message).toContain("permission denied");
  expect(error.hint).toContain("usermod -aG docker");
});

it("times out", async () => {
  await listen(() => {});
  const error = await failure(`unix://${socket}`, 200);
  expect(error.message).toContain("no response within 200 ms");
});

it("times out on the second request", async () => {
  await listen((request, response) => {
    if (request.url?.startsWith("/version")) response.end(JSON.stringify(VERSION));
  });
  expect((await failure(`unix://${socket}`, 500)).message).toContain("no response within 2000 ms");
});

it.each([
  ["a page", (_: unknown, response: { end(text: string): void }) => response.end("<html>")],
  ["other JSON", daemon({ version: 3 }, INFO)],
  ["an unknown cgroup version", daemon(VERSION, { ...INFO, CgroupVersion: "" })],
])("rejects %s as a daemon's response", async (_, listener) => {
  await listen(listener);
  const error = await failure(`unix://${socket}`);
  expect(error.message).toContain("does not look like Docker's");
  expect(error.hint).toContain("DOCKER_HOST");
});

it("rejects a server that uses another protocol", async () => {
  const server = createTcpServer((connection) => {
    connection.write("SSH-2.0-OpenSSH_9.2\r\n");
    connection.destroySoon();
  });
  const port = await listening(server, 0);
  const error = await failure(`tcp://127.0.0.1:${port}`);
  expect(error.message).toContain("Cannot use the Docker daemon: ");
  expect(error.hint).toContain("docker info");
});

it("reports the daemon's error message", async () => {
  await listen((_, response) => response.writeHead(503).end(JSON.stringify({ message: "busy" })));
  expect((await failure(`unix://${socket}`)).message).toContain("busy");
});

it("reports that the daemon requires TLS", async () => {
  const text = "Client sent an HTTP request to an HTTPS server.\n";
  const port = await listen((_, response) => response.writeHead(400).end(text), 0);
  const error = await failure(`tcp://127.0.0.1:${port}`);
  expect(error.message).toContain("accepts only TLS");
  expect(error.hint).toContain("DOCKER_TLS_VERIFY=1");
});

it("reports that the daemon does not support TLS", async () => {
  const port = await listen(daemon(VERSION, INFO), 0);
  const error = await failure(`https://127.0.0.1:${port}`);
  expect(error.message).toContain("TLS failed");
  expect(error.hint).toContain("DOCKER_CERT_PATH");
});

it("refuses a daemon that is too old or does not run Linux containers", async () => {
  await listen(daemon({ Version: "18.09.1", ApiVersion: "1.39" }, INFO));
  const old = await failure(`unix://${socket}`);
  expect(old.message).toContain("version 18.09.1 supports API 1.39, but Faultline needs 1.41");
  await listen(daemon(VERSION, { ...INFO, OSType: "windows" }), 0).then(async (port) => {
    const windows = await failure(`tcp://127.0.0.1:${port}`);
    expect(windows.message).toContain("set up for windows containers");
  });
});

it("names a host that cannot be resolved", async () => {
  // A name with an empty label is invalid, so no DNS query is sent.
  const error = await failure("tcp://no..host:2375");
  expect(error.message).toContain("tcp://no..host:2375");
  expect(error.hint).toMatch(/tcp:\/\/no\.\.host:2375|docker info/);
});

function daemon(version: unknown, info: unknown): RequestListener {
  return (request, response) => {
    const answer = request.url?.endsWith("/version") ? version : info;
    response.setHeader("content-type", "application/json").end(JSON.stringify(answer));
  };
}

function listen(listener: RequestListener, where: string | number = socket): Promise<number> {
  return listening(createServer(listener), where);
}

/** Returns the port. */
async function listening(server: Server | TcpServer, where: string | number): Promise<number> {
  servers.push(server);
  const place = typeof where === "string" ? { path: where } : { port: where, host: "127.0.0.1" };
  await new Promise<void>((resolve) => server.listen(place, () => resolve()));
  const address = server.address();
  return typeof address === "object" && address !== null ? address.port : 0;
}

async function failure(dockerHost: string, timeoutMs?: number): Promise<HarnessError> {
  const error = await connectDaemon({ DOCKER_HOST: dockerHost }, timeoutMs).then(
    () => null,
    (thrown: unknown) => thrown,
  );
  if (!(error instanceof HarnessError)) throw new Error(`no HarnessError: ${error}`);
  expect(error.exitCode).toBe(255);
  return error;
}
