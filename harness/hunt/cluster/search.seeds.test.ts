import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { SYSTEMS } from "../../../systems-under-test/registry.ts";
import { PREVIOUS_NODE, SAME_NODE } from "../../core/faults/episodes.ts";
import { planSchema } from "../../core/plans/plan.ts";
import { checkAim } from "../../nemesis/aim/aim.ts";
import { CATALOG } from "../../nemesis/episodes/catalog.ts";
import { faultNamed } from "../../nemesis/faults/registry.ts";
import { HUNT_OPTIONS } from "../../options/hunt-options.ts";
import { parseOptions } from "../../options/parse-options.ts";
import { ALL_CAPABILITIES } from "../../run/plan/plan.ts";
import { defineSystem } from "../../system/define-system.ts";
import { Tally } from "../tally.ts";
import { clusterHuntOf } from "./cluster-request.ts";
import { adviceOf, coverageLines } from "./coverage.ts";
import { KINDS } from "./kinds.ts";
import { NOTHING_OBSERVED } from "./observe.ts";
import { Search } from "./search.ts";
import { noKnowledge, openStore } from "./store.ts";

class Client {
  async read() {}
  async write() {}
  async cas() {}
  async add() {}
  async readReplica() {}
}
const plain = defineSystem({ name: "store", command: ["./store"], count: 3, client: Client });
const varied = plain.with({
  nodeCounts: [1, 3],
  isLeader: async () => true,
  settings: {
    segment: { default: 1_000, stress: [10] },
    mode: { default: "a", values: ["a", "b"] },
  },
  workloads: ["register", "set", "queue"],
});
const calls = { firstStart: 0, restart: 1, running: 50 };
const SITE = { call: "rename", file: "state", nodes: ["n1"], calls, crashes: 0 };

const requestOf = (system, options) =>
  clusterHuntOf(parseOptions(HUNT_OPTIONS, options), { system }, () => {});

/** Plans runs, and answers each as a cluster in which every fault takes effect. */
async function runsOf(
  system,
  options = {},
  { count = 12, knowledge = noKnowledge(), observe } = {},
) {
  const search = new Search(
    await requestOf(system, { on: "local", ...options }),
    ALL_CAPABILITIES,
    knowledge,
  );
  return Array.from({ length: count }, () => {
    const run = search.next({ leftMs: 600_000, overheadMs: 5_000 });
    const episodes = run.phases.flatMap(({ episodes, fromMs }, phase) =>
      episodes.map(({ steps }, position) => ({ phase, position, steps, atMs: fromMs + position })),
    );
    const faults = episodes.flatMap(({ atMs, steps }) =>
      steps.map(({ fault }) => ({ fault, atMs })),
    );
    search.learn(
      run,
      {
        ...NOTHING_OBSERVED,
        workMs: run.plan.timeLimitMs,
        episodes,
        faults,
        sites: [SITE],
        ...observe?.(run, faults),
      },
      0,
    );
    return run;
  });
}
const stepsOf = (runs) =>
  runs.flatMap(({ phases }) => phases.flatMap((it) => it.episodes).flatMap(({ steps }) => steps));
const distinct = (runs, of) => [...new Set(runs.flatMap(({ plan }) => of(plan)))].sort();
const workloadsIn = (plan) => plan.groups.map((it) => it.workload);

