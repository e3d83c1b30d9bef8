import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { createRealClock } from "../../core/time/real-clock.ts";
import { createDockerCluster } from "./docker-cluster.ts";
import { ensureImageWithFolder } from "./images/server-image.ts";
import { dockerForTests } from "./testing/docker-for-tests.ts";

/** Under the user's home folder, like real server installations. */
const cache = join(homedir(), ".cache", "faultline");
mkdirSync(cache, { recursive: true });
const folder = mkdtempSync(join(cache, "test-"));
const { daemon, image } = await dockerForTests();
const images = [];
let cluster = null;
afterAll(async () => {
  await cluster?.stop();
  for (const name of images) await daemon.docker.getImage(name).remove();
  rmSync(folder, { recursive: true });
});

it("nodes run the programs from one folder, and from another after an upgrade", async () => {
  let url = "";
  const server = {
    kind: "server",
    // Run as a non-root user, which normally cannot read root's home.
    command: () => ["setpriv", "--reuid=1000", "--clear-groups", "tells-version"],
    ports: { client: 8080 },
    ready: async (endpoint) => {
      url = endpoint.url;
      return (await fetch(url)).ok;
    },
    client: { open: () => ({}) },
  };
  const version = async () => (await fetch(url)).text();
  const [first, second] = [await imageOf("1"), await imageOf("2")];
  cluster = createDockerCluster({
    daemon,
    image,
    nodes: ["n1"],
    dataRoot: mkdtempSync(join(tmpdir(), "faultline-upgrade-")),
    seed: 1,
    clock: createRealClock(),
    server: { ...server, image: first },
    upgraded: { server: { ...server, image: second }, settings: {} },
  });
  await cluster.start();
  expect(await version()).toBe("1");
  expect(await cluster.nodeFaults.inject("n1", { kind: "upgrade" })).toMatchObject({ holds: true });
  expect(await version()).toBe("2");
  await cluster.processes.kill("n1");
  await cluster.processes.restart("n1");
  expect(await version()).toBe("2");
});

async function imageOf(version) {
  const bin = join(folder, version, "bin");
  mkdirSync(bin, { recursive: true });
  const program = `process.on("SIGTERM", () => process.exit());
    require("node:http").createServer((_, response) => response.end("${version}")).listen(8080);`;
  const script = `#!/bin/sh\nexec node -e '${program}'\n`;
  writeFileSync(join(bin, "tells-version"), script, { mode: 0o755 });
  const building = { daemon, onProgress: () => {} };
  images.push(await ensureImageWithFolder(building, image, join(folder, version)));
  return images.at(-1);
}
