import { describe, expect, it } from "vitest";
import { History } from "../../core/history/history.ts";
import { noteOp } from "../../core/history/notes.ts";
import { runData } from "../testing/run-fixture.ts";
import { traceBuilder } from "../testing/trace-builder.ts";
import { pageLogs } from "./page-logs.ts";

describe("node logs on the run's time axis", () => {
  it("are read from lines with wall-clock timestamps", () => {
    const began = { ...noteOp({ note: "began", realtimeMs: 5_000 }), index: 0, time: 0 };
    const tail = [
      "not JSON",
      '{"half of',
      JSON.stringify({ realtimeMs: 5_250, event: "leader", detail: { term: 3 } }),
      JSON.stringify({ realtimeMs: 5_500, event: "commit", detail: null }),
    ].join("\n");
    const data = {
      ...runData(new History([began]), {}),
      nodeLogs: [{ node: "n1", name: "stderr", tail, truncatedBytes: 0 }],
    };
    expect(pageLogs(data, null)).toEqual({
      logs: [
        {
          node: "n1",
          lines: [
            { atUs: 250_000, text: "leader term 3" },
            { atUs: 500_000, text: "commit" },
          ],
        },
      ],
      moments: [
        { atUs: 250_000, node: "n1", role: "leader", leader: true, isAway: false, term: 3 },
      ],
    });
    expect(pageLogs({ ...data, history: new History([]) }, null).logs).toEqual([]);
  });

  it("of servers are placed by the time at which they appeared, with the checker's matches marked", () => {
    const notes = [
      { note: "began", realtimeMs: 0 },
      { note: "log", node: "n1", anomaly: "panic", line: "panic: x", following: [] },
    ];
    const history = new History(notes.map((it, index) => ({ index, time: 0, ...noteOp(it) })));
    const logLines = ["ready", "panic: x"].map((text, at) => ({
      node: "n1",
      text,
      time: at * 1e9,
    }));
    expect(pageLogs({ ...runData(history, {}), logLines }, null).logs[0].lines).toEqual([
      { atUs: 0, text: "ready", kind: "output" },
      { atUs: 1_000_000, text: "panic: x", kind: "match" },
    ]);
  });

  it("keep the lines nearest the violation in a long trace", () => {
    const trace = traceBuilder(["n1"]);
    for (let term = 1; term <= 5_000; term++) {
      trace.at(term * 1_000);
      trace.state("n1", "follower", term);
    }
    const data = { ...runData(new History([]), {}), trace: trace.build() };
    const linesAround = (aroundUs: number | null) => {
      const lines = pageLogs(data, aroundUs).logs[0]?.lines ?? [];
      return [lines.length, lines[0]?.atUs, lines.at(-1)?.atUs];
    };
    expect(linesAround(2_000_000)).toEqual([2_000, 1_001_000, 3_000_000]);
    expect(linesAround(0)).toEqual([2_000, 1_000, 2_000_000]);
    expect(linesAround(null)).toEqual([2_000, 3_001_000, 5_000_000]);
  });
});