describe("the search on real nodes", () => {
  it("covers the themes, faults, workloads, sizes and stress values within a dozen runs", async () => {
    const runs = await runsOf(varied);
    const used = runs.flatMap(({ phases }) => phases.map((it) => it.theme));
    expect(Object.keys(CATALOG).filter((it) => !used.includes(it))).toEqual([
      "bare majorities",
      "admin operations",
      "maintenance",
      "every I/O site",
      "disk errors",
      "failed reads",
      "torn writes",
      "changing members",
      "brief events",
    ]);
    expect(distinct(runs, (it) => it.faults)).toEqual(
      expect.arrayContaining(["clock", "clog", "disk-full", "packet", "reset"]),
    );
    expect(distinct(runs, workloadsIn)).toEqual(["queue", "register", "set", "write-once"]);
    expect(distinct(runs, (it) => it.nodes.length)).toEqual([1, 3]);
    expect(distinct(runs, (it) => JSON.stringify(it.settings))).toEqual(['{"segment":"10"}', "{}"]);
  });

  it("moves on to other faults after one has left the cluster stuck, and returns to it later", async () => {
    const observe = (_, faults) => {
      const at = faults.findIndex(({ fault }) => fault === "partition");
      if (at < 0) return {};
      return { faults: faults.slice(0, at + 1), episodes: [], stuckAfter: ["partition"] };
    };
    const runs = await runsOf(varied, { nodeCount: 3 }, { count: 8, observe });
    const has = (fault) => runs.map((it) => it.plan.faults.includes(fault));
    expect(has("partition").slice(0, 5)).toEqual([true, false, false, false, true]);
    expect(has("partition").slice(5)).not.toContain(true);
    expect(runs[1].phases[0].theme).toMatch(/^untried/);
    const alone = await runsOf(
      varied,
      { nodeCount: 3, faults: "partition" },
      { count: 2, observe },
    );
    expect(alone[1].plan.faults).toEqual(["partition"]);
  });

  it("gives each main workload every client fault, as soon as the basics are done", async () => {
    const kafka = SYSTEMS.find((it) => it.name === "kafka");
    const [, ...runs] = await runsOf(kafka, { runTime: 600 }, { count: 3 });
    for (const { phases } of runs)
      expect(phases[0].episodes.slice(0, 2).map((it) => it.steps[0].fault)).toEqual([
        "lost-response",
        "late-request",
      ]);
  });

  it.each([1, 3])(
    "tries each maintenance operation alone, with a fault and before a restart, on %i nodes",
    async (count) => {
      const maintenance = { reindex() {}, vacuum() {}, absent: { run() {}, when: () => false } };
      const runs = await runsOf(
        plain.with({ count, administration: { maintenance } }),
        {},
        { count: 8 },
      );
      const episodes = runs.flatMap(({ phases }) => phases.flatMap((it) => it.episodes));
      const namesWith = (operation) =>
        episodes.filter((it) => it.steps[0]?.options?.operation === operation).map((it) => it.name);
      for (const names of ["reindex", "vacuum"].map(namesWith)) {
        expect(names.filter((it) => it === "maintenance under load").length).toBeGreaterThan(4);
        expect(names).toContain("a restart after an admin operation");
        expect(names).toContain("a fault during an admin operation");
      }
      expect(namesWith("absent")).toEqual([]);
    },
  );

  it("starts with the basics, at the default size and with the stress values", async () => {
    const [first, second] = await runsOf(varied, {}, { count: 2 });
    expect(first.phases[0].episodes.slice(0, 6).map((it) => it.id)).toEqual(
      Object.keys(CATALOG.basics),
    );
    expect(second.phases.map((it) => it.theme)).not.toContain("basics");
    expect(distinct([first], (it) => `${it.nodes.length} ${it.settings.segment}`)).toEqual([
      "3 10",
    ]);
  });

  it("runs each workload of etcd throughout one of two runs, and sessions and spare clients in both", async () => {
    const etcd = SYSTEMS.find((it) => it.name === "etcd");
    const runs = await runsOf(etcd, {}, { count: 2 });
    const steady = (plan) => plan.groups.filter((it) => it.untilMs === plan.timeLimitMs);
    expect(distinct(runs, (it) => workloadsIn({ groups: steady(it) }))).toHaveLength(11);
    for (const { plan } of runs) {
      expect(workloadsIn(plan)).toEqual(expect.arrayContaining(["lock", "sessions"]));
      expect(steady(plan).filter((it) => it.hasSpares)).toMatchObject([{ workload: "register" }]);
    }
  });

  it("adds spare clients at a given rate, but never to a given concurrency", async () => {
    const clientsWith = async (options) =>
      distinct(await runsOf(plain, options), (it) => `${it.concurrency} ${it.groups[0].hasSpares}`);
    expect(await clientsWith({ rate: 50 })).toEqual(["48 true"]);
    expect(await clientsWith({ concurrency: 4 })).toEqual(["4 undefined"]);
  });

  it("varies no size, and guesses no second workload, unless the definition lists them", async () => {
    const runs = await runsOf(plain);
    expect(distinct(runs, (it) => it.nodes.length)).toEqual([3]);
    expect(distinct(runs, workloadsIn)).toEqual(["register", "write-once"]);
  });

  it("keeps what the user gave", async () => {
    const given = {
      workload: "set",
      nodeCount: 5,
      rate: 7,
      settings: { segment: 99 },
      faults: "pause",
    };
    const factsOf = ({ groups, nodes, settings }) =>
      groups.map((it) =>
        [it.workload, nodes.length, it.rate, settings.segment, groups.length].join(),
      );
    const runs = await runsOf(varied, given);
    expect(distinct(runs, factsOf)).toEqual(["set,5,7,99,1"]);
    expect(distinct(runs, (it) => it.faults)).toEqual(["pause"]);
    const [{ plan }] = await runsOf(varied, { faults: "kill:target=leader" }, { count: 1 });
    expect([plan.phases, plan.aimedFaults]).toEqual([
      undefined,
      [{ fault: "kill", target: "leader" }],
    ]);
  });

  it("stays within the claim, also with the phases that an earlier hunt kept", async () => {
    const knowledge = noKnowledge();
    const observe = ({ plan }) => ({ behaviors: [{ kind: "log", text: `${plan.seed}`, atMs: 1 }] });
    await runsOf(varied, {}, { knowledge, observe });
    const modest = varied.with({ tolerates: ["partition"] });
    const steps = stepsOf(await runsOf(modest, {}, { knowledge }));
    expect([...new Set(steps.map((it) => it.fault))]).toEqual(["partition"]);
  });

  it.each([true, false])(
    "aims at I/O sites and rare log lines only with feedback (%s)",
    async (feedback) => {
      const line = { kind: "log", text: "* sending a snapshot to *" };
      const observe = ({ plan }, [first]) => ({
        behaviors: plan.seed === 1 ? [{ ...line, ...first }] : [],
      });
      const steps = stepsOf(await runsOf(varied, { feedback }, { observe, count: 40 }));
      expect(steps.some((it) => it.options?.file === "state")).toBe(feedback);
      expect(steps.some((it) => it.awaits === "/sending a snapshot to/")).toBe(feedback);
    },
  );

  it("varies an episode that reached an assertion before one that reached a log line", async () => {
    const knowledge = noKnowledge();
    const behaviors = ["log", "assertion", "log"].map((kind, atMs) => ({
      kind,
      text: `${atMs}`,
      atMs,
    }));
    await runsOf(varied, {}, { knowledge, count: 1, observe: () => ({ behaviors }) });
    expect(knowledge.kept[0].episode.name).toBe("the leader is paused");
  });

  it("restarts etcd after each kind of admin operation, and reaches an even size, within three runs", async () => {
    const runs = await runsOf(
      SYSTEMS.find((it) => it.name === "etcd"),
      { timeLimit: 70 },
      { count: 3 },
    );
    const episodes = runs.flatMap(({ phases }) => phases.flatMap((it) => it.episodes));
    const restarts = episodes.filter((it) => it.name === "a restart after an admin operation");
    expect(new Set(restarts.map((it) => it.steps[0].fault)).size).toBe(4);
    expect(episodes.map((it) => it.name)).toContain("a node needs a snapshot");
    expect(runs.map(({ plan }) => plan.nodes.length)).toEqual([3, 4, 3]);
  });

  it("tries a fault again sooner if it did not take effect", async () => {
    const observe = (_, faults) => ({ faults: faults.filter((it) => it.fault !== "clock") });
    const countIn = (runs) => stepsOf(runs.slice(0, 8)).filter((it) => it.fault === "clock").length;
    expect(countIn(await runsOf(varied, {}, { observe }))).toBeGreaterThan(
      countIn(await runsOf(varied)),
    );
  });

  it("rarely aims at the leader of a deployment that has none", async () => {
    const aimsWith = async (leaderHits) =>
      stepsOf(await runsOf(varied, {}, { count: 30, observe: () => ({ leaderHits }) })).filter(
        (it) => it.target === "leader",
      ).length;
    expect(await aimsWith([false, false])).toBeLessThan((await aimsWith([false, true])) / 2);
  });

  it.each(["raft-kv", "two-phase-commit", "quorum-kv", "etcd", "redis", "kafka"])(
    "makes plans for %s that can be stored and injected",
    async (name) => {
      const system = SYSTEMS.find((it) => it.name === name);
      for (const run of await runsOf(system, {}, { count: 8 })) {
        expect(planSchema.parse(JSON.parse(JSON.stringify(run.plan)))).toEqual(run.plan);
        for (const { fault, options, target } of stepsOf([run]))
          if (![SAME_NODE, PREVIOUS_NODE].includes(target) && !Array.isArray(target))
            checkAim(
              faultNamed(fault),
              { options, target },
              { ...run.plan, hasLeaders: system.hasLeaders },
            );
      }
    },
  );
});

