import { execa } from "execa";
import { expect, test } from "vitest";

const HOOKS = new URL("../../../tools/testing/source-hooks.mjs", import.meta.url).href;
const NODE_ARGS = ["--import", HOOKS, "--input-type=module", "-e"];
const IMPORT = `
  import { execFileSync } from "node:child_process";
  import { once } from "node:events";
  import { createServer } from "node:net";
  import { reservePorts } from "${new URL("reserve-ports.ts", import.meta.url).href}";`;

/** These programs take all the ports, so each has its own network. */
async function resultOf(program) {
  const script = 'ip link set lo up && exec node "$@"';
  const args = ["--net", "sh", "-c", script, "sh", ...NODE_ARGS, `${IMPORT} ${program}`];
  return JSON.parse((await execa("unshare", args)).stdout);
}

test("clusters that start together get different ports, also in different processes", async () => {
  const child = `${IMPORT} console.log(JSON.stringify((await reservePorts(2_000)).ports));`;
  const ports = await resultOf(`
    const own = await Promise.all([reservePorts(1_500), reservePorts(1_500)]);
    const others = execFileSync("node", ${JSON.stringify([...NODE_ARGS, child])});
    console.log(JSON.stringify([...own.flatMap((it) => it.ports), ...JSON.parse(others)]));`);
  expect(new Set(ports).size).toBe(5_000);
});

test("a port that is in use is skipped, and a failure or a release frees the others", async () => {
  const result = await resultOf(`
    await once(createServer().listen(20_001, "127.0.0.1").unref(), "listening");
    const error = await reservePorts(5_000).catch((thrown) => thrown.message);
    (await reservePorts(4_999)).release();
    const { ports } = await reservePorts(4_999);
    console.log(JSON.stringify({ error, hasUsedPort: ports.includes(20_001) }));`);
  expect(result).toEqual({ error: expect.stringContaining("only 4999"), hasUsedPort: false });
});
