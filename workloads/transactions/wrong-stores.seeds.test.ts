import { expect, test } from "vitest";
import { listAppend } from "../list-append/list-append.ts";
import { rwRegister } from "../rw-register/rw-register.ts";
import { verdictOn } from "../testing/fake-nodes.ts";

const NEVER_WRITTEN = -7;

/** Three fake nodes that share a serial store. `bug` affects every tenth transaction. */
function store(bug = "none") {
  let count = 0;
  let before = {};
  let newest = {};
  /** The state after the first write of the last transaction. */
  let halfDone = {};
  return (_node, { txn }) => {
    const has = (wrong) => bug === wrong && count % 10 === 3;
    count++;
    const shown = {
      "misses the last transaction": before,
      "shows what is half done": halfDone,
    };
    const found = has(bug) ? (shown[bug] ?? newest) : newest;
    const writes = [];
    const now = { ...found };
    const done = txn.map(([f, key, value]) => {
      const seen = has("forgets its own writes") ? found : now;
      if (f === "r" && has("invents"))
        return [f, key, Array.isArray(seen[key]) ? [...seen[key], NEVER_WRITTEN] : NEVER_WRITTEN];
      if (f === "r") return [f, key, seen[key] ?? null];
      const times = has("repeats") ? [value, value] : [value];
      now[key] = f === "w" ? value : [...(now[key] ?? []), ...times];
      writes.push([key, now[key]]);
      return [f, key, value];
    });
    before = newest;
    halfDone = { ...newest, ...Object.fromEntries(writes.slice(0, 1)) };
    newest = { ...newest, ...Object.fromEntries(writes) };
    return has("refuses and keeps") ? { type: "error", code: 30 } : { type: "txn_ok", txn: done };
  };
}

const WORKLOADS = { "txn-list-append": listAppend, "txn-rw-register": rwRegister };

test.each(Object.entries(WORKLOADS))(
  "tutorial: %s has nothing against a store that does one thing after the other",
  async (_, workload) => {
    expect(await verdictOn(workload, store())).toEqual({ valid: true, anomalies: [] });
  },
);

/** The anomalies that stale reads can cause. */
const SKEWS = ["lost-update", "G-single", "G-single-realtime", "G2-item"];

test.each([
  ["txn-list-append", "refuses and keeps", ["G1a"]],
  ["txn-list-append", "shows what is half done", ["G1b"]],
  ["txn-list-append", "misses the last transaction", SKEWS],
  ["txn-list-append", "forgets its own writes", ["internal"]],
  ["txn-list-append", "invents", ["garbage-read"]],
  ["txn-list-append", "repeats", ["duplicate-elements"]],
  ["txn-rw-register", "refuses and keeps", ["G1a"]],
  ["txn-rw-register", "shows what is half done", ["G1b"]],
  ["txn-rw-register", "misses the last transaction", SKEWS.filter((name) => name !== "G-single")],
  ["txn-rw-register", "forgets its own writes", ["internal"]],
  ["txn-rw-register", "invents", ["garbage-read"]],
])("%s detects a store that %s", async (name, bug, expected) => {
  const { anomalies, valid } = await verdictOn(WORKLOADS[name], store(bug), 1_000);
  expect(valid).toBe(false);
  expect(anomalies).toEqual(expect.arrayContaining(expected));
});
