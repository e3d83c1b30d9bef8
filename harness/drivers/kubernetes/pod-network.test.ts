import { expect, test } from "vitest";
import { PERFECT_LINKS } from "../../cluster/cluster.ts";
import { PodNetwork } from "./pod-network.ts";

/** Pods whose agents record their rules. A probe is silent if its target drops the sender's address. */
function setUp() {
  const places = new Map();
  const place = (node, address, { ignoresRules = false } = {}) => {
    const agent = {
      state: { drops: [] },
      isAlive: () => true,
      ended: Promise.resolve(),
      async apply(state) {
        if (!ignoresRules) agent.state = state;
        return { ok: !ignoresRules, evidence: {}, tookMs: 0 };
      },
      connects: async () => ({ connectUs: [], silent: 0 }),
      probe: async (targets) =>
        targets.map(({ node }) => {
          const isDropped = places.get(node).agent.state.drops.some((it) => it.from === address);
          return { node, outcome: isDropped ? "silent" : "open" };
        }),
    };
    places.set(node, { addresses: [address], agent });
    return agent;
  };
  const network = new PodNetwork({
    nodes: ["a", "b"],
    blockedPorts: [],
    linkConditions: PERFECT_LINKS,
    portOf: () => 80,
    stateOf: () => "running",
    placeOf: (node) => places.get(node),
  });
  return { network, place, places };
}

const APART = new Map([
  ["a", new Set(["b"])],
  ["b", new Set(["a"])],
]);
const droppedBy = (agent) => agent.state.drops.map(({ from }) => from);

test("applies a partition and a packet fault to a node's new pod", async () => {
  const { network, place, places } = setUp();
  const a = place("a", "10.0.0.1");
  place("b", "10.0.0.2");
  const conditions = { ...PERFECT_LINKS, lossPpm: 1_000 };
  await network.partition(APART);
  await network.inject("b", { kind: "packet", conditions });

  places.set("b", { addresses: ["10.0.0.3"], leaving: ["10.0.0.2"], agent: null });
  await network.reapply("b");
  expect(droppedBy(a)).toEqual(["10.0.0.3", "10.0.0.2"]);

  const b = place("b", "10.0.0.3");
  expect(await network.reapply("b")).toMatchObject({ holds: true });
  expect([droppedBy(a), droppedBy(b)]).toEqual([["10.0.0.3"], ["10.0.0.1"]]);
  expect([a.state.peers, b.state.packet]).toEqual([["10.0.0.3"], conditions]);
});

test("reports at the heal that the partition did not hold on a new pod", async () => {
  const { network, place } = setUp();
  place("a", "10.0.0.1");
  place("b", "10.0.0.2");
  await network.partition(APART);
  place("b", "10.0.0.3", { ignoresRules: true });
  expect((await network.reapply("b")).holds).toBe(false);
  place("b", "10.0.0.4");
  expect((await network.partition(new Map())).holds).toBe(false);
  expect((await network.partition(new Map())).holds).toBe(true);
});

test("partitions the other pods when an agent ends during the change", async () => {
  const { network, place } = setUp();
  const a = place("a", "10.0.0.1");
  const b = place("b", "10.0.0.2");
  b.apply = async () => {
    b.isAlive = () => false;
    throw new Error("exited");
  };
  expect(await network.partition(APART)).toMatchObject({ holds: true, evidence: { down: ["b"] } });
  expect(droppedBy(a)).toEqual(["10.0.0.2"]);
});
