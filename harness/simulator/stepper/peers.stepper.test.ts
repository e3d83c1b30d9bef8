import { expect, onTestFinished, test } from "vitest";
import { PERFECT_LINKS } from "../../cluster/cluster.ts";
import { DEFAULT_POLICY } from "../../core/plans/stepper-policy.ts";
import { World } from "../engine/world.ts";
import { Tcp } from "../tcp/tcp.ts";
import { SteppedNode } from "./stepped-node.ts";
import { compileScenarios } from "./testing/scenarios.ts";

const project = compileScenarios("peers");
const ALL = Array.from({ length: 400 }, (_, number) => number);
const sorted = (numbers) => [...numbers].sort((a, b) => a - b);

/** Starts the receiver on n2. `run` then starts the scenario on n1. */
async function twoNodes(scenario, network = {}) {
  const world = new World();
  const seen = { n1: "", n2: "", losses: [], refusals: [] };
  const observer = {
    onOutput(node, _, text) {
      seen[node] += text;
    },
    onLost: (_, why) => seen.losses.push(why),
  };
  const hosts = new Map(["n1", "n2"].map((it) => [it, []]));
  const policy = { ...DEFAULT_POLICY.network, reordersDatagrams: [false], ...network };
  const tcp = new Tcp({ world, seed: 1, observer, hosts, policy, conditions: PERFECT_LINKS });
  const [n1, n2] = [scenario, "receive"].map(
    (it, at) =>
      new SteppedNode({
        name: `n${at + 1}`,
        seed: 1,
        tcp,
        observer,
        policy: DEFAULT_POLICY,
        simulation: { world, fail: expect.unreachable },
        dataFolder: "/data",
        logs: [],
        launch: () => ({ command: ["./program", it, "/data"], env: {}, files: {}, project }),
        onEnd() {},
        onRefusal: (message) => seen.refusals.push(message),
      }),
  );
  for (const node of [n1, n2]) {
    await node.prepare();
    onTestFinished(() => node.dispose());
  }
  const run = (act = () => n1.start()) => {
    act();
    while (world.step());
    return [...seen.n2.matchAll(/^(\d+) from 10\.0\.0\.1$/gm)].map(([, it]) => Number(it));
  };
  run(() => n2.start());
  return { n1, n2, run, seen, tcp };
}

test("without a fault, each datagram arrives once, and the policy decides the order", async () => {
  const tails = [{ tailPpm: 100_000, tailUs: 20_000 }];
  expect((await twoNodes("send_numbers", { tails })).run()).toEqual(ALL);
  const mixed = (await twoNodes("send_numbers", { tails, reordersDatagrams: [true] })).run();
  expect(mixed).not.toEqual(ALL);
  expect(sorted(mixed)).toEqual(ALL);
});

test("a packet fault loses, duplicates and reorders datagrams", async () => {
  const under = async (conditions) => {
    const { run, seen, tcp } = await twoNodes("send_numbers");
    tcp.links.shape("n1", { ...PERFECT_LINKS, ...conditions });
    return [run(), seen.losses];
  };
  const [left, losses] = await under({ lossPpm: 200_000 });
  expect([left.length + losses.length, ...new Set(losses)]).toEqual([ALL.length, "loss"]);
  const [doubled] = await under({ duplicatePpm: 1_000_000 });
  expect(sorted(doubled)).toEqual(sorted([...ALL, ...ALL]));
  const [mixed] = await under({ reorderPpm: 200_000 });
  expect(mixed).not.toEqual(ALL);
  expect(sorted(mixed)).toEqual(ALL);
});

test("a partition drops datagrams silently, and only in its direction", async () => {
  const { run, seen, tcp } = await twoNodes("send_numbers");
  tcp.links.partition(new Map([["n2", new Set(["n1"])]]));
  expect([run(), seen.n1, tcp.links.heldPackets]).toEqual([[], "", ALL.length]);
  tcp.links.partition(new Map([["n1", new Set(["n2"])]]));
  expect(run()).toEqual(ALL);
});

test.each([
  ["signal", /^Connection refused/],
  ["power", /^$/],
])("after an end by %s, the sender sees %s", async (by, errors) => {
  const { n2, run, seen } = await twoNodes("send_numbers");
  n2.end({ by, how: "was ended" });
  expect(run()).toEqual([]);
  expect(seen.n1).toMatch(errors);
});

test("a paused node keeps the datagrams that fit into its buffer", async () => {
  const { n2, run, seen } = await twoNodes("send_numbers");
  n2.pause();
  expect(run()).toEqual([]);
  const kept = run(() => n2.resume());
  expect(kept).toEqual(ALL.slice(0, -seen.losses.length));
  expect(kept.length).toBeGreaterThan(200);
});

test("a datagram must fit a packet only if the program says so, and multicast is refused", async () => {
  const { run, seen } = await twoNodes("send_too_much");
  run();
  expect(seen.n1.match(/(?<=\): ).*/g).join()).toBe(
    "1473,1472,Message too long,Network is unreachable",
  );
  expect(seen.refusals).toEqual([expect.stringContaining("multicast")]);
});

test("two programs of a host never get the same port", async () => {
  const { tcp } = await twoNodes("send_numbers");
  expect(["n1", "n2"].map((it) => tcp.udp.open(it, 7_000, () => {}))).toEqual([7_000, 32_768]);
});

test("a send buffer starts small, and grows while it is full", async () => {
  const { run, seen, tcp } = await twoNodes("fill_connection", { firstSendBytes: [46_080] });
  run();
  expect(seen.n1.match(/(?<=\): ).*/g)).toEqual(["46080", "4194304", "1048576"]);
  expect(tcp.remarks[0].text).toContain("only 46080 of 4194304 bytes");
});

test("TIME_WAIT outlasts a kill, but not a power loss", async () => {
  const { n2, run, seen, tcp } = await twoNodes("fill_connection");
  run();
  n2.end({ by: "signal", how: "was killed" });
  run(() => n2.start());
  n2.end({ by: "power", how: "lost power" });
  n2.losePower(1);
  run(() => n2.start());
  expect(seen.n2.match(/(?<=\): ).*/g)).toEqual(["0", "Address already in use", "0"]);
  expect(tcp.remarks.at(-1).text).toContain("port 7000 was in TIME_WAIT");
});
