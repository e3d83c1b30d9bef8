import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { runWithoutRoot } from "../../harness/drivers/local/testing/without-root.ts";

const PROGRAM = fileURLToPath(new URL("fixtures/listening-sockets.mjs", import.meta.url));
const LOOPBACK = /^(tcp|udp) (127\.0\.0\.1|\[::1\]|\[::ffff:127\.0\.0\.1\]):\d+$/;

/**
 * Starts clusters without root, where their nodes share the machine's network, and looks at all sockets with `ss`.
 * @param clusters the options of `withCluster` for each, as JSON values.
 */
export function describeLoopback(clusters) {
  test.each(clusters)("without root, $system listens only on loopback", async (options) => {
    const sockets = JSON.parse((await runWithoutRoot([PROGRAM, JSON.stringify(options)])).stdout);
    expect(sockets.filter((it) => !LOOPBACK.test(it))).toEqual([]);
    expect(sockets).toContainEqual(expect.stringMatching(/^tcp/));
  });
}