describe("the search in the simulator", () => {
  const simulated = (system, options = {}, count = 5) =>
    runsOf(system, { on: undefined, ...options }, { count });

  it("is the default for a binary, starts with only the basics, and paces every load", async () => {
    const runs = await simulated(varied);
    expect(distinct(runs, (it) => it.driver)).toEqual(["sim"]);
    expect(runs[0].plan.phases).toMatchObject([{ endsRun: true, episodes: { length: 7 } }]);
    expect(distinct(runs, (it) => it.groups.map((group) => "perVolley" in group))).toEqual([true]);
    expect(distinct(runs, (it) => it.latency.kind)).toEqual(["exponential", "uniform"]);
    for (const { plan } of runs) expect(planSchema.parse(plan).audit.betweenEpisodes).toBe(true);
  });

  it("keeps a given rate and latency", async () => {
    const runs = await simulated(varied, { rate: 30, latency: 0 }, 2);
    expect(
      distinct(runs, (it) => it.groups.map(({ perVolley, rate }) => perVolley ?? rate)),
    ).toEqual([30]);
    expect(distinct(runs, (it) => it.latency.kind)).toEqual(["none"]);
  });

  it("has no extreme rate without faults, where its load is steady", async () => {
    for (const { plan } of await simulated(varied, { faults: "none" }))
      expect(Math.max(...plan.groups.map((it) => it.rate))).toBeLessThanOrEqual(plan.rate);
  });

  const full = varied.with({
    client: class extends Client {
      async delete() {}
    },
    workloads: ["register", "ranges"],
    administration: { maintenance: { merge() {} }, members() {}, changeMembers() {} },
  });
  const hunted = (options, count, observe) =>
    runsOf(
      full,
      { on: "sim", ...options },
      { count, observe: (run) => ({ stalls: 0, ...observe?.(run) }) },
    );
  const ofKind = (runs, name) => runs.filter((it) => it.kind.name === name).map((it) => it.plan);

  it("gives each kind a turn, with plans that can be stored", async () => {
    const behaviors = [{ kind: "log", text: "a rare line", atMs: 1 }];
    const runs = await hunted({}, 70, () => ({ behaviors }));
    expect(
      KINDS.filter(({ name, shares }) => shares[0] > 0 && ofKind(runs, name).length === 0),
    ).toEqual([]);
    for (const { plan } of runs)
      expect(planSchema.parse(JSON.parse(JSON.stringify(plan)))).toEqual(plan);
    expect(ofKind(runs, "basics")).toHaveLength(1);
    expect(distinct(runs, (it) => it.stepper.policy.turnGridUs > 1)).toEqual([false, true]);
    expect(distinct(runs, (it) => it.holdsPackets ?? false)).toEqual([false, true]);

    const [empty] = ofKind(runs, "empty store");
    expect(empty.groups).toMatchObject([
      { workload: "ranges", load: { emptiedRanges: expect.any(Number) } },
    ]);
    expect(empty.audit).toBeUndefined();

    const [{ groups, phases }] = ofKind(runs, "long lag");
    const [, { burst, steps }] = phases[0].episodes;
    const { fillers } = groups.find((it) => it.firstKey === burst.firstKey);
    expect(steps[0].until * (1 + fillers)).toBeGreaterThan(5_000);
    expect(burst.operations).toBeGreaterThan(steps[0].until);
  });

  it("gives fewer runs to a kind that costs more", async () => {
    const countAt = async (total) => {
      const observe = ({ kind }) => ({
        stops: { start: 1, total: kind.name === "elections" ? total : 1e5 },
      });
      return ofKind(await hunted({}, 30, observe), "elections").length;
    };
    expect(await countAt(1e6)).toBeLessThan((await countAt(1e5)) / 2);
  });

  it("gives longer runs to a system whose start it has counted as slow", async () => {
    const shortestAt = async (start) => {
      const observe = () => ({ stops: { start, total: start + 1e5 } });
      const [, ...runs] = await runsOf(varied, { on: "sim" }, { count: 6, observe });
      return Math.min(...runs.map(({ plan }) => plan.phases[0].episodes.length));
    };
    expect(await shortestAt(1_000)).toBeLessThan(6);
    expect(await shortestAt(50_000)).toBeGreaterThan(20);
  });

  it("looks for races more with a focus, less with named faults, and never without sites", async () => {
    const racesWith = async (options, stalls) =>
      (await hunted(options, 24, () => ({ stalls }))).filter((it) => it.plan.stepper.sites.stalls)
        .length;
    const usual = await racesWith({}, 0);
    expect(await racesWith({ focus: "log" }, 0)).toBeGreaterThan(2 * usual);
    expect(await racesWith({ faults: "kill" }, 0)).toBeLessThan(usual);
    expect(await racesWith({}, undefined)).toBe(0);
  });

  it("lets new files reach the disk before most power losses, once a node has not started", async () => {
    const startsOf = async (unhealed) => {
      const options = { on: "sim", faults: "kill,power-loss" };
      const runs = await runsOf(plain, options, { count: 30, observe: () => ({ unhealed }) });
      return new Set(runs.map(({ plan }) => plan.phases[0].fromMs));
    };
    expect(await startsOf([])).toEqual(new Set([0]));
    expect(await startsOf(["power-loss"])).toEqual(new Set([0, 31_000]));
  });

  it("ends only the first failed run early, and gives the seed of a discarded run to the next hunt", async () => {
    const knowledge = noKnowledge();
    const search = new Search(await requestOf(plain, { on: "sim" }), ALL_CAPABILITIES, knowledge);
    const next = () => search.next({ leftMs: Infinity, overheadMs: 0 });
    expect(next().endsAtFailure).toBe(true);
    search.hasFailed = true;
    const second = next();
    expect(second.endsAtFailure).toBe(false);
    search.abandon(second, true);
    expect(knowledge.nextSeed).toBe(second.plan.seed);
  });

  it("goes on with crashes after one has left a node down", async () => {
    const runs = await hunted({ faults: "kill,pause" }, 12, () => ({ unhealed: ["kill"] }));
    expect(ofKind(runs, "busy crashes")).not.toEqual([]);
  });

  it("forgets an I/O site that only one run had", async () => {
    const knowledge = noKnowledge();
    const once = { ...SITE, file: "once", calls: { firstStart: 0, restart: 1, running: 0 } };
    const observe = ({ isFirst }) => ({ sites: isFirst ? [SITE, once] : [SITE] });
    await runsOf(plain, { on: "sim" }, { count: 2, knowledge, observe });
    expect(knowledge.sites[3]).toEqual([SITE]);
  });

  it("prefers the stress values for the simulator, which real nodes do not get", async () => {
    const tick = { default: 100, stress: [10], simulatedStress: [40] };
    const system = plain.with({ settings: { tick } });
    const runs = [...(await simulated(system, {}, 1)), ...(await runsOf(system, {}, { count: 1 }))];
    expect(runs.map(({ plan }) => plan.settings.tick)).toEqual(["40", "10"]);
  });

  it("does not restart the node that gets the first snapshot", async () => {
    for (const seed of [1, 2, 3, 4, 5, 6]) {
      const [{ plan }] = await simulated(varied, { seed }, 1);
      const { steps } = plan.phases[0].episodes.find((it) => it.id === "catch-up-from-snapshot");
      expect(steps.filter((it) => faultNamed(it.fault).isCrash)).toEqual([]);
      expect(steps[0].duration).toBeGreaterThan(1);
    }
  });
});

