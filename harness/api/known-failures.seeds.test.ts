import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { writeProject } from "../simulator/nodejs/testing/run-programs.ts";
import { defineSystem, defineWorkload, hunt, run } from "./index.ts";
import "./vitest.ts";

const out = mkdtempSync(join(tmpdir(), "faultline-known-"));
const project = writeProject({
  "store.mjs": `import fs from "node:fs";
    import { createServer } from "node:http";
    const { BUG, DATA, PORT } = process.env;
    const file = DATA + "/ids";
    const text = fs.existsSync(file) ? fs.readFileSync(file, "utf8").replace(/[^\\n]*$/, "") : "";
    const ids = text.split("\\n").slice(0, -1).map(Number);
    if (BUG === "rewrites") fs.fsyncSync(fs.openSync(file, "w")), fs.appendFileSync(file, text);
    else if (text !== "") fs.truncateSync(file, text.length);
    createServer(({ method, url }, response) => {
      const id = Number(url.slice(1));
      if (BUG === "crashes" && id === 3 && Math.random() < 0.4) throw new Error("bad id " + id);
      if (BUG === "crashes" && id === 6 && Math.random() < 0.4) throw new Error("bad id " + id);
      if (BUG === "refuses" && id > 4) return response.writeHead(500).end("no room for " + id);
      if (method === "POST") fs.appendFileSync(file, id + "\\n"), ids.push(id);
      response.end(JSON.stringify(ids));
    }).listen(Number(PORT));`,
});
afterAll(() => {
  for (const folder of [out, project]) rmSync(folder, { recursive: true });
});

async function call(url, method = "GET") {
  const response = await fetch(url, { method });
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}

/** A store that never syncs its file. */
const store = (bug, more = {}) =>
  defineSystem({
    name: "store",
    count: 1,
    command: ["node", join(project, "store.mjs")],
    env: ({ dataFolder, port }) => ({ BUG: bug, DATA: dataFolder, PORT: `${port}` }),
    client: {
      open: ({ url }) => ({
        add: async (_, id) => void (await call(`${url}/${id}`, "POST")),
        read: () => call(url),
      }),
    },
    workloads: ["set"],
    recoveryTimeout: 2,
    toleratedOutage: 1,
    ...more,
  });

const SHORT = { out, rate: 10, runTime: 2, keyCount: 1, concurrency: 2, ioFaults: false };
const UNSYNCED = "set-full/lost-write: recent unsynced writes";

test("a known loss of unsynced writes does not hide the loss of old data", async () => {
  const options = {
    ...SHORT,
    seeds: 8,
    faultInterval: 0.3,
    faults: "power-loss,kill",
    knownFailures: [UNSYNCED],
  };
  const { finds } = await hunt({
    system: store("rewrites"),
    ...options,
    keepGoing: true,
    shrink: false,
  });
  expect(finds.map(({ group }) => group)).toContain("set-full/lost-write: old data");
  const appending = await hunt({ system: store("none", { knownFailures: ["EPIPE"] }), ...options });
  await expect(appending).toBeValid();
  expect(appending.summary).toMatch(/Known failure in \d+ of 8 seeds: .*recent unsynced writes/);
  expect(appending.neverOccurred).toEqual(["EPIPE"]);
}, 120_000);

test("crashes are grouped and shrunk by their line, and a hunt passes once all of them are known", async () => {
  const options = { ...SHORT, system: store("crashes"), seeds: 8, faults: "none" };
  const groups = [11, 12].map((line) => `nodes/crash: Error: bad id * at store.mjs:${line}`);
  const all = await hunt({ ...options, keepGoing: true });
  expect(all.finds.map(({ group }) => group).sort()).toEqual(groups);
  const next = await hunt({ ...options, knownFailures: groups[0], shrink: false });
  expect(next.finds).toMatchObject([{ fingerprint: "nodes/crash", group: groups[1] }]);
  expect(next.summary).toContain(`add "${groups[1]}" to knownFailures`);
  await expect(hunt({ ...options, knownFailures: groups })).toBeValid();
}, 120_000);

const checkedBy = (check) =>
  store("none", {
    workloads: [
      defineWorkload({
        name: "checked",
        requests: { add: { argument: () => 1, fields: (element) => ({ element }) } },
        finalCheck: { request: "read", check },
      }),
    ],
  });

test("many violations of a known check do not hide another one in the same run", async () => {
  const late = Array.from({ length: 30 }, (_, id) => `Order ${id} is late`);
  const options = { out, on: "sim", faults: "none", timeLimit: 1, rate: 10, seed: 1 };
  const knownFailures = ["Order * is late"];
  const both = await run({
    ...options,
    knownFailures,
    system: checkedBy(() => [...late, "7 is odd"]),
  });
  expect(both).toMatchObject({ valid: false, reason: expect.stringContaining("7 is odd") });
  const known = await run({ ...options, knownFailures, system: checkedBy(() => late) });
  expect(known.verdict).toMatchObject({
    valid: true,
    knownFailures: ["final-check/final-check: Order * is late"],
  });
});

test("a hunt saves one example of each kind of UNKNOWN", async () => {
  const system = checkedBy((ids) => {
    throw new TypeError(`cannot check ${ids.length} ids`);
  });
  const { summary, valid } = await hunt({ ...SHORT, system, seeds: 3, faults: "none" });
  expect(valid).toBe("unknown");
  const reports = summary.match(/\S+report\.html/g);
  expect(reports.map(existsSync)).toEqual([true]);
});

test("a hunt lists the errors that no fault explains, and stays valid", async () => {
  const options = { ...SHORT, seeds: 3, loss: 0 };
  const refusing = await hunt({ ...options, system: store("refuses"), faults: "none" });
  expect(refusing).toMatchObject({
    valid: true,
    summary: expect.stringMatching(/3 seeds: add: .*no room for \*/),
  });
  const killed = await hunt({ ...options, system: store("none"), faults: "kill" });
  expect(killed.summary).not.toContain("no fault was active");
});
