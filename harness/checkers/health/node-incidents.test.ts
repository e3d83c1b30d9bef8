import { expect, test } from "vitest";
import { assert } from "../../core/assert.ts";
import { History } from "../../core/history/history.ts";
import { type HarnessNote, noteOp } from "../../core/history/notes.ts";
import { nodeIncidents } from "./node-incidents.ts";

const check = (...notes: readonly HarnessNote[]) => {
  const ops = notes.map((note, index) => ({ index, time: index, ...noteOp(note) }));
  return nodeIncidents().check(new History(ops), { timeoutMs: 1_000, memoryMb: 10 });
};

test("a run in which a node exited unexpectedly does not pass", async () => {
  const message = "exit code 1\nInvariant broken: log index continuity";
  const result = await check({ note: "incident", node: "n3", kind: "exited", message });
  expect(result).toMatchObject({
    valid: "unknown",
    reason: "Node n3 exited unexpectedly: exit code 1",
    details: { exited: 1, badOutput: 0 },
  });
});

test("a run in which a node's responses could not be read does not pass", async () => {
  const message = "n3 prints no newline after its message\nPrint one.";
  const result = await check({ note: "incident", node: "n3", kind: "unheard", message });
  expect(result).toMatchObject({ valid: "unknown", reason: message.split("\n")[0] });
});

test("an exit caused by an active fault is listed as explained, and other exits still count", async () => {
  const message = "exit code 137\nlast words";
  const explained: HarnessNote = {
    note: "incident" as const,
    node: "n2",
    kind: "exited",
    message,
    cause: "memory",
  };
  expect(await check(explained)).toEqual({
    valid: true,
    details: {
      exited: 0,
      badOutput: 0,
      explained: [{ node: "n2", cause: "memory", message: "exit code 137" }],
    },
  });
  const mystery = { note: "incident", node: "n1", kind: "exited", message: "exit code 1" } as const;
  expect(await check(explained, mystery)).toMatchObject({
    valid: "unknown",
    reason: "Node n1 exited unexpectedly: exit code 1",
    details: { exited: 1, explained: [{ node: "n2" }] },
  });
});

test("malformed output is counted but does not affect the result", async () => {
  const result = await check({
    note: "incident",
    node: "n3",
    kind: "bad-output",
    message: "hello",
  });
  expect(result).toEqual({ valid: true, details: { exited: 0, badOutput: 1 } });
});

test("an unexpected exit is a violation if nothing external can stop a node", async () => {
  const exited = {
    note: "incident",
    node: "n2",
    kind: "exited",
    message: "n2 crashed\nat x",
  } as const;
  const lines = [exited, { ...exited, cause: "disk-full" }].map(noteOp);
  const judge = (from: number) =>
    nodeIncidents({ isProof: true }).check(
      new History(lines.slice(from).map((line, index) => ({ index, time: index, ...line }))),
      { timeoutMs: 1_000, memoryMb: 10 },
    );
  expect(await judge(0)).toMatchObject({ valid: false, findings: [{ anomaly: "crash" }] });
  expect(await judge(1)).toMatchObject({ valid: true });
});

test("a failed assertion in a built-in program is a violation, but other exits are not", async () => {
  const ended = (asserts, lastWords) => {
    const message = `n3 exited with status 1 by itself.\nIts last lines of stderr:\n    ${lastWords}`;
    const op = noteOp({ note: "incident", node: "n3", kind: "exited", message });
    return nodeIncidents({ asserts }).check(new History([{ index: 0, time: 0, ...op }]), {});
  };
  const failed = await Promise.resolve()
    .then(() => assert(false, "a gap in the log"))
    .catch(({ stack }) => stack);
  expect(await ended(true, failed)).toMatchObject({
    valid: false,
    reason: "Node n3 exited unexpectedly: Invariant broken: a gap in the log",
  });
  expect((await ended(false, failed)).valid).toBe("unknown");
  expect((await ended(true, "Error: EMFILE: too many open files")).valid).toBe("unknown");
});