describe("the store", () => {
  const subject = { bugs: [], driver: "local", settings: {}, serverVersion: "1.0" };
  async function saved() {
    const folder = mkdtempSync(join(tmpdir(), "store-"));
    const store = openStore(folder, subject, () => {});
    await runsOf(varied, {}, { ...store, count: 3 });
    store.save();
    return { folder, file: join(folder, readdirSync(folder)[0]) };
  }

  it("lets two hunts choose what one long hunt would", async () => {
    const { knowledge } = openStore((await saved()).folder, subject, () => {});
    const choicesIn = (runs) => runs.map(({ plan }) => [plan.seed, plan.phases, plan.groups]);
    const second = await runsOf(varied, {}, { knowledge, count: 3 });
    expect(choicesIn(second)).toEqual(choicesIn(await runsOf(varied, {}, { count: 6 })).slice(3));
  });

  it("keeps the counts of 0.4.0, which are by the names of episodes", async () => {
    const { file, folder } = await saved();
    const stored = JSON.parse(readFileSync(file, "utf8"));
    const choices = {
      "basics: the leader is killed": 1,
      "crashes with 3: all nodes crash": 2,
      "target of kill in all nodes crash twice 0 : all": 3,
      "tried: a restart after an admin operation: membership": 4,
    };
    const facts = { needsBurst: false, nodeCount: 3, reached: [], variations: 0 };
    const kept = [{ ...facts, episode: { name: "one failure after another", steps: [] } }];
    writeFileSync(file, JSON.stringify({ ...stored, choices, kept }));
    const { knowledge } = openStore(folder, subject, () => {});
    expect(knowledge.choices).toEqual({
      "basics: leader-killed": 1,
      "crashes with 3: all-crash": 2,
      "target of kill in all-crash-twice 0 : all": 3,
      "tried: restart-after-admin: membership": 4,
    });
    expect(knowledge.kept[0].episode.id).toBe("failure-chain");
    const [next] = await runsOf(varied, {}, { knowledge, count: 1 });
    const basics = Object.keys(CATALOG.basics).filter((it) => it !== "leader-killed");
    expect(next.phases[0].episodes.slice(0, 5).map((it) => it.id)).toEqual(basics);
  });

  it.each([
    ["damaged: it is not a JSON object", (text) => text.slice(0, 50)],
    ["damaged: runs is invalid", (text) => text.replace('"runs": 3', '"runs": "3"')],
    ["outdated: it is for version 0.9, not 1.0", (text) => text.replace('"1.0"', '"0.9"')],
  ])("is set aside if it is %s", async (why, change) => {
    const { file, folder } = await saved();
    const text = change(readFileSync(file, "utf8"));
    writeFileSync(file, text);
    const messages = [];
    expect(openStore(folder, subject, (it) => messages.push(it)).knowledge.runs).toBe(0);
    expect(messages).toEqual([expect.stringContaining(`${file} is ${why}`)]);
    expect(readFileSync(`${file}.old`, "utf8")).toBe(text);
  });
});

