import { expect, onTestFinished, test } from "vitest";
import { ownProject } from "./testing/own-project.ts";

/** One register for each key. It refuses requests for a while after its port has opened. */
const SERVER = `import http from "node:http";
  const values = new Map();
  let probes = 0;
  const METHODS = {
    ready: () => ++probes > 3,
    isLeader: () => process.env.NODE === "n1",
    read: (key) => values.get(key) ?? null,
    write: (key, value) => values.set(key, value) && null,
    cas: (key, from, to) => values.get(key) === from && !!values.set(key, to),
  };
  http.createServer((request, response) => {
    const [method, ...args] = JSON.parse(decodeURIComponent(request.url.slice(1)));
    if (method !== "ready" && probes <= 3) process.exit(1);
    response.end(JSON.stringify(METHODS[method](...args)));
  }).listen(process.env.PORT);`;

const CLIENT = `import { createInterface } from "node:readline";
  createInterface({ input: process.stdin }).on("line", async (line) => {
    const { id, method, params } = JSON.parse(line);
    if (id === undefined) return;
    const path = encodeURIComponent(JSON.stringify([method, ...params.args]));
    const response = await fetch(process.argv[2] + "/" + path).then((it) => it.json()).then(
      (result) => ({ result }),
      ({ message }) => ({ error: { code: 1, message } }),
    );
    console.log(JSON.stringify({ id, ...response }));
  });`;

function projectWith(program: string) {
  const config = `import { clientProgram, defineConfig, defineSystem } from "faultline";
    export default defineConfig({ systems: [defineSystem({
      name: "store",
      count: 1,
      command: ["node", "server.mjs"],
      readyTimeout: 300,
      client: clientProgram({
        command: ({ url }) => ["${program}", "client.mjs", url],
        methods: ["read", "write", "cas", "ready", "isLeader"],
      }),
      workloads: ["register"],
      claims: ["linearizable"],
      tolerates: [],
    })] });`;
  const files = { "faultline.config.ts": config, "server.mjs": SERVER, "client.mjs": CLIENT };
  const project = ownProject(new Map(Object.entries(files)));
  onTestFinished(project.remove);
  return project;
}

test("a client program says when its node is ready, and whether it leads", async () => {
  const { faultline } = projectWith("node");
  const { exitCode, stderr, stdout } = await faultline("doctor", "store", "--try", "--json");
  expect(exitCode, `${stdout}${stderr}`).toBe(0);
  const findings = JSON.parse(stdout);
  expect(findings).toContainEqual(expect.objectContaining({ name: "isLeader", message: "n1" }));
  expect(findings.map(({ name }) => name)).not.toContain("never called");
}, 120_000);

test("a program that cannot start ends the run without waiting for readiness", async () => {
  const { exitCode, stderr } = await projectWith("./absent").faultline(
    "run",
    "store",
    "--on",
    "local",
  );
  expect(stderr).toContain("ENOENT");
  expect(exitCode).toBe(255);
}, 150_000);
