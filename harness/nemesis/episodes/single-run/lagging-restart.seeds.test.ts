import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, expect, test } from "vitest";
import { DefiniteFailure, defineSystem, hunt } from "../../../api/index.ts";

const out = mkdtempSync(join(tmpdir(), "faultline-lagging-"));
afterAll(() => rmSync(out, { recursive: true }));

/** Tries the nodes in turn, starting with the client's own. */
async function call({ nodes, url }, path, body) {
  for (const at of [url, ...nodes.map((it) => it.url).filter((it) => it !== url)]) {
    const options = { method: "POST", body: JSON.stringify(body) };
    const { ok, refused, value } = await (await fetch(`${at}/${path}`, options)).json();
    if (ok) return value;
    if (!refused) throw new Error("no majority");
  }
  throw new DefiniteFailure("no leader");
}

/** The system does not report its leader. */
const raft = (forgets) =>
  defineSystem({
    name: "small-raft",
    command: ["node", fileURLToPath(new URL("../../fixtures/small-raft.mjs", import.meta.url))],
    count: 3,
    env: ({ name, nodes, port }) => ({
      FORGETS: `${forgets}`,
      PEERS: nodes.flatMap((it) => (it.name === name ? [] : `http://${it.host}:${port}`)).join(" "),
      PORT: `${port}`,
      SELF: name,
    }),
    client: {
      open: (node) => ({
        add: (key, element) => call(node, "add", { key, element }),
        read: (key) => call(node, "read", { key }),
      }),
    },
    workloads: ["set"],
  });

test.each([
  [true, false],
  [false, true],
])(
  "in a hunt's seed with the scenario, a Raft with forgetting=%s has the result %s",
  { tags: ["nightly"], timeout: 600_000 },
  async (forgets, valid) => {
    const result = await hunt({ system: raft(forgets), seed: 4, seeds: 1, shrink: false, out });
    expect(result.valid).toBe(valid);
  },
);
