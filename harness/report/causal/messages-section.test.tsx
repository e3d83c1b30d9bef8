import { renderToString } from "preact-render-to-string";
import { describe, expect, it } from "vitest";
import { History } from "../../core/history/history.ts";
import { renderHtmlReport } from "../html-report.tsx";
import { HOSTILE_TEXTS, hostileRun } from "../testing/hostile.ts";
import { assertNested, tagsOf } from "../testing/markup.ts";
import { runData } from "../testing/run-fixture.ts";
import { staleRead } from "../testing/stale-read.ts";
import { traceBuilder } from "../testing/trace-builder.ts";
import { eventsAround } from "./events-around.ts";
import { MessagesSection } from "./messages-section.tsx";

const finding = { anomaly: "nonlinearizable", message: "", ops: [1, 3] };
const INVALID = runData(new History([]), {
  valid: false,
  checkers: { linearizable: { valid: false, findings: [finding] } },
});
const VALID = runData(new History([]), { valid: true });

const sectionOf = (data, messages) =>
  renderToString(<MessagesSection data={data} messages={messages} />);

/** A trace of `count` messages from n1 to n2. */
function chatter(count) {
  const trace = traceBuilder(["n1", "n2", "n3"]);
  for (let at = 0; at < count; at++) trace.receive(trace.send("n1", "n2", `news${at}`));
  return trace;
}

describe("the message diagram", () => {
  it("highlights the counterexample's operations and labels lost messages with the cause", () => {
    const markup = sectionOf(INVALID, staleRead());
    expect(markup.match(/causal-marked/g)).toHaveLength(2);
    expect(markup).toMatch(/causal-lost[\s\S]*?partitioned\s*<\/text>/);
    expect(markup).toContain("around the counterexample");
  });

  it("stays small for a long run and reports what it omits", () => {
    const trace = { ...chatter(20_000).build(), unwrittenCount: 7 };
    const markup = sectionOf(VALID, trace);
    expect(markup.length).toBeLessThan(200_000);
    expect(markup).toContain("Showing 120 of 20,000 messages.");
    expect(markup).toContain("7 more messages arrived too fast");
    expect(markup).toContain("news0");
  });

  it.each(HOSTILE_TEXTS)("shows hostile text as text: %j", (text) => {
    const tags = tagsOf(sectionOf(VALID, hostileRun(text).trace));
    assertNested(tags);
    const names = new Set(tags.map(({ name }) => name));
    for (const name of ["script", "style", "img", "a"]) expect(names).not.toContain(name);
  });

  it("appears in the report only if messages were captured", () => {
    expect(renderHtmlReport({ ...VALID, messages: staleRead() })).toContain('href="#messages"');
    expect(renderHtmlReport(VALID)).not.toContain('href="#messages"');
  });
});

describe("eventsAround", () => {
  it("returns the nearest events with their counterparts and the preceding node states", () => {
    const trace = chatter(50);
    trace.add({ kind: "ended", lane: "n3", why: null });
    trace.receive(trace.send("n1", "n2", "middle"));
    const { events } = trace.build();
    const middle = events.find(({ kind, type }) => kind === "received" && type === "middle");
    const around = eventsAround(trace.build(), [middle.id], 2);
    expect(around.events.map(({ kind }) => kind)).toEqual(["ended", "sent", "received"]);
    expect(around.nodes).toEqual(["n1", "n2", "n3"]);
    expect(eventsAround(trace.build(), [events[0].id], 2).nodes).toEqual(["n1", "n2"]);
  });
});
