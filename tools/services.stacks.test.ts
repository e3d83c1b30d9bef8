import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { execaNode } from "execa";
import { afterAll, describe, expect, test } from "vitest";
import { compiledEntry } from "../harness/node/compiled-entry.ts";
import { STACKS } from "./fixtures/stacks/stacks.ts";

const cwd = fileURLToPath(new URL("fixtures/stacks", import.meta.url));
const out = mkdtempSync(join(tmpdir(), "faultline-stacks-"));
afterAll(() => rmSync(out, { recursive: true }));

async function faultline(args: string) {
  const all = [...args.split(" "), "--json", "--out", out];
  const { stdout } = await execaNode(compiledEntry("harness/cli/main.js"), all, {
    cwd,
    nodeOptions: [],
  });
  return JSON.parse(stdout);
}

describe.each(STACKS)("$title", ({ name, needs, seeds = 10 }) => {
  test("is valid while it is killed, and repeats exactly", async () => {
    const args = `run ${name} --on sim --seed 7 --time-limit 10 --rate 30 --faults kill:target=api --fault-interval 2`;
    const first = await faultline(args);
    expect(first).toMatchObject({ valid: true, incidents: [], hash: expect.any(String) });
    expect((await faultline(args)).hash).toBe(first.hash);
    if (needs === "collector")
      expect(readFileSync(join(out, "latest/nodes/backend1/stderr.log"), "utf8")).toContain(
        "received the route",
      );
  });

  test(`has no violation in ${seeds} seeds`, { timeout: 1_800_000 }, async () => {
    expect(await faultline(`hunt ${name} --seed 1 --seeds ${seeds} --run-time 3`)).toMatchObject({
      violations: 0,
      unknown: 0,
      seeds,
    });
  });
});
