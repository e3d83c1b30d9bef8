import type { PlantedBug } from "faultline";

/** `found` is a hunt seed that shows the bug. Faultline's own tests try that seed first. */
export const BUGS: readonly PlantedBug[] = [
  {
    // https://github.com/commanded/eventstore/issues/201
    name: "version-check-race",
    summary:
      "The store checks the expected version and appends in two steps, so two concurrent appends both pass the check.",
    seenAs: "version-conflict",
    found: { seed: 1, as: "version-conflict" },
    runTimeMs: 1_000,
  },
  {
    // https://github.com/NickTsitlakidis/event-nest/pull/64
    name: "snapshot-version-behind",
    summary:
      "A snapshot has the state after an event and the version before it, so loading applies that event twice.",
    seenAs: "wrong-state",
    found: { seed: 2, as: "wrong-state" },
    runTimeMs: 1_000,
  },
  {
    // https://github.com/JasperFx/marten/issues/2615
    name: "no-upcast",
    summary:
      "The projection does not convert events of the old schema, and reads their amount as zero.",
    seenAs: "wrong-projection",
    found: { seed: 2, as: "wrong-projection" },
    runTimeMs: 1_000,
  },
  {
    // https://github.com/PacktPublishing/Hands-On-Domain-Driven-Design-with-.NET-Core/issues/17
    name: "separate-checkpoint",
    summary:
      "The projection commits its checkpoint after its views, so a crash between the two applies events twice.",
    seenAs: "wrong-projection",
    settings: { "commit-ms": "20" },
    faults: ["kill:target=projection"],
    found: { seed: 1, as: "a view applies each event once, in order" },
    runTimeMs: 1_000,
  },
  {
    // https://github.com/looplab/eventhorizon/issues/32
    name: "subscribe-from-now",
    summary:
      "A restarted projection subscribes at the end of the log, and misses the events from its downtime.",
    seenAs: "wrong-projection",
    faults: ["kill:target=projection"],
    found: { seed: 4, as: "a view applies each event once, in order" },
    runTimeMs: 1_000,
  },
  {
    // The same mistake in a message bus: https://github.com/MassTransit/MassTransit/issues/1627
    name: "publish-uncommitted",
    summary:
      "The store sends an event to the projection before the commit, and a crash then removes it from the log.",
    seenAs: "wrong-projection",
    settings: { "commit-ms": "50", "lag-ms": "0" },
    faults: ["kill:target=store"],
    latency: { kind: "none", meanMs: 0 },
    found: { seed: 4, as: "wrong-projection" },
    runTimeMs: 1_000,
  },
];
