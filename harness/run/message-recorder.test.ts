import { expect, test } from "vitest";
import { noteOp } from "../core/history/notes.ts";
import { MessageRecorder } from "./message-recorder.ts";

const line = (type, more = {}) => JSON.stringify({ src: "", dest: "", body: { type, ...more } });

function recording(options = {}) {
  const clock = { nowNs: 5_000_000, now: () => clock.nowNs };
  const recorder = new MessageRecorder({
    clock,
    nodes: ["n0", "n1"],
    services: ["lin-kv"],
    ...options,
  });
  const begin = () =>
    recorder.onOp({ index: 0, time: 0, ...noteOp({ note: "began", realtimeMs: 0 }) });
  const send = (from, to, type) => {
    const sent = recorder.onSent(from, to, line(type));
    recorder.onReceived(sent, from, to, line(type));
  };
  return { begin, clock, recorder, printStatus: send };
}

const received = ({ events }) =>
  events.flatMap((e) => (e.kind === "received" ? [`${e.atUs} ${e.from}>${e.lane} ${e.type}`] : []));

test("tutorial: records messages of clients, nodes and services from the start of the run", () => {
  const { begin, clock, recorder, printStatus } = recording();
  printStatus("n0", "n1", "too early");
  begin();
  recorder.onSession(3, "c7");
  clock.nowNs += 2_000;
  printStatus("c7", "n0", "read");
  printStatus("n0", "lin-kv", "read");
  printStatus("c0", "n0", "init");
  const trace = recorder.trace();
  expect(received(trace)).toEqual(["2 p3>n0 read", "2 n0>lin-kv read"]);
  expect(trace.nodes).toEqual(["n0", "n1", "lin-kv"]);
});

test("records why a message was lost, and a node's exit and restart", () => {
  const { begin, recorder } = recording();
  begin();
  recorder.onLost(recorder.onSent("n0", "n1", line("gossip")), "n0", "n1", line("gossip"), "cut");
  const kill = { fault: "kill", target: "one", nodes: ["n1"], description: "", evidence: {} };
  const act = (phase, outcome, nodes) => {
    const value = { ...kill, phase, outcome, nodes };
    recorder.onOp({ index: 1, time: 1, process: "nemesis", type: "info", f: "kill", value });
  };
  act("start", "installed", ["n1"]);
  act("stop", "healed", []);
  const { events } = recorder.trace();
  expect(events.find(({ kind }) => kind === "lost")).toMatchObject({ why: "cut", to: "n1" });
  expect(events.filter(({ lane }) => lane === "n1").map(({ kind }) => kind)).toEqual([
    ...["state", "ended", "started", "state"],
  ]);
});

test("samples heavy traffic and counts the unrecorded messages", () => {
  const { begin, clock, recorder, printStatus } = recording({ maxPerWindow: 10 });
  begin();
  for (let at = 0; at < 1_000; at++) printStatus("n0", "n1", "flood");
  clock.nowNs += 200_000_000;
  for (let at = 0; at < 1_000; at++) printStatus("n0", "n1", "flood");
  const trace = recorder.trace();
  expect(received(trace)).toHaveLength(20);
  expect(trace.unwrittenCount).toBe(1_980);
});

test("returns no trace if it saw no messages", () => {
  const { begin, recorder } = recording();
  begin();
  expect(recorder.trace()).toBeNull();
});
