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
