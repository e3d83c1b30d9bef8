import { expect, test } from "vitest";
import { runOnFakeNodes, verdictOn } from "../testing/fake-nodes.ts";
import { kafka } from "./kafka.ts";

/** Fake nodes that share their logs. `bug` affects message 42 and similar ones. */
function nodes(bug = "none") {
  const logs = {};
  const committed = {};
  const isOdd = (msg) => msg % 50 === 42;
  let next = 0;
  const pollOne = (key, from) => {
    const log = (logs[key] ?? []).filter(([offset]) => offset >= from).slice(0, 20);
    if (bug === "hides") return log.filter(([, msg]) => !isOdd(msg));
    if (bug === "hides at times" && next++ % 7 === 0) return log.filter(([, msg]) => !isOdd(msg));
    if (bug === "shuffles") return [...log].reverse();
    if (bug === "invents") return log.map(([offset, msg]) => [offset, isOdd(msg) ? "?" : msg]);
    return log;
  };
  return (_node, { type, key, keys, msg, offsets }) => {
    switch (type) {
      case "send": {
        logs[key] ??= [];
        const log = logs[key];
        const offset = (log.at(-1)?.[0] ?? -1) + 1;
        if (bug === "forgets" && isOdd(msg)) return { type: "send_ok", offset };
        log.push([offset, msg]);
        if (bug === "repeats" && isOdd(msg)) log.push([offset + 1, msg]);
        if (bug === "refuses and keeps" && isOdd(msg)) return { type: "error", code: 11 };
        if (bug === "counts down") return { type: "send_ok", offset: 1_000 - offset };
        return { type: "send_ok", offset };
      }
      case "poll": {
        const pairs = Object.entries(offsets).map(([name, from]) => [name, pollOne(name, from)]);
        return { type: "poll_ok", msgs: Object.fromEntries(pairs) };
      }
      case "commit_offsets":
        Object.assign(committed, offsets);
        return { type: "commit_offsets_ok" };
      default: {
        const known = keys.filter((name) => name in committed);
        const pairs = known.map((name) => [name, committed[name]]);
        return { type: "list_committed_offsets_ok", offsets: Object.fromEntries(pairs) };
      }
    }
  };
}

test("tutorial: clients send, poll, and commit what they have seen", async () => {
  const requested = new Map();
  const response = nodes();
  const { results } = await runOnFakeNodes(kafka, (node, body) => {
    if (!requested.has(body.type)) requested.set(body.type, Object.keys(body).join());
    return response(node, body);
  });
  expect(Object.fromEntries(requested)).toEqual({
    send: "type,key,msg",
    poll: "type,offsets",
    commit_offsets: "type,offsets",
    list_committed_offsets: "type,keys",
  });
  expect(results).toMatchObject([{ valid: true, details: { logs: 2, unseen: 0 } }]);
});

test.each([
  ["hides", "lost-write"],
  ["hides at times", "poll-skip"],
  ["forgets", "inconsistent-offsets"],
  ["repeats", "duplicate"],
  ["shuffles", "nonmonotonic-poll"],
  ["invents", "thin-air-read"],
  ["refuses and keeps", "aborted-read"],
  ["counts down", "nonmonotonic-send"],
])("detects a log that %s", async (bug, anomaly) => {
  const { anomalies, valid } = await verdictOn(kafka, nodes(bug));
  expect(valid).toBe(false);
  expect(anomalies).toContain(anomaly);
});
