import { expect, it } from "vitest";
import { PERFECT_LINKS } from "../../cluster/cluster.ts";
import { FakeAgent } from "../docker/testing/fake-agent.ts";
import { type Probed, probeLinks } from "./link-probes.ts";
import { Traffic } from "./traffic.ts";

const n1 = node("n1", "10.0.0.1");
const n2 = node("n2", "10.0.0.2");
/** n2 drops messages from n1. */
const isBlocked = (from: string, to: string): boolean => from === "n1" && to === "n2";

it("verifies a one-way partition: one direction is silent and the other responds", async () => {
  n1.fake.probes = () => "silent";
  n2.fake.probes = () => "refused";
  const { holds, evidence } = await probe();
  expect(holds).toBe(true);
  expect(evidence).toMatchObject({ linksProbed: 2, blocked: 1, open: 1, disagreeing: [] });
});

it("names the links that do not match the partition", async () => {
  n1.fake.probes = () => "open";
  n2.fake.probes = () => "silent";
  const { holds, evidence } = await probe();
  expect(holds).toBe(false);
  expect(evidence).toMatchObject({
    disagreeing: [
      "n1->n2:7000 should be unheard, but is open",
      "n2->n1:7000 should be open, but is silent",
    ],
  });
});

it("retries a lossy open link with increasing timeouts", async () => {
  const timeoutsMs: number[] = [];
  n1.fake.probes = () => "silent";
  n2.fake.probes = (_, timeoutMs) => (timeoutsMs.push(timeoutMs) < 3 ? "silent" : "open");
  expect((await probe()).holds).toBe(true);
  expect(timeoutsMs).toEqual([300, 600, 1200]);
});

it("expects no connection to a node with a reset fault", async () => {
  n1.fake.probes = () => "refused";
  n2.fake.probes = () => "reset";
  await n1.traffic.change({ reset: true });
  expect((await probe()).holds).toBe(true);
  n2.fake.probes = () => "open";
  expect((await probe()).holds).toBe(false);
  await n1.traffic.change({ reset: false });
});

it("does not retry the links of a node whose network is gone", async () => {
  let probes = 0;
  n1.fake.probes = () => "silent";
  n2.fake.probes = () => {
    probes++;
    return "silent";
  };
  const nodes = [{ ...n1, isGone: async () => true }, n2];
  const { holds } = await probeLinks({ nodes, isBlocked, ports: [7000] }).finish();
  expect({ holds, probes }).toEqual({ holds: true, probes: 1 });
});

function probe() {
  return probeLinks({ nodes: [n1, n2], isBlocked, ports: [7000] }).finish();
}

function node(id: string, address: string): Probed & { readonly fake: FakeAgent } {
  const fake = new FakeAgent();
  const agent = fake.client;
  const facts = { peers: ["10.0.0.9"], peerPort: 7000, blockedPorts: [7000] };
  const traffic = new Traffic({ agent, ...facts, linkConditions: PERFECT_LINKS });
  return { id, address, agent, fake, traffic };
}
