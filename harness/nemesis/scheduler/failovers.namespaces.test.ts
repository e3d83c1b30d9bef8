import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, expect, test } from "vitest";
import { DefiniteFailure, defineSystem, run } from "../../api/index.ts";
import { verdictMessage } from "../../cli/testing/retry-on-unknown.ts";

const out = mkdtempSync(join(tmpdir(), "faultline-failover-"));
afterAll(() => rmSync(out, { recursive: true }));

/** Longer than any fault that does not wait for a failover. Set FAILOVER_MS=12000 to measure with default runs. */
const FAILOVER_MS = Number(process.env.FAILOVER_MS ?? 3_500);
/** The fault is aimed, because a short run on a busy machine may have no time for a scenario that waits. */
const SHORT = process.env.FAILOVER_MS
  ? {}
  : { timeLimit: 14, rate: 50, seed: 1, nemesis: ["partition:target=leader"] };

const post = async (url, body) =>
  (await fetch(url, { method: "POST", body: JSON.stringify(body) })).json();

const store = defineSystem({
  name: "slow-failover",
  count: 3,
  command: [
    process.execPath,
    fileURLToPath(new URL("../fixtures/slow-failover.mjs", import.meta.url)),
  ],
  settings: { fencing: false },
  env: ({ dataFolder, name, nodes, port, settings }) => ({
    FAILOVER_MS: `${FAILOVER_MS}`,
    FENCING: settings.fencing,
    FILE: join(dataFolder, "state.json"),
    INDEX: `${nodes.findIndex((node) => node.name === name)}`,
    PORT: `${port}`,
    URLS: nodes.map(({ host, port }) => `http://${host}:${port}`).join(),
  }),
  isLeader: ({ url }) => post(`${url}/leader`, {}),
  client: class {
    constructor({ url }) {
      this.url = url;
    }
    async call(request) {
      const { refused, value } = await post(`${this.url}/op`, request);
      if (refused) throw new DefiniteFailure("no primary");
      return value;
    }
    read(key) {
      return this.call({ f: "read", key });
    }
    write(key, to) {
      return this.call({ f: "write", key, to });
    }
    cas(key, from, to) {
      return this.call({ f: "cas", key, from, to });
    }
  },
});

test.each([
  [false, false],
  [true, true],
])("a slow failover is awaited: with fencing %s, the verdict is %s", async (fencing, expected) => {
  const options = { system: store, workload: "register", settings: { fencing }, out, ...SHORT };
  const { folder, valid, verdict } = await run(options);
  const lines = readFileSync(join(folder, "history.jsonl"), "utf8").trim().split("\n");
  const [failover] = lines.flatMap((line) => JSON.parse(line).value?.failover ?? []);
  const faults = lines.filter((line) => line.includes("-partition")).join("\n");
  expect(failover, faults).toMatchObject({ from: "n1", to: expect.stringMatching(/^n[23]$/) });
  expect(valid, verdictMessage(verdict)).toBe(expected);
});
