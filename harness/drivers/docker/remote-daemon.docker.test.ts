import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { createRealClock } from "../../core/time/real-clock.ts";
import { openTunnelPort } from "../network/agent/tunnel.ts";
import { connectDaemon } from "./daemon.ts";
import { createDockerCluster } from "./docker-cluster.ts";
import { routeTo } from "./route.ts";
import { dockerForTests } from "./testing/docker-for-tests.ts";

const { daemon, image } = await dockerForTests();
const { docker } = daemon;

test("a socket whose networks are elsewhere needs the tunnel", async () => {
  expect(await routeTo(daemon, "127.0.0.1")).toBe("address");
  expect(await routeTo(daemon, "203.0.113.1")).toBe("tunnel");
  expect(await routeTo({ ...daemon, hostname: "elsewhere" }, "127.0.0.1")).toBe("tunnel");
});

test("a remote daemon publishes no port, gets no body with an attach, and keeps no volume of a restart", async () => {
  let sent = "";
  const proxy = await openTunnelPort((socket) => {
    const upstream = connect({ path: daemon.endpoint.replace("unix://", ""), allowHalfOpen: true });
    socket.on("data", (chunk) => {
      sent += chunk;
    });
    socket
      .on("error", () => upstream.destroy())
      .pipe(upstream)
      .on("error", () => socket.destroy())
      .pipe(socket);
  });
  const template = await docker.createContainer({
    Image: image,
    Cmd: ["true"],
    Volumes: { "/extra": {} },
  });
  const { Id: withVolume } = await template.commit();
  await template.remove({ v: true });
  const dataRoot = mkdtempSync(join(tmpdir(), "faultline-remote-"));
  let url = "";
  let discovered = "";
  const cluster = createDockerCluster({
    daemon: await connectDaemon({ DOCKER_HOST: `tcp://${proxy.host}:${proxy.port}` }),
    image,
    nodes: ["n1"],
    dataRoot,
    seed: 1,
    clock: createRealClock(),
    server: {
      kind: "server",
      image: withVolume,
      command: () => ["node", "-e", "http.createServer((it, out) => it.pipe(out)).listen(8080)"],
      ports: { client: 8080 },
      async ready(endpoint) {
        url = endpoint.url;
        const socket = connect(endpoint.address.port, endpoint.address.host);
        await once(socket, "connect");
        discovered = socket.remoteAddress;
        socket.destroy();
        return (await fetch(url)).ok;
      },
      client: { open: () => ({}) },
    },
  });
  onTestFinished(async () => {
    await cluster.stop();
    proxy.close();
    await docker.getImage(withVolume).remove({ force: true });
    rmSync(dataRoot, { recursive: true });
  });
  const echo = async () => (await fetch(url, { method: "POST", body: "hello" })).text();

  await cluster.start();
  const [node] = await docker.listContainers({ filters: { ancestor: [withVolume] } });
  const pod = await docker.getContainer(`${node.Names[0].slice(1)}-net`).inspect();
  expect.soft(pod.HostConfig.PortBindings).toEqual({});
  expect.soft(sent.includes('"stdin":true')).toBe(false);
  expect.soft(discovered).toBe("127.0.0.1");
  expect(await echo()).toBe("hello");
  await cluster.processes.kill("n1");
  await expect(echo()).rejects.toThrow();
  await cluster.processes.restart("n1");
  expect(await echo()).toBe("hello");
  const volume = docker.getVolume(node.Mounts.find((it) => it.Destination === "/extra").Name);
  await expect(volume.inspect()).rejects.toMatchObject({ statusCode: 404 });
});
