import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { afterAll, beforeAll, expect, test } from "vitest";
import { dockerForTests } from "../drivers/docker/testing/docker-for-tests.ts";
import { packageRoot } from "../node/compiled-entry.ts";
import { defineSystem } from "./define-system.ts";
import { files, install, vitest } from "./testing/page.ts";
import { withCluster } from "./with-cluster.ts";

const SERVICES = ["kv1", "kv2", "kv3"];
const project = realpathSync(mkdtempSync(join(tmpdir(), "faultline-project-")));
/** Other runs of this test may share the Docker daemon. */
const name = `shop-${process.pid}`;
let docker = null;
let network = null;
const containers = [];

/** Creates what `docker compose up` would create from the page's file, using a local image. */
beforeAll(async () => {
  const { daemon, image } = await dockerForTests();
  docker = daemon.docker;
  install(project, { faultline: packageRoot() });
  for (const [file, text] of files)
    writeFileSync(join(project, file), text.replace('project: "shop"', `project: "${name}"`));
  network = await docker.createNetwork({ Name: name });
  for (const service of SERVICES) {
    const container = await docker.createContainer({
      Image: image,
      Cmd: ["node", "--input-type=module", "--eval", files.get("store.mjs")],
      Labels: {
        "com.docker.compose.project": name,
        "com.docker.compose.service": service,
        "com.docker.compose.container-number": "1",
      },
      HostConfig: { NetworkMode: name },
      NetworkingConfig: { EndpointsConfig: { [name]: { Aliases: [service] } } },
    });
    containers.push(container);
    await container.start();
  }
});
afterAll(async () => {
  await Promise.all(containers.map((container) => container.remove({ force: true })));
  await network?.remove();
  rmSync(project, { recursive: true });
});

const states = () =>
  Promise.all(containers.map(async (container) => (await container.inspect()).State.Status));

test("the test of a Compose project in docs/in-your-tests.md finds the stale read", {
  tags: ["nightly"],
}, async () => {
  const output = await vitest(project, "shop.test.ts");
  expect(output).toMatch(/INVALID {2}shop[\s\S]*partition \d+: all verified and healed/);
  expect(await states()).toEqual(["running", "running", "running"]);
});

test("containers are partitioned, killed and paused manually, and are left running", async () => {
  class Store {
    async read() {
      return null;
    }
  }
  const existing = { project: name, services: SERVICES };
  const system = defineSystem({ name: "shop", existing, port: 8080, client: Store });
  const seen = [];
  await withCluster(
    { system, seed: 1, out: project },
    async ({ heal, kill, nodes, partition, pause }) => {
      expect(nodes.map((node) => node.name)).toEqual(SERVICES);
      await partition(["kv1"], ["kv2", "kv3"]);
      await kill("kv2");
      await pause("kv3");
      seen.push(...(await states()));
      await heal();
      // Each node restarts while others are still down.
      await kill("kv1", "kv2", "kv3");
    },
  );
  expect(seen).toEqual(["running", "exited", "paused"]);
  expect(await states()).toEqual(["running", "running", "running"]);
  const own = { label: [`com.docker.compose.project=${name}`] };
  expect(await docker.listContainers({ all: true, filters: own })).toHaveLength(3);
  const history = readFileSync(join(project, "latest", "history.jsonl"), "utf8");
  expect(history.match(/"outcome":"healed"/g)).toHaveLength(4);
});

test("containers are left running even if the controller is killed", async () => {
  const crash = `
    import { defineSystem, withCluster } from "faultline";
    const existing = ${JSON.stringify({ project: name, services: SERVICES })};
    const system = defineSystem({ name: "shop", existing, port: 8080, client: class {} });
    await withCluster({ system, seed: 1 }, async ({ kill, partition, pause }) => {
      await partition(["kv1"], ["kv2", "kv3"]);
      await kill("kv2");
      await pause("kv3");
      process.kill(process.pid, "SIGKILL");
    });`;
  const args = ["--input-type=module", "--eval", crash];
  const { signal } = await execa(process.execPath, args, { cwd: project, reject: false });
  expect(signal).toBe("SIGKILL");
  await expect.poll(states, { timeout: 30_000 }).toEqual(["running", "running", "running"]);
  const agents = { label: ["faultline.beside"] };
  const ours = async () =>
    (await docker.listContainers({ all: true, filters: agents })).filter(({ Labels }) =>
      containers.some(({ id }) => id === Labels["faultline.beside"]),
    );
  await expect.poll(ours, { timeout: 30_000 }).toEqual([]);
  // Removing the agents also removes the partition.
  const script = "fetch('http://kv2:8080/x').then((it) => console.log(it.status))";
  const exec = await containers[0].exec({ Cmd: ["node", "--eval", script], AttachStdout: true });
  const stream = await exec.start({});
  expect(String(Buffer.concat(await stream.toArray()))).toMatch(/\d{3}/);
});

test("the error for an unknown service lists the existing ones", async () => {
  const existing = { project: name, services: ["kv9"] };
  const system = defineSystem({ name: "shop", existing, client: class {} });
  await expect(withCluster({ system, out: project }, () => {})).rejects.toMatchObject({
    message: expect.stringContaining("no running service 'kv9'"),
    hint: expect.stringMatching(/kv1.*kv2.*kv3/),
  });
});
