import { expect, test } from "vitest";
import { capabilitiesOf } from "../../cluster/fault-table.ts";
import { unmetTrafficNeeds } from "../network/traffic-faults.ts";
import { causeOf, DOCKER_FAULTS, restartIfCrashed } from "./docker-faults.ts";

const AGENT = {
  iptables: null,
  queue: null,
  shaper: null,
};

function refused(unmet) {
  const all = Object.entries(capabilitiesOf(DOCKER_FAULTS, unmet));
  return Object.fromEntries(all.filter(([fault, reason]) => reason !== null && fault !== "clog"));
}

test("supports every fault but clog if all mechanisms are available", () => {
  expect(refused(unmetTrafficNeeds(AGENT))).toEqual({});
  expect(capabilitiesOf(DOCKER_FAULTS).clog).toContain("partition");
});

test("gives the reason for each unsupported network fault", () => {
  const reason = "packets cannot be filtered: no such table";
  expect(
    refused(unmetTrafficNeeds({ ...AGENT, iptables: "no such table", queue: "none" })),
  ).toEqual({
    partition: reason,
    reset: reason,
    packet: reason,
    bandwidth: reason,
  });
  expect(
    refused(unmetTrafficNeeds({ ...AGENT, queue: "no such target", shaper: "no htb" })),
  ).toEqual({
    packet: "packets cannot be queued: no such target",
    bandwidth: "traffic cannot be shaped: no htb",
  });
});

test.each([
  ["powerLoss", ["power-loss", "crash-point"]],
  ["corruption", ["corruption", "stale-chunk"]],
  ["diskFull", ["disk-full"]],
  ["strace", ["crash-point", "disk-error", "disk-slow"]],
  ["freezer", ["pause", "freeze"]],
  ["clock", ["clock"]],
  ["cpu", ["cpu"]],
  ["memory", ["memory"]],
])("without %s, refuses %j", (need, faults) => {
  expect(Object.keys(refused({ [need]: "missing" }))).toEqual(faults);
});

test("restarts a node whose disk-full crash is reported only after the disk was freed", async () => {
  const proven = async () => ({ holds: true, evidence: "proven" });
  const node = { state: "running", endedBy: null, restart: proven };
  const disk = { fill: proven, free: proven };
  const member = { node, disk, usesDisk: true, injected: new Set(), serverDisk: {} };
  const { heal, inject } = DOCKER_FAULTS["disk-full"];
  await inject(member);
  setImmediate(() => {
    node.state = "down";
    node.endedBy = causeOf(member, { oomKilled: false }, "ENOSPC");
  });
  expect((await heal(member)).evidence).toEqual({ lifted: "proven", restart: "proven" });
});

test.each([
  [true, ["disk-full"], "disk-full"],
  [true, [], null],
  [false, ["disk-full"], null],
])(
  "an exit with only a stack trace (server: %s, faults: %j) has the cause %s",
  (isServer, faults, cause) => {
    const member = { injected: new Set(faults), serverDisk: {} };
    expect(causeOf(member, { oomKilled: false }, "#4 0x7f abort", isServer)).toBe(cause);
  },
);

test.each([
  [{ exitCode: 137, oomKilled: false }, true, "memory"],
  [{ exitCode: 1, oomKilled: true }, true, "memory"],
  [{ exitCode: 1, oomKilled: false }, true, null],
  [{ exitCode: 137, oomKilled: false }, false, null],
  [{ exitCode: 137, oomKilled: true }, false, null],
])("the exit %j (memory was limited: %s) has the cause %s", (ended, wasMemoryLimited, cause) => {
  const member = { injected: new Set(), limits: { wasMemoryLimited }, serverDisk: {} };
  expect(causeOf(member, ended, "")).toBe(cause);
});

test("a clock counts as healed if another fault kills the node during the reset", async () => {
  const node = { state: "running" };
  const reset = async () => {
    setImmediate(() => Object.assign(node, { state: "down" }));
    throw new Error("cannot join the PID namespace of a stopped container");
  };
  const member = { clock: { reset }, injected: new Set(["clock"]), node };
  expect(await DOCKER_FAULTS.clock.heal(member)).toMatchObject({ holds: true });
});

test("a fault that crashed a node is healed only once the node starts again", async () => {
  const starts = [false, false, true];
  const node = {
    state: "down",
    endedBy: "disk-error",
    async restart() {
      node.endedBy = null;
      return { holds: starts.shift() };
    },
  };
  const heal = async () => (await restartIfCrashed(node, "disk-error", { holds: true })).holds;
  expect([await heal(), await heal(), await heal()]).toEqual([false, false, true]);
});

test("a node that was killed after a disk error gets another start if the first fails", async () => {
  const starts = [false, true];
  const node = { state: "down", endedBy: null, restart: async () => ({ holds: starts.shift() }) };
  const heals = [{ holds: true, wasKilled: true }, { holds: true }];
  const member = { node, serverDisk: { heal: async () => heals.shift() } };
  const heal = async () => (await DOCKER_FAULTS["disk-error"].heal(member)).holds;
  expect([await heal(), await heal(), starts]).toEqual([false, true, []]);
});