describe("the driver of a hunt", () => {
  it.each(["raft-kv", "postgresql", "redis"])("is the simulator for %s", async (name) => {
    expect(
      await requestOf(
        SYSTEMS.find((it) => it.name === name),
        {},
      ),
    ).toBeNull();
  });

  it("is never real for a user's system without --on", async () => {
    const system = defineSystem({ name: "store", image: "store:1", port: 80, client: Client });
    await expect(requestOf(system, {})).rejects.toMatchObject({
      hint: expect.stringContaining("can call real services"),
    });
  });

  it("gives real nodes ten minutes and one cluster", async () => {
    expect(await requestOf(plain, { on: "local" })).toMatchObject({
      timeLimitMs: 600_000,
      jobs: 1,
    });
  });
});

describe("the audit", () => {
  const plansOf = async (options) =>
    (await runsOf(varied, options, { count: 4 })).map((it) => it.plan);

  it.each([
    [{}, 20_000],
    [{ auditTimeout: 30 }, 30_000],
    [{ audit: true }, 20_000],
    [{ audit: false }, undefined],
  ])("follows %j, and keeps the other workloads", async (options, timeoutMs) => {
    const [{ audit, groups }] = await plansOf(options);
    expect(audit?.timeoutMs).toBe(timeoutMs);
    expect(groups.map((it) => it.workload)).toContain("register");
  });

  it("takes turns with the other workloads at a fixed rate", async () => {
    expect((await plansOf({ rate: 50 })).filter((it) => it.audit)).toHaveLength(2);
  });

  it("refuses a timeout that has no effect", async () => {
    await expect(plansOf({ audit: false, auditTimeout: 5 })).rejects.toThrow("--audit-timeout 5");
  });
});

