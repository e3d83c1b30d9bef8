import { expect, test } from "vitest";
import { PERFECT_LINKS } from "../../cluster/cluster.ts";
import { NS_PER_MS } from "../../core/ids.ts";
import { probeNodeFault } from "./probes.ts";

const SLOW = { ...PERFECT_LINKS, latency: { kind: "constant", meanMs: 100 } };

test("ignores probes lost on a link that was partitioned in the meantime", async () => {
  let now = 0;
  const partitioned = new Set();
  const router = {
    nodeFaultOf: () => SLOW,
    isBlocked: (_, to) => partitioned.has(to),
    probe(_, to, onEnd) {
      if (to === "n2") {
        onEnd(!partitioned.has(to));
        partitioned.add(to);
        return;
      }
      now += 100 * NS_PER_MS;
      onEnd(true);
    },
  };
  const { holds, evidence } = await probeNodeFault(router, { now: () => now }, "n1", [
    "n1",
    "n2",
    "n3",
  ]);
  expect({ holds, ...evidence }).toMatchObject({ holds: true, probes: 25, lost: 0 });
});
