import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { runWithoutRoot } from "../../harness/drivers/local/testing/without-root.ts";

const PROGRAM = fileURLToPath(new URL("fixtures/listening-sockets.mjs", import.meta.url));
const LOOPBACK = /^(tcp|udp) (127\.0\.0\.1|\[::1\]|\[::ffff:127\.0\.0\.1\]):\d+$/;

/** Starts each system without root, where its nodes share the machine's network, and looks at all sockets with `ss`. */
export function describeLoopback(systems) {
  test.each(systems.map(({ name }) => name))(
    "without root, %s listens only on loopback",
    async (name) => {
      const sockets = JSON.parse((await runWithoutRoot([PROGRAM, name])).stdout);
      expect(sockets.filter((it) => !LOOPBACK.test(it))).toEqual([]);
      expect(sockets).toContainEqual(expect.stringMatching(/^tcp/));
    },
  );
}