it("plans no run beyond the rest of the budget", async () => {
  const search = new Search(
    await requestOf(varied, { on: "local" }),
    ALL_CAPABILITIES,
    noKnowledge(),
  );
  for (let leftMs = 8_000; leftMs < 36_000; leftMs += 2_000)
    expect(search.next({ leftMs, overheadMs: 5_000 }).plan.timeLimitMs).toBeLessThanOrEqual(leftMs);
});

it("sums up what a hunt tried, what it did not, and what the definition lacks", async () => {
  const linesOf = async (system) => {
    const [planned] = await runsOf(system, {}, { count: 1 });
    const faults = [{ fault: "partition", target: "bridge", atMs: 0 }];
    const runs = [
      { planned, summary: {}, observation: { ...NOTHING_OBSERVED, workMs: 1, faults } },
    ];
    const [hunt, search] = [
      await requestOf(system, { on: "local" }),
      { faults: [], workloads: [] },
    ];
    return coverageLines({
      hunt,
      runs,
      search,
      skipped: [],
      tally: new Tally(),
      usual: planned.plan,
    }).join("\n");
  };
  const text = await linesOf(varied);
  expect(text).toContain("Partitions: bridge\nCluster sizes: 3\nStress values: segment=10");
  expect(text).toMatch(/never happened: one, .*ring, one-way.*\nCluster sizes that never ran: 1/);
  expect(text).toContain("add the client methods delete and scan");
  expect(await linesOf(plain)).toContain("add set or counter");
});

