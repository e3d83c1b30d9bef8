import type { PlantedBug } from "faultline";

/** `found` is a hunt seed that shows the bug. Faultline's own tests try that seed first. */
export const BUGS: readonly PlantedBug[] = [
  {
    // https://github.com/MassTransit/MassTransit/issues/1627
    name: "publish-before-commit",
    summary:
      "A service sends a message before its transaction commits, and a crash then rolls the transaction back.",
    faults: ["kill"],
    found: { seed: 4, as: "uncommitted-message" },
    runTimeMs: 1_000,
  },
  {
    // "On-commit send" in https://github.com/openedx/openedx-events/pull/292
    name: "no-outbox",
    summary:
      "A service sends a message after the commit without storing it, so a crash loses the message.",
    settings: { "timeout-ms": "200" },
    latency: { kind: "none", meanMs: 0 },
    faults: ["kill"],
    found: { seed: 7, as: "missing-compensation" },
    runTimeMs: 1_000,
  },
  {
    // https://github.com/hoangdaochuz/booking/issues/39
    name: "compensation-lost",
    summary: "A compensation is sent only once, and is dropped if its receiver is unavailable.",
    settings: { "timeout-ms": "200" },
    latency: { kind: "none", meanMs: 0 },
    faults: ["kill"],
    found: { seed: 1, as: "missing-compensation" },
    runTimeMs: 1_000,
  },
  {
    // https://github.com/apache/incubator-seata/pull/3545
    name: "compensation-twice",
    summary:
      "A compensation is not idempotent, so a redelivery refunds a payment or releases stock again.",
    faults: ["kill"],
    found: { seed: 1, as: "duplicate-compensation" },
    runTimeMs: 1_000,
  },
  {
    // https://github.com/tastyigniter/ti-ext-payregister/pull/18
    name: "key-forgotten-on-restart",
    summary:
      "The idempotency keys of steps are kept in memory, so a redelivery after a restart runs a step again.",
    faults: ["kill"],
    found: { seed: 8, as: "duplicate-step" },
    runTimeMs: 1_000,
  },
  {
    // "Anti hanging" in https://github.com/apache/incubator-seata/pull/3545
    name: "step-after-compensation",
    summary:
      "A compensation that overtakes its step leaves no record, so the step runs afterward and stays in effect.",
    settings: { style: "choreography", "timeout-ms": "300" },
    latency: { kind: "none", meanMs: 0 },
    faults: ["partition", "pause"],
    found: { seed: 13, as: "missing-compensation" },
    runTimeMs: 1_000,
  },
];
