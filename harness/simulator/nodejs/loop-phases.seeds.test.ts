import { fileURLToPath } from "node:url";
import { execaNode } from "execa";
import { expect, test } from "vitest";
import { runInFolder, runPrograms } from "./testing/run-programs.ts";

const FIXTURES = fileURLToPath(new URL("fixtures/", import.meta.url));
/** Each seed generates 40 programs. */
const SEEDS = Array.from({ length: Number(process.env.SYSTEM_SEEDS ?? 2) }, (_, at) => at + 1);

const isMicro = ({ kind }) => kind === "tick" || kind === "promise";
const isTimer = ({ kind }) => kind.startsWith("timeout");
const isIo = ({ kind }) => kind === "file" || kind === "data";
const is = (kind) => (callback) => callback.kind === kind;

/**
 * What Node.js guarantees. Each rule says whether `a` must run before `b`. `origin` is the callback of the event loop
 * in which, or in whose ticks and microtasks, an operation was started.
 */
const RULES = {
  "queues are first in, first out": (a, b) =>
    a.kind === b.kind && a.id < b.id && (isMicro(a) || isTimer(a) || a.kind === "immediate"),
  "ticks and microtasks run before the next callback": (a, b) =>
    isMicro(a) && !isMicro(b) && b.at > a.origin.at,
  "ticks come before microtasks, except inside a microtask": (a, b) => {
    const [first, second] = a.cause?.kind === "promise" ? ["promise", "tick"] : ["tick", "promise"];
    return a.parent === b.parent && a.kind === first && b.kind === second;
  },
  "after I/O, an immediate comes before every timer": (a, b) =>
    a.kind === "immediate" && isIo(a.origin) && isTimer(b) && b.at > a.origin.at,
  // A new file call can join a poll phase only if the phase has not reached the thread pool yet.
  "after I/O, an immediate comes before new I/O": (a, b) =>
    a.kind === "immediate" &&
    isIo(a.origin) &&
    a.origin === b.origin &&
    (b.kind === "data" || (b.kind === "file" && a.origin.kind === "file")),
  "an immediate comes before two file calls in a row": (a, b) =>
    a.kind === "immediate" && [b, b.origin].every(is("file")) && b.origin.origin === a.origin,
  "after a timer or I/O, an immediate comes before a close": (a, b) =>
    a.kind === "immediate" &&
    b.kind === "close" &&
    a.origin === b.origin &&
    (isTimer(a.origin) || isIo(a.origin)),
  "after an immediate, a close comes before every timer, I/O and new immediate": (a, b) =>
    a.kind === "close" &&
    a.origin.kind === "immediate" &&
    b.at > a.origin.at &&
    (isTimer(b) || isIo(b) || (b.kind === "immediate" && b.origin === a.origin)),
  "a shutdown completes before an immediate": (a, b) =>
    a.kind === "finish" && b.kind === "immediate" && a.origin === b.origin,
  "nothing else comes between immediates that were set together": (a, b, all) =>
    a.kind === "immediate" &&
    !isMicro(b) &&
    b.kind !== "immediate" &&
    all.some((other) => other.kind === "immediate" && other.origin === a.origin && other.at < b.at),
};

/** Returns the violations, and the rules that applied at least once. */
function check(lines) {
  const violations = [];
  const applied = new Set();
  for (const line of lines) {
    const all = JSON.parse(line).map((callback, at) => ({ ...callback, at }));
    for (const callback of all) {
      callback.cause = all.find(({ id }) => id === callback.parent);
      const { cause = { kind: "none", at: -1 } } = callback;
      callback.origin = isMicro(cause) ? cause.origin : cause;
    }
    for (const [rule, isBefore] of Object.entries(RULES))
      for (const a of all)
        for (const b of all.filter((other) => other !== a && isBefore(a, other, all))) {
          applied.add(rule);
          if (b.at < a.at) violations.push(`${rule}, but ${b.id} ran before ${a.id} in ${line}`);
        }
  }
  return { violations: violations.slice(0, 3), applied };
}

const KEPT = { violations: [], applied: new Set(Object.keys(RULES)) };

test.each(SEEDS)("the real loop keeps the guarantees with seed %i", async (seed) => {
  const { stdout } = await execaNode(`${FIXTURES}random-callbacks.mjs`, {
    nodeOptions: [],
    env: { SEED: String(seed) },
    lines: true,
  });
  expect(check(stdout)).toEqual(KEPT);
});

test.each(SEEDS)("the simulated loop keeps the guarantees with seed %i", async (seed) => {
  const { endings, lines } = await runInFolder(FIXTURES, {
    files: { "random-callbacks.mjs": "" },
    env: { SEED: String(seed) },
    seed,
  });
  expect(endings).toEqual(["exited with status 0"]);
  expect(check(lines)).toEqual(KEPT);
});

test("the order varies where Node.js allows both, and nowhere else", async () => {
  const { lines } = await runPrograms(`
    import { stat } from "node:fs";
    const start = { immediate: setImmediate, timer: (run) => setTimeout(run, 0), file: (run) => stat(".", run) };
    for (const inside of Object.keys(start))
      for (const rival of ["timer", "file"]) {
        const winners = new Set();
        for (let count = 0; count < 100; count++) {
          const order = [];
          await new Promise((done) => start[inside](() => {
            for (const name of [rival, "immediate"]) start[name](() => order.push(name) === 2 && done());
          }));
          winners.add(order[0]);
        }
        console.log("in", inside, "against", rival, winners.size === 2 ? "either" : [...winners][0]);
      }`);
  expect(lines).toEqual([
    "in immediate against timer either",
    "in immediate against file either",
    "in timer against timer immediate",
    "in timer against file either",
    "in file against timer immediate",
    "in file against file immediate",
  ]);
});

test("an interval starts again after its callback, and a timer ignores the other kind of clear", async () => {
  const { lines } = await runPrograms(`
    let count = 0;
    const interval = setInterval(() => {
      console.log("interval");
      if (++count === 1) setTimeout(() => console.log("timeout"), 5);
      else clearInterval(interval);
    }, 5);
    clearImmediate(interval);
    clearTimeout(setImmediate(() => console.log("immediate")));`);
  expect(lines).toEqual(["immediate", "interval", "timeout", "interval"]);
});
