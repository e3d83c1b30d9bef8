import { setImmediate } from "node:timers/promises";
import type { Probes } from "../../cluster/cluster.ts";
import { meanMsOf } from "../../cluster/common/message-outcome.ts";
import type { NodeId } from "../../core/ids.ts";
import type { AgentClient } from "./agent/agent-client.ts";
import type { ProbeOutcome, ProbeTarget } from "./agent/protocol.ts";
import type { Traffic } from "./traffic.ts";

/** What a probe needs to know about a node. */
export interface Probed {
  readonly id: NodeId;
  readonly address: string;
  /** For a node in several networks: its addresses by network, which replace `address`. */
  readonly networks?: ReadonlyMap<string, readonly string[]>;
  /** Whether the node's network has disappeared since the probes began. Default: a network outlives its node. */
  readonly isGone?: () => Promise<boolean>;
  readonly agent: AgentClient;
  readonly traffic: Traffic;
}

export interface ProbePlan {
  /** The nodes between which links are probed. */
  readonly nodes: readonly Probed[];
  readonly isBlocked: (from: NodeId, to: NodeId) => boolean;
  /** If empty, each node is probed on its peer port. */
  readonly ports: readonly number[];
}

interface Link {
  readonly from: Probed;
  readonly to: Probed;
  readonly address: string;
  readonly port: number;
  /** `unheard`: only this direction is blocked, so connecting works. `reset`: one end has a reset fault. */
  readonly expected: "open" | "blocked" | "unheard" | "reset";
}

interface Answer {
  readonly link: Link;
  readonly outcome: ProbeOutcome;
}

const TIMEOUT_MS = 300;
/** The attempts for an open link, which may be lossy or slow. Each attempt has a longer timeout. */
const TRIES = 5;

/**
 * Connects from every node to every other node and compares the results with the partition. A blocked link must not
 * respond. An open link must respond, and a refusal counts because it comes from the peer's kernel. If only one
 * direction is blocked, connecting works but data must not arrive.
 */
export function probeLinks(plan: ProbePlan): Probes {
  const slowestMs = Math.max(0, ...plan.nodes.map(({ traffic }) => meanMsOf(traffic.conditions)));
  const faults = new Map(plan.nodes.map((node) => [node, node.traffic.faults]));
  const unfinished = new Set(linksOf(plan));
  const answers = new Map<Link, Answer>();
  let isAwaited = false;
  const probe = async (link: Link): Promise<void> => {
    const ends = [link.from, link.to];
    for (let attempt = 0; attempt < TRIES; attempt++) {
      const timeoutMs = Math.round((TIMEOUT_MS + 8 * slowestMs) * 2 ** attempt);
      const [probed] = await link.from.agent.probe([targetOf(link)], timeoutMs);
      const outcome = probed?.outcome ?? "silent";
      // After another change, the response may be due to that change. A caller that waits needs every link.
      if (!isAwaited && ends.some((it) => it.traffic.faults !== faults.get(it))) return;
      // A node that was killed during the probes is silent, which says nothing about its links.
      if (!agrees(link, outcome) && (await isAnyGone(ends))) return void answers.delete(link);
      const mayBeLost = outcome === "silent" && link.expected === "open";
      const isLossy = ends.some(({ traffic }) => traffic.conditions.lossPpm > 0);
      if (!mayBeLost || attempt >= (isLossy ? TRIES - 1 : 1)) answers.set(link, { link, outcome });
      if (!mayBeLost) break;
    }
    unfinished.delete(link);
  };
  const soFar = () => resultOf([...answers.values()], unfinished.size);
  // The caller records the fault first.
  const done = setImmediate().then(() => Promise.all([...unfinished].map(probe)));
  // Only a caller that waits needs the error. To the others, the probes are unfinished.
  done.catch(() => {});
  const finish = () => {
    isAwaited = true;
    return done.then(soFar);
  };
  return { soFar, finish };
}

function resultOf(settled: readonly Answer[], unfinished: number) {
  const wrong = settled.filter(({ link, outcome }) => !agrees(link, outcome));
  const evidence = {
    linksProbed: settled.length,
    blocked: settled.filter(({ outcome }) => outcome === "silent" || outcome === "unheard").length,
    open: settled.filter(({ link, outcome }) => link.expected !== "reset" && isResponse(outcome))
      .length,
    reset: settled.filter(({ link }) => link.expected === "reset").length,
    disagreeing: wrong.map(describe).sort(),
    ...(unfinished > 0 && { unfinished }),
  };
  return { holds: wrong.length === 0, evidence, isComplete: unfinished === 0 };
}

/** Whether one of the ports accepts a connection from inside the node's own network namespace. */
export async function isListening(
  agent: AgentClient,
  address: string,
  ports: readonly number[],
): Promise<boolean> {
  const probed = await agent.probe(
    ports.map((port) => ({ node: address, address, port })),
    TIMEOUT_MS,
  );
  return probed.some(({ outcome }) => outcome === "open");
}

function linksOf({ nodes, ports, isBlocked }: ProbePlan): readonly Link[] {
  return nodes.flatMap((from) =>
    nodes
      .filter((to) => to !== from)
      .flatMap((to) =>
        addressesOf(to, from).flatMap((address) =>
          (ports.length > 0 ? ports : [to.traffic.peerPort]).map((port) => ({
            from,
            to,
            address,
            port,
            expected: expectation(from, to, isBlocked),
          })),
        ),
      ),
  );
}

/** The addresses of `node` in the networks that it shares with `other`. */
function addressesOf(node: Probed, other: Probed): readonly string[] {
  if (node.networks === undefined) return [node.address];
  return [...node.networks].flatMap(([name, addresses]) =>
    other.networks?.has(name) ? addresses : [],
  );
}

function expectation(
  from: Probed,
  to: Probed,
  isBlocked: ProbePlan["isBlocked"],
): Link["expected"] {
  if (from.traffic.isReset || to.traffic.isReset) return "reset";
  if (!isBlocked(from.id, to.id)) return "open";
  return isBlocked(to.id, from.id) ? "blocked" : "unheard";
}

async function isAnyGone(nodes: readonly Probed[]): Promise<boolean> {
  return (await Promise.all(nodes.map((node) => node.isGone?.()))).includes(true);
}

function targetOf({ address, expected, to, port }: Link): ProbeTarget {
  return { node: to.id, address, port, speaks: expected === "unheard" };
}

/** Under a reset fault, a probe may be reset or dropped by an earlier rule, but it must not get through. */
function agrees({ expected }: Link, outcome: ProbeOutcome): boolean {
  switch (expected) {
    case "open":
      return isResponse(outcome);
    case "blocked":
      return outcome === "silent";
    case "unheard":
    case "reset":
      return outcome !== "open";
  }
}

function isResponse(outcome: ProbeOutcome): boolean {
  return outcome === "open" || outcome === "refused";
}

function describe({ link, outcome }: Answer): string {
  const { from, to, port, expected } = link;
  return `${from.id}->${to.id}:${port} should be ${expected}, but is ${outcome}`;
}
