import { expect, test } from "vitest";
import { KeyValueStore } from "./key-value-store.ts";
import { Sessions } from "./sessions.ts";

const from = (id: number, client = "c1") => ({ client, id });

test("tutorial: a map with compare-and-set and Maelstrom's replies", () => {
  const store = new KeyValueStore();
  expect(store.read("x")).toMatchObject({ type: "error", code: 20 });
  store.apply({ op: "write", ...from(1), key: "x", value: 5 });
  expect(store.read("x")).toEqual({ type: "read_ok", value: 5 });
  const swap = { op: "cas", key: "x", from: 5, to: 6 } as const;
  expect(store.apply({ ...swap, ...from(2) })).toEqual({ type: "cas_ok" });
  const missed = store.apply({ ...swap, ...from(3) });
  expect(missed).toMatchObject({ type: "error", code: 22, observed: 6 });
  const absent = { ...from(4), key: "y", from: null, to: 1 };
  expect(store.apply({ op: "cas", ...absent })).toMatchObject({ type: "error", code: 20 });
});

test("cas-or-create creates a missing key and compares an existing one", () => {
  const store = new KeyValueStore();
  const creating = { op: "cas-or-create", key: "x", from: [], to: [1] } as const;
  expect(store.apply({ ...creating, ...from(1) })).toEqual({ type: "cas_ok" });
  expect(store.read("x")).toEqual({ type: "read_ok", value: [1] });
  const late = store.apply({ ...creating, ...from(2) });
  expect(late).toMatchObject({ type: "error", code: 22, observed: [1] });
});

test("keys and values can be any JSON, regardless of property order", () => {
  const store = new KeyValueStore();
  store.apply({ op: "write", ...from(1), key: { a: 1, b: [2] }, value: { p: 1, q: null } });
  expect(store.read({ b: [2], a: 1 })).toMatchObject({ type: "read_ok" });
  const swap = { key: { b: [2], a: 1 }, from: { q: null, p: 1 }, to: null };
  expect(store.apply({ op: "cas", ...from(2), ...swap })).toEqual({ type: "cas_ok" });
  expect(store.read({ a: 1, b: [2] })).toEqual({ type: "read_ok", value: null });
});

test("a request that is in the log twice is executed once and gets the same reply", () => {
  const store = new KeyValueStore();
  const swap = { op: "cas", ...from(2), key: "x", from: 1, to: 2 } as const;
  store.apply({ op: "write", ...from(1), key: "x", value: 1 });
  expect(store.apply(swap)).toEqual({ type: "cas_ok" });
  store.apply({ op: "write", ...from(1, "c2"), key: "x", value: 1 });
  expect(store.apply(swap)).toEqual({ type: "cas_ok" });
  expect(store.read("x")).toEqual({ type: "read_ok", value: 1 });
});

test("a request older than the client's latest one is neither executed nor answered", () => {
  const store = new KeyValueStore();
  store.apply({ op: "write", ...from(2), key: "x", value: 2 });
  expect(store.apply({ op: "write", ...from(1), key: "x", value: 1 })).toBeNull();
  expect(store.read("x")).toEqual({ type: "read_ok", value: 2 });
});

test("the session table is bounded and evicts the least recently used client", () => {
  const sessions = new Sessions();
  let count = 0;
  const execute = () => ({ type: "ok", count: ++count });
  sessions.once("idle", 1, execute);
  sessions.once("busy", 1, execute);
  for (let i = 0; i < 9_999; i++) {
    sessions.once(`c${i}`, 1, execute);
    sessions.once("busy", 1, execute);
  }
  expect(sessions.once("busy", 1, execute)).toEqual({ type: "ok", count: 2 });
  expect(sessions.once("idle", 1, execute)).toEqual({ type: "ok", count: 10_002 });
});
