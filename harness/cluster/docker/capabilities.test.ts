import { expect, it } from "vitest";
import { FAULT_NAMES } from "../../core/faults/faults.ts";
import type { AgentCapabilities } from "../network/agent/protocol.ts";
import { dockerCapabilitiesOf } from "./capabilities.ts";

const NETWORK: AgentCapabilities = {
  iptables: null,
  netem: "Specified qdisc kind is unknown",
  queue: null,
  shaper: null,
  libfaketime: "/usr/lib/x86_64-linux-gnu/faketime/libfaketime.so.1",
  tcpRtoMaxMs: 120_000,
};
const STORAGE = { powerLoss: null, diskFull: null, corruption: null };
const LIMITS = { cpu: true, memory: true, freezer: true };

it("supports every fault if all mechanisms are available, even without netem", () => {
  const capabilities = dockerCapabilitiesOf(NETWORK, STORAGE, LIMITS);
  expect(Object.keys(capabilities).sort()).toEqual([...FAULT_NAMES].sort());
  const missing = Object.entries(capabilities).filter(([, reason]) => reason !== null);
  // On TCP, a partition does what a clog would.
  expect(missing.map(([fault]) => fault)).toEqual(["clog"]);
});

it("gives the reason for each unsupported fault", () => {
  const withoutRules = dockerCapabilitiesOf(
    { ...NETWORK, iptables: "no such table" },
    STORAGE,
    LIMITS,
  );
  const reason = "packets cannot be filtered: no such table";
  expect(withoutRules).toMatchObject({
    partition: reason,
    reset: reason,
    packet: reason,
    bandwidth: reason,
    kill: null,
    clock: null,
  });
  expect(
    dockerCapabilitiesOf(
      { ...NETWORK, queue: "no such target", shaper: "no htb", libfaketime: null },
      { ...STORAGE, powerLoss: "no loop device" },
      { cpu: false, memory: false, freezer: false },
    ),
  ).toMatchObject({
    packet: "packets cannot be queued: no such target",
    bandwidth: "traffic cannot be shaped: no htb",
    "power-loss": "no loop device",
    freeze: expect.stringContaining("rootless"),
    clock: "libfaketime is not in the image",
    cpu: expect.stringContaining("CpuCfsQuota"),
    memory: expect.stringContaining("MemoryLimit"),
  });
});
