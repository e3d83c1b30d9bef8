import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { writeProject } from "../simulator/nodejs/testing/run-programs.ts";
import { defineSystem, replay, run } from "./index.ts";

const ERROR = "certificate is not yet valid";
const project = writeProject({
  "clock.mjs": `
    import { createServer } from "node:http";
    if (process.argv[2]) console.error("${ERROR}");
    if (process.argv[2] === "exits") process.exit(1);
    createServer((_, response) => response.end(String(Date.now()))).listen(8080);`,
});
const out = join(project, "results");
afterAll(() => rmSync(project, { recursive: true }));

const command = ["node", join(project, "clock.mjs")];
let seen = [];
class Client {
  async read() {
    return [];
  }
  async add() {
    throw new Error("busy");
  }
}
const clock = defineSystem({
  name: "clock",
  count: 1,
  command,
  client: Client,
  workloads: ["set"],
  async setup({ nodes }) {
    seen = [await (await fetch(nodes[0].url)).json(), Date.now()];
  },
});
const simulate = (system, options = {}) =>
  run({ system, on: "sim", faults: "none", seed: 1, rate: 10, timeLimit: 1, out, ...options });

test.each([
  [undefined, "2026-01-01T00"],
  ["2040-06-01", "2040-06-01T00"],
  ["1999-06-01T12:00:00+02:00", "1999-06-01T10"],
  [new Date("2030-02-03T04:00:00Z"), "2030-02-03T04"],
])("with the startTime %s, nodes and hooks start at %s", async (startTime, hour) => {
  await simulate(clock.with({ startTime }));
  expect(seen.map((it) => new Date(it).toISOString().slice(0, 13))).toEqual([hour, hour]);
});

test("the plan records the value of now, so a replay and the startTime option repeat it", async () => {
  const system = clock.with({ startTime: "now" });
  const { folder } = await simulate(system);
  const { startTime, startedAt } = JSON.parse(readFileSync(join(folder, "plan.json"), "utf8"));
  expect(startTime).toBe(startedAt);
  const first = seen.splice(0);
  await replay(folder, { system, out });
  expect(seen.splice(0)).toEqual(first);
  await simulate(system, { startTime });
  expect(seen).toEqual(first);
});

test.each([
  "today",
  "2030-02-30",
  "2030-06-01T12:00:00",
  "1969-01-01",
  "2300-01-01",
  5,
  new Date(""),
])("refuses the startTime %s", (startTime) => {
  expect(() => clock.with({ startTime })).toThrow(/startTime.*must be "now", or a date/s);
});

test("an error about a certificate's dates gets a hint, in a log, from a client and at a start", async () => {
  const hint = expect.stringContaining("startTime");
  const client = class extends Client {
    async add() {
      throw new Error("fetch failed", { cause: new Error(ERROR) });
    }
  };
  for (const changes of [{ command: [...command, "logs"] }, { client }])
    expect((await simulate(clock.with(changes))).verdict.notTested[0].message).toEqual(hint);
  const exiting = clock.with({ command: [...command, "exits"] });
  await expect(simulate(exiting)).rejects.toMatchObject({ hint });
});
