import { expect, it } from "vitest";
import { type LinkConditions, PERFECT_LINKS } from "../../cluster/cluster.ts";
import { FakeAgent } from "../docker/testing/fake-agent.ts";
import { Traffic } from "./traffic.ts";

const SLOW: LinkConditions = { ...PERFECT_LINKS, latency: { kind: "constant", meanMs: 20 } };
const LOSSY: LinkConditions = { ...PERFECT_LINKS, lossPpm: 500_000 };

it("gives the agent the whole state, whichever fault changes", async () => {
  const { agent, traffic } = create();
  await traffic.change({ unheard: [{ address: "10.0.0.2", hears: false }] });
  await traffic.change({ bandwidthKbit: 100 });
  await traffic.change({ reset: true });
  await traffic.change({ unheard: [] });
  expect(agent.states).toMatchObject([
    { drops: [{ from: "10.0.0.2", port: 7000 }], bandwidthKbit: null, resets: [] },
    { drops: [{ from: "10.0.0.2", port: 7000 }], bandwidthKbit: 100, resets: [] },
    { drops: [{ from: "10.0.0.2", port: 7000 }], bandwidthKbit: 100, resets: ["10.0.0.2"] },
    { drops: [], bandwidthKbit: 100, resets: ["10.0.0.2"] },
  ]);
});

it("blocks the configured ports", async () => {
  const { agent, traffic } = create({ blockedPorts: [1, 2] });
  await traffic.change({ unheard: [{ address: "10.0.0.2", hears: false }] });
  expect(agent.states[0]?.drops.map(({ port }) => port)).toEqual([1, 2]);
});

it("adds a fault to the baseline conditions, and healing keeps the baseline", async () => {
  const { agent, traffic } = create({ linkConditions: { ...SLOW, lossPpm: 500_000 } });
  await traffic.change({ packet: LOSSY });
  await traffic.change({ packet: null });
  expect(agent.states.map(({ packet }) => [packet?.latency, packet?.lossPpm])).toEqual([
    [SLOW.latency, 750_000],
    [SLOW.latency, 500_000],
  ]);
});

it("requests no packet conditions on perfect links", async () => {
  const { agent, traffic } = create();
  await traffic.change({ packet: SLOW });
  await traffic.change({ packet: null });
  expect(agent.states.map(({ packet }) => packet)).toEqual([SLOW, null]);
});

it("keeps working after an agent error", async () => {
  const { agent, traffic } = create();
  agent.refuses = ({ packet }) => packet !== null;
  await expect(traffic.change({ packet: SLOW })).rejects.toThrow("refused");
  await traffic.change({ packet: null });
  expect(agent.states).toHaveLength(1);
});

function create(options: { blockedPorts?: number[]; linkConditions?: LinkConditions } = {}) {
  const agent = new FakeAgent();
  const traffic = new Traffic({
    agent: agent.client,
    peers: ["10.0.0.2"],
    peerPort: 7000,
    blockedPorts: [7000],
    linkConditions: PERFECT_LINKS,
    ...options,
  });
  return { agent, traffic };
}
