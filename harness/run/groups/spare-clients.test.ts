import { expect, test } from "vitest";
import { ThreadTable } from "../../generator/context.ts";
import { emitEach } from "../../generator/index.ts";
import { sparingClients } from "./spare-clients.ts";

test("only a silent node uses its spare clients, in order, while the other nodes keep working", () => {
  const table = new ThreadTable([...Array(12).keys()]);
  const reads = sparingClients(
    { nodeCount: 3, timeoutMs: 1_000 },
    emitEach(() => ({ f: "read" })),
  );
  const isSilent = (thread) => thread % 3 === 1;
  const used = Array.from({ length: 200 }, (_, time) => {
    const { thread } = reads.next(table.context(time)).op;
    table.occupy(thread);
    if (!isSilent(thread)) table.release(thread);
    return thread;
  });
  expect(used.filter(isSilent)).toEqual([1, 4, 7, 10]);
  expect(new Set(used.filter((it) => !isSilent(it)))).toEqual(new Set([0, 2]));
});

test("the spare clients of a node that rejects requests back off too", () => {
  const at = (ms) => new ThreadTable([0, 1]).context(ms * 1e6);
  const rejection = { thread: 0, type: "fail", time: 0, error: "temporarily-unavailable" };
  const reads = emitEach(() => ({ f: "read" }));
  const rejected = sparingClients({ nodeCount: 1, timeoutMs: 1_000 }, reads).update(
    at(0),
    rejection,
  );
  expect([1, 100].map((ms) => rejected.next(at(ms)).kind)).toEqual(["pending", "op"]);
});

test("requests keep arriving at a silent node for most of a timeout, the later ones as reads", () => {
  const table = new ThreadTable([...Array(16).keys()]);
  let reads = sparingClients(
    { nodeCount: 1, timeoutMs: 2_000, lookInstead: () => ({ f: "read" }) },
    emitEach(() => ({ f: "write" })),
  );
  const sentMs = [];
  for (let ms = 0; ms < 2_000; ms += 5) {
    const { op } = reads.next(table.context(ms * 1e6));
    if (op === undefined) continue;
    table.occupy(op.thread);
    reads = reads.update(table.context(ms * 1e6), { ...op, type: "invoke", time: ms * 1e6 });
    expect(op.f).toBe(sentMs.length > 8 ? "read" : "write");
    sentMs.push(ms);
  }
  expect(sentMs.slice(0, 4)).toEqual([0, 5, 10, 15]);
  expect(sentMs.at(-1)).toBeGreaterThan(1_300);
});
