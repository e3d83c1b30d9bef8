import { expect, test } from "vitest";
import { storeProject } from "./testing/stale-store.ts";

const MISTAKES = `count: 2,
  sharesNetwork: true,
  tolerates: [],
  workloads: ["register", "sessions"],
  isLeader: () => true,
  administration: { members: async () => ["1"], maintenance: { fine() {}, broken: () => Promise.reject(new Error("no table")) } },
  client: httpClient({
    cas: () => ({ path: "/values/none" }),
    delte: () => ({ path: "/" }),
    read: () => ({ path: "/health" }),`;

test("--try names each mistake in a definition", async () => {
  const { faultline } = storeProject((config) =>
    config.replace(/client: httpClient.*\n.*/, `recoveryTimeout: 1, ${MISTAKES}`),
  );
  const { exitCode, stderr, stdout } = await faultline("doctor", "my-kv", "--try", "--json");
  expect(exitCode, stderr).toBe(255);
  expect(Object.fromEntries(JSON.parse(stdout).map((it) => [it.name, it]))).toMatchObject({
    read: { state: "missing", message: expect.stringContaining('the string "ok"') },
    "never called": { message: "delte" },
    isLeader: { state: "limited" },
    members: { state: "missing" },
    fine: { state: "ok" },
    broken: { state: "missing", message: "no table" },
    "to test more": { state: "limited" },
  });
});

/** Runs `doctor --try` on one node of the store, after this code has run in its process. */
async function findingsAfter(code) {
  const { faultline } = storeProject((config) =>
    config.replace(
      /command: .*/,
      `count: 1, tolerates: [], command: ["node", "-e", ${JSON.stringify(`${code}; import("./server.mjs")`)}],`,
    ),
  );
  const { exitCode, stdout } = await faultline("doctor", "my-kv", "--try", "--json");
  return { exitCode, findings: JSON.parse(stdout) };
}

test("--try names a full disk, although the server neither exits nor becomes ready", async () => {
  const { exitCode, findings } = await findingsAfter(
    `console.error("fallocate wal: No space left on device"); Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0)`,
  );
  expect(exitCode).toBe(255);
  expect(findings).toMatchObject([{ name: "disk", fix: expect.stringContaining("diskMegabytes") }]);
});

test("--try gives a server time to serve its first write", { tags: ["nightly"] }, async () => {
  const { exitCode, findings } = await findingsAfter(`
    const { emit } = http.Server.prototype;
    let warmAt;
    http.Server.prototype.emit = function (event, request, response) {
      const isCold = event === "request" && request.method === "PUT" && Date.now() < (warmAt ??= Date.now() + 8000);
      return isCold ? response.writeHead(503).end() : emit.apply(this, arguments);
    }`);
  expect(findings.filter(({ state }) => state === "missing")).toEqual([]);
  expect(exitCode).toBe(0);
});
