import { expect, test } from "vitest";
import { NS_PER_MS } from "../../core/ids.ts";
import { OutputDiagnosis } from "./output-diagnosis.ts";

const LINE = '{"src":"n1","dest":"c1","body":{}}';

/** A diagnosis of a fake node that prints `lines` lines when its input closes, and the problems reported. */
function listen(lines) {
  const told = [];
  const clock = { nowMs: 0, now: () => clock.nowMs * NS_PER_MS };
  const node = { unterminatedMessage: null, flushOutput: async () => lines };
  const tell = (_, message) => told.push(message.split("\n")[0]);
  const hearing = new OutputDiagnosis({ clock, speaker: () => node, tell });
  const lateAt = (nowMs, line) => {
    clock.nowMs = nowMs;
    node.unterminatedMessage = line;
    hearing.onLate("n1");
  };
  return { hearing, lateAt, told };
}

test("tutorial: reports a message that stays without a newline, once", () => {
  const { lateAt, told } = listen(0);
  for (let nowMs = 0; nowMs < 9_000; nowMs += 1_000) lateAt(nowMs, LINE.repeat(1 + nowMs / 1_000));
  expect(told).toEqual([
    expect.stringContaining("n1 printed a message without a trailing newline"),
  ]);
});

test("does not report a newline that is only delayed", async () => {
  const { hearing, lateAt, told } = listen(0);
  lateAt(0, LINE);
  lateAt(2_000, LINE);
  lateAt(4_000, null);
  lateAt(6_000, LINE);
  hearing.onResponse("n1", "read_ok", true);
  await hearing.flushOutput();
  expect(told).toEqual([]);
});

test("flushes only the nodes that never responded in time", async () => {
  const silent = listen(3);
  silent.lateAt(0, null);
  silent.hearing.onResponse("n1", "read_ok", false);
  await silent.hearing.flushOutput();
  expect(silent.told).toEqual([expect.stringContaining("n1 buffers its responses")]);

  const served = listen(3);
  served.lateAt(0, null);
  served.hearing.onResponse("n1", "read_ok", true);
  await served.hearing.flushOutput();
  expect(served.told).toEqual([]);
});

test("lists the request types that the node has never responded to", () => {
  const { hearing } = listen(0);
  hearing.onResponse("n1", "read_ok", true);
  hearing.onResponse("n1", "error", true);
  expect(hearing.unhandledTypes("n1", new Set(["read", "cas"]))).toEqual(["cas"]);
});
