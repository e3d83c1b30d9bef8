import { describe, expect, it } from "vitest";
import { staleRead } from "../testing/stale-read.ts";
import { traceBuilder } from "../testing/trace-builder.ts";
import { causalSlice } from "./causal-slice.ts";
import { causalTargets } from "./causal-targets.ts";

const NO_FINDINGS = { checkers: {} };

describe("a causal slice", () => {
  it("omits heartbeats that changed nothing, and events after the target", () => {
    const trace = staleRead();
    const last = trace.events.findLast(({ kind }) => kind === "returned")?.id ?? -1;
    const heartbeats = trace.events.filter((e) => e.kind === "received" && !e.changed);
    const { events } = causalSlice(trace, [last]);
    const kept = events.flatMap((e) => (e.kind === "received" ? [`${e.type} to ${e.lane}`] : []));
    expect(heartbeats.length).toBeGreaterThan(kept.length);
    expect(kept).toEqual(["read to n1", "read_ok to p1"]);
    expect(Math.max(...events.map(({ id }) => id))).toBe(last);
  });

  it("keeps a message that changed nothing if it directly caused the target", () => {
    const trace = traceBuilder(["n1", "n2"]);
    const idle = trace.receive(trace.send("n1", "n2", "heartbeat"));
    const round = trace.receive(trace.send("n1", "n2", "heartbeat"));
    const confirmed = trace.receive(trace.send("n2", "n1", "heartbeat_ok", "", round));
    const violation = trace.add(
      { kind: "violation", lane: "n1", name: "x", message: "" },
      confirmed,
    );
    const ids = causalSlice(trace.build(), [violation]).events.map(({ id }) => id);
    expect(ids).toContain(round);
    expect(ids).toContain(confirmed);
    expect(ids).not.toContain(idle);
  });

  it("merges losses with the same link and cause until a message is delivered", () => {
    const trace = traceBuilder(["n1", "n2", "n3"]);
    for (let times = 0; times < 3; times++) trace.lose(trace.send("n1", "n2", "hello"), "cut");
    trace.receive(trace.send("n1", "n2", "hello"), { changed: true });
    trace.lose(trace.send("n1", "n2", "hello"), "cut");
    trace.lose(trace.send("n1", "n2", "hello"), "loss");
    const end = trace.state("n2", "leader", 1);
    const { events } = causalSlice(trace.build(), [end]);
    const losses = events.flatMap((e) => (e.kind === "lost" ? [[e.why, e.times]] : []));
    expect(losses).toEqual([
      ["cut", 3],
      ["cut", 1],
      ["loss", 1],
    ]);
  });

  it("keeps crashes and role changes of nodes outside the causal past", () => {
    const trace = traceBuilder(["n1", "n2"]);
    trace.state("n2", "follower", 1);
    trace.add({ kind: "ended", lane: "n2", why: null });
    trace.changes("n2", [{ name: "lastIndex", from: "1", to: "2" }]);
    trace.add({ kind: "synced", lane: "n2" });
    const end = trace.state("n1", "leader", 2);
    const { events } = causalSlice(trace.build(), [end]);
    expect(events.map(({ lane, kind }) => `${lane} ${kind}`)).toEqual([
      "n2 state",
      "n2 ended",
      "n1 state",
    ]);
  });

  it("contains the send event of every received or lost message", () => {
    const trace = staleRead();
    const messages = trace.events.flatMap(({ id }) => {
      const { events } = causalSlice(trace, [id]);
      const ids = new Set(events.map((event) => event.id));
      return events
        .filter(({ kind }) => kind === "received" || kind === "lost")
        .map((event) => ({ target: id, kind: event.kind, hasSend: ids.has(event.sent) }));
    });
    expect(new Set(messages.map(({ kind }) => kind))).toEqual(new Set(["received", "lost"]));
    expect(messages.filter(({ hasSend }) => !hasSend)).toEqual([]);
  });
});

describe("the targets of a causal slice", () => {
  it("are the first violation, else the first finding's operations, else each lane's last event", () => {
    const finding = { anomaly: "stale", message: "", ops: [3] };
    const verdict = { checkers: { linearizable: { valid: false, findings: [finding] } } } as const;
    const trace = staleRead();
    const named = causalTargets(trace, verdict).map((id) => trace.events[id]);
    expect(named).toMatchObject([{ kind: "returned", lane: "p1" }]);
    const lanes = new Set(trace.events.map(({ lane }) => lane));
    expect(causalTargets(trace, NO_FINDINGS)).toHaveLength(lanes.size);

    const id = trace.events.length;
    const place = { id, atUs: 9_000_000, lane: "n1", cause: null };
    const violation = { kind: "violation", ...place, name: "one-leader", message: "" } as const;
    const broken = { ...trace, events: [...trace.events, violation] };
    expect(causalTargets(broken, verdict)).toEqual([id]);
  });
});
