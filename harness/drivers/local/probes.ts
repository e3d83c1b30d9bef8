import { PERFECT_LINKS, type Verification } from "../../cluster/cluster.ts";
import { type NodeId, NS_PER_MS } from "../../core/ids.ts";
import type { Clock } from "../../core/time/clock.ts";
import type { JsonObject } from "../../core/values/json.ts";
import type { Router } from "./router.ts";

/** An open link is considered blocked after this many lost probes. At 50% loss, that is a one in a million chance. */
const TRIES = 20;

/**
 * Probes every link between `nodes` and compares the results with the router's partition. A blocked link must deliver
 * nothing, and an open link must deliver a probe, with retries if it is lossy.
 */
export async function probeLinks(
  router: Router,
  nodes: readonly NodeId[],
  facts: JsonObject,
): Promise<Verification> {
  const links = nodes.flatMap((from) =>
    nodes
      .filter((to) => to !== from)
      .map((to) => ({ from, to, isBlocked: router.isBlocked(from, to) })),
  );
  const responses = await Promise.all(
    links.map(async (link) => ({
      ...link,
      passed: await passes(router, link.from, link.to, link.isBlocked ? 1 : TRIES),
    })),
  );
  const wrong = responses.filter(({ isBlocked, passed }) => isBlocked === passed);
  const evidence = {
    linksProbed: links.length,
    blocked: responses.filter(({ passed }) => !passed).length,
    open: responses.filter(({ passed }) => passed).length,
    disagreeing: wrong.map(
      ({ from, to, isBlocked }) => `${from}->${to} ${isBlocked ? "is open" : "is blocked"}`,
    ),
    ...facts,
  };
  return { holds: wrong.length === 0, evidence };
}

async function passes(router: Router, from: NodeId, to: NodeId, tries: number): Promise<boolean> {
  for (let attempt = 0; attempt < tries; attempt++) {
    const arrived = await new Promise<boolean>((resolve) => router.probe(from, to, resolve));
    if (arrived) return true;
  }
  return false;
}

const PROBES_PER_LINK = 25;
/** If this many losses are expected, seeing none (a 1 in 20,000 chance) means that loss is not in effect. */
const CERTAIN_LOSSES = 10;

/** Sends probes from a node over its open links to verify that its packet fault is in effect. */
export async function probeNodeFault(
  router: Router,
  clock: Clock,
  from: NodeId,
  nodes: readonly NodeId[],
): Promise<Verification> {
  const conditions = router.nodeFaultOf(from) ?? PERFECT_LINKS;
  const others = nodes.filter((to) => to !== from && !router.isBlocked(from, to));
  const delaysByLink = await Promise.all(
    others.map(async (to) => {
      const probes = Array.from({ length: PROBES_PER_LINK }, () =>
        delayOfProbeMs(router, clock, from, to),
      );
      const delaysMs = await Promise.all(probes);
      // Ignore a link that was partitioned in the meantime, because it lost probes for that reason.
      return router.isBlocked(from, to) ? [] : delaysMs;
    }),
  );
  const delaysMs = delaysByLink.flat();
  const arrived = delaysMs.filter((delayMs) => delayMs !== null);
  const lost = delaysMs.length - arrived.length;
  const sumMs = arrived.reduce((sum, delayMs) => sum + delayMs, 0);
  const meanDelayMs = arrived.length > 0 ? Math.round(sumMs / arrived.length) : null;
  const { latency, lossPpm } = conditions;
  const leastDelayMs = latency.kind === "none" ? 0 : latency.meanMs / 4;
  const delayed = meanDelayMs === null || meanDelayMs >= Math.floor(leastDelayMs);
  const lossy = (delaysMs.length * lossPpm) / 1_000_000 < CERTAIN_LOSSES || lost > 0;
  const evidence = { conditions: { ...conditions }, probes: delaysMs.length, lost, meanDelayMs };
  return { holds: delayed && lossy, evidence };
}

/** Resolves to null if the probe was lost. */
function delayOfProbeMs(
  router: Router,
  clock: Clock,
  from: NodeId,
  to: NodeId,
): Promise<number | null> {
  const sentNs = clock.now();
  return new Promise((resolve) => {
    router.probe(from, to, (arrived) =>
      resolve(arrived ? (clock.now() - sentNs) / NS_PER_MS : null),
    );
  });
}