describe("a client that can delete", () => {
  const deleting = plain.with({
    client: class extends Client {
      async delete() {}
    },
  });

  it("gets a hint if its definition lists no workloads", async () => {
    const [{ plan: usual }] = await runsOf(deleting, {}, { count: 1 });
    const adviceFor = (system) => adviceOf({ hunt: { subject: { system } }, usual });
    expect(adviceFor(deleting)).toContain("ranges");
    expect(adviceFor(plain)).not.toContain("ranges");
  });

  it.each([{}, { workload: "ranges" }])("has its ranges audited with %o", async (options) => {
    const listing = deleting.with({ workloads: ["register", "ranges"] });
    const [{ plan }] = await runsOf(listing, options, { count: 1 });
    expect(plan.groups.find((it) => it.workload === "ranges").isAudited).toBe(true);
  });
});

it("lowers the load after a run that overwhelmed the system, and raises it again", async () => {
  const search = new Search(
    await requestOf(varied, { on: "local" }),
    ALL_CAPABILITIES,
    noKnowledge(),
  );
  const rates = [0.05, 0.9, 0.9, 0.9, 0.9].map((servedShare) => {
    const run = search.next({ leftMs: 600_000, overheadMs: 0 });
    search.learn(run, { ...NOTHING_OBSERVED, servedShare }, 0);
    return run.plan.groups.find((it) => it.workload === "register").rate;
  });
  expect(rates.map((it) => it / rates[0])).toEqual([1, 0.25, 0.5, 1, 1]);
});

it.each([
  ["linearizable", true],
  ["sequential", false],
])("a %s store has spare clients: %s", async (model, expected) => {
  const hunt = await requestOf(varied.with({ claims: [model] }), { on: "local" });
  const { plan } = new Search(hunt, ALL_CAPABILITIES, noKnowledge()).next({
    leftMs: 600_000,
    overheadMs: 0,
  });
  expect(plan.groups.some((it) => it.hasSpares)).toBe(expected);
});
