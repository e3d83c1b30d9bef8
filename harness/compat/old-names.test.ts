import { expect, test } from "vitest";
import { defineWorkload } from "../../workloads/define-workload.ts";
import { faultOf } from "../api/defined-fault.ts";
import * as faultline from "../api/index.ts";
import * as parts from "../api/parts.ts";
import { requestOf } from "../api/run-options.ts";
import { parseFaults } from "../nemesis/parse-faults.ts";
import { caseOf } from "../run/case.ts";
import { parseConfig } from "../system/config.ts";
import { traitsOf } from "../system/node-traits.ts";

const { defineFault, defineSystem } = faultline;

const RELEASED_EXPORTS = `
  DefiniteFailure check defineChecker defineConfig defineFault defineSystem defineWorkload hunt matchers
  recordHistory replay run traceparent withCluster`;
const RELEASED_PARTS = `
  DEFAULT_TRANSACTION_SHAPE ISOLATION_MODELS LeaderSeeker NEMESIS NS_PER_MS PersistentList SETTLE_MS
  START_BALANCE SetAsideTally TRANSACTION_ANOMALIES ThreadTable UsageError andThen any assertNever
  canonicalJson clients compareJson completionOfErrorReply completionOfMalformedReply completionOfThrown concat
  counterBounds cycle cycleTimes defineChecker delay eachThread emit emitEach emitKnowing errorMeaning
  errorName filterOps flipFlop followedBy forbiddenFirst harnessNote healedAtNs inTurn independentConcurrent
  independentSequential isolation jsonEqual judgeModels ladder limit lineOf linearizable listAppend log
  mapAfter mapOps mix modelsBrokenBy modelsImpliedBy namedReason nemesis nothing objectModelsIn onLane
  onThreads once outcomeOf outcomesOf pairsOf pendingUntilEvent phases queue random repeat reserve restAfter
  restOf rwRegister setFull sleep stagger staleness synchronize timeLimit transactionModelsIn unknownHere
  unknownName untilOk validateOffer verdictOn whyNotSettled whyNothingIsProven wordOf wrongLine`;

test("every export of the last release still exists", () => {
  const missing = (names, module) => names.match(/\w+/g).filter((name) => !(name in module));
  expect(missing(RELEASED_EXPORTS, faultline)).toEqual([]);
  expect(missing(RELEASED_PARTS, parts)).toEqual([]);
});

test.each([
  ["act", "proof", "cure"],
  ["inject", "verify", "heal"],
])("a fault defined with %s, %s and %s is injected and healed", async (inject, verify, heal) => {
  const active = new Set();
  const definition = defineFault({
    name: "slow",
    [inject]: ({ name }) => active.add(name),
    [verify]: ({ name }) => active.has(name),
    [heal]: ({ name }) => active.delete(name),
  });
  const cluster = { nodes: ["n1"], processes: { state: () => "running" } };
  const nemesis = faultOf(definition, (name) => ({ name })).create({ cluster, seed: 1 });
  expect((await nemesis.invoke("start-slow", { nodes: ["n1"] })).outcome).toBe("installed");
  expect([...active]).toEqual(["n1"]);
  expect((await nemesis.invoke("stop-slow", null)).outcome).toBe("healed");
  expect([...active]).toEqual([]);
});

const probe = () => true;
const transfer = async () => {};
const membership = { members: async () => [], changeMembers: async () => {} };
const server = {
  command: () => ["kv"],
  client: class {
    read() {}
    write() {}
  },
};

test.each([
  ["leads", "handOver", "hand-over"],
  ["isLeader", "transferLeadership", "leader-transfer"],
])("%s, %s and %s work in programs and configurations", async (leader, transferName, fault) => {
  const nodes = {
    ...server,
    [leader]: probe,
    administration: { ...membership, [transferName]: transfer },
  };
  const expected = { isLeader: probe, administration: { transferLeadership: transfer } };

  const system = defineSystem({ ...nodes, name: "kv", tolerates: [fault] });
  expect(system).toMatchObject({ hasLeaders: true, nodes: expected });
  expect(system.claimOf({}).tolerates).toEqual(["hand-over"]);
  expect(traitsOf(system).administration.transferRequest).toBeDefined();
  const { flags } = await requestOf({ system, nemesis: ["kill", fault] });
  expect(parseFaults(flags.faults).faults).toEqual(["kill", "hand-over"]);

  const axes = {
    system: ["short"],
    workload: ["sessions"],
    nemesis: [`kill,${fault}`],
    driver: ["local"],
  };
  const { suites, systems } = parseConfig(
    {
      systems: {
        short: { ...nodes, port: 80 },
        full: { nodes: { ...nodes, ports: { client: 80 } } },
      },
      suites: { nightly: { budget: 60, axes, exclude: [{ nemesis: fault }] } },
    },
    "faultline.config.ts",
  );
  expect(systems).toMatchObject({ short: { nodes: expected }, full: { nodes: expected } });
  expect(suites.nightly).toMatchObject({
    axes: { nemesis: ["kill,hand-over"] },
    exclude: [{ nemesis: "hand-over" }],
  });
});

test("an option that is missing, or set under both names, is rejected", () => {
  const fault = { name: "slow", inject: probe, verify: probe };
  expect(() => defineFault(fault)).toThrow("no heal function");
  expect(() => defineFault({ ...fault, heal: probe, act: probe })).toThrow("remove act");
  const define = (options) => () => defineSystem({ ...server, name: "kv", ...options });
  expect(define({ isLeader: probe, leads: probe })).toThrow("remove leads");
  const administration = { ...membership, transferLeadership: transfer, handOver: transfer };
  expect(define({ administration })).toThrow("remove handOver");
});

test("a renamed planted bug is still accepted by its old name", async () => {
  const { flags } = await requestOf({ system: "coordination", bugs: ["takes-anybody"] });
  expect(flags.bugs).toEqual(["accepts-newer-client"]);
});

test("a workload accepts the earlier names of its options", async () => {
  const workload = defineWorkload({
    name: "old",
    requests: { get: { answer: (reply) => reply.total } },
    atTheEnd: ["audit"],
  });
  expect(workload.requests).toEqual(["get", "audit"]);
  expect(workload.demands(0, { seed: 1 }, 0)).toEqual([{ f: "get", value: null }]);
  const copy = { ...workload, demands: () => [{ f: "audit" }] };
  expect(caseOf({}, {}, copy).workload.requiredOperations()).toEqual([{ f: "audit" }]);
  const session = { call: async () => ({ type: "get_ok", total: 7 }) };
  const completion = await workload.openClient(session, "n1", {}).invoke({ f: "get", value: null });
  expect(completion).toMatchObject({ type: "ok", value: 7 });
});

test("a configuration accepts the earlier name of its rationale", () => {
  const configurations = [{ name: "default", workload: "register", theory: "one node" }];
  const system = defineSystem({
    name: "old",
    command: ["node", "a.js"],
    client: class {},
    configurations,
  });
  expect(system.configurations[0].rationale).toBe("one node");
});
