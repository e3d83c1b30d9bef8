import { describe, expect, test } from "vitest";
import { TestCluster } from "../../kit/testing/test-cluster.ts";
import { election } from "./system.ts";

const start = (algorithm, more = {}) =>
  new TestCluster({ system: election, nodeCount: 5, settings: { algorithm }, ...more });

/** The leader according to each running node. */
const named = (cluster) =>
  new Set(cluster.nodes.flatMap((node) => cluster.view(node)?.leaderHint ?? []));

const agree = (cluster, isRight = () => true) =>
  cluster.runUntil(() => {
    const up = cluster.nodes.filter((node) => cluster.view(node));
    const hints = up.map((node) => cluster.view(node).leaderHint);
    return hints[0] !== null && isRight(hints[0]) && new Set(hints).size === 1;
  });

describe.each(["quorum", "bully", "ring"])("%s", (algorithm) => {
  test("tutorial: nodes agree on a leader, and elect another when it crashes", () => {
    const cluster = start(algorithm);
    agree(cluster);
    const [first] = named(cluster);
    expect(cluster.ask("n1", { type: "leader" })).toMatchObject({ leader: first });
    const { term: firstTerm } = cluster.ask(first, { type: "leader" });
    cluster.crash(first);
    agree(cluster, (leader) => leader !== first);
    const [second] = named(cluster);
    const { office, term } = cluster.ask(second, { type: "leader" });
    expect(office).toEqual(expect.any(Number));
    expect(term).toBeGreaterThan(firstTerm);
  });
});

describe("textbook exercises", () => {
  // Coulouris et al., "Distributed Systems", section 15.3: how many messages does an election around a ring of n take?
  test.each([1, 2, 3, 4, 5, 6])(
    "a ring of five: up to 2n - 1 names are passed, seed %i",
    (seed) => {
      // A long timeout, so that two nodes do not start an election at the same time.
      const cluster = start("ring", {
        seed,
        settings: { algorithm: "ring", "patience-ms": "9999" },
      });
      const passed = [];
      cluster.drops = ({ body, src }) => {
        if (body.type === "pass") passed.push(src);
        return false;
      };
      cluster.runUntil(() => cluster.leaders().length > 0, 20_000);
      const initiator = Number(passed[0].slice(1));
      expect(cluster.leaders()).toEqual(["n5"]);
      expect(passed).toHaveLength(5 - initiator + 5);
    },
  );

  // Tanenbaum and van Steen, "Distributed Systems", section on the bully algorithm: the highest returns.
  test("the highest node takes over when it returns, even from a healthy leader", () => {
    const cluster = start("bully");
    agree(cluster, (leader) => leader === "n5");
    cluster.crash("n5");
    agree(cluster, (leader) => leader === "n4");
    cluster.restart("n5");
    agree(cluster, (leader) => leader === "n5");
  });

  test.each([
    ["quorum", 1],
    ["bully", 2],
    ["ring", 2],
  ])("with %s, a cluster partitioned in two has %i leader(s)", (algorithm, count) => {
    const cluster = start(algorithm);
    agree(cluster);
    cluster.partition(["n1", "n2", "n3"], ["n4", "n5"]);
    cluster.runForMs(3_000);
    const leading = cluster.nodes.filter(
      (node) => cluster.ask(node, { type: "leader" }).leader === node,
    );
    expect(leading).toHaveLength(count);
  });
});

test("a leader steps down before its followers elect another", () => {
  const cluster = start("quorum");
  agree(cluster);
  const [old] = cluster.leaders();
  cluster.partition(
    [old],
    cluster.nodes.filter((node) => node !== old),
  );
  cluster.runUntil(() => cluster.nodes.some((node) => node !== old && cluster.view(node).leader));
  expect(cluster.ask(old, { type: "leader" })).toMatchObject({ type: "error", code: 11 });
});

test("without fencing, replies have no term; unknown requests are rejected", () => {
  const cluster = start("quorum", { settings: { fencing: "false" } });
  agree(cluster);
  expect(cluster.ask("n2", { type: "leader" })).not.toHaveProperty("term");
  expect(cluster.ask("n2", { type: "read" })).toMatchObject({ type: "error", code: 10 });
});
