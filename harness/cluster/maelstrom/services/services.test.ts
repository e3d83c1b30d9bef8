import { expect, test } from "vitest";
import { sequential } from "../../../checkers/consistency/sequential/sequential.ts";
import { interleaved } from "../../../checkers/testing/interleaved.ts";
import { registersOf } from "../../../checkers/testing/random-registers.ts";
import { random } from "../../../core/random.ts";
import { createServices } from "./services.ts";

/** `npm run test:nightly` tries 10,000. */
const SEEDS = 100 * Number(process.env.SYSTEM_SEEDS ?? 3);

const read = (key) => ({ type: "read", key });
const write = (key, value) => ({ type: "write", key, value });
const cas = (key, from, to, more = {}) => ({ type: "cas", key, from, to, ...more });

test("tutorial: a key-value store that is always up to date", () => {
  const { "lin-kv": service } = createServices(1);
  const responses = [
    read("x"),
    cas("x", 0, 1),
    cas("x", 0, { a: [1] }, { create_if_not_exists: true }),
    cas("x", { a: [1] }, 2),
    cas("x", 1, 3),
    read("x"),
    { type: "delete", key: "x" },
  ].map((request) => service.answer("n1", request));
  expect(responses).toEqual([
    { type: "error", code: 20, text: "key does not exist" },
    { type: "error", code: 20, text: "key does not exist" },
    { type: "cas_ok" },
    { type: "cas_ok" },
    { type: "error", code: 22, text: "current value 2 is not 1" },
    { type: "read_ok", value: 2 },
    { type: "error", code: 10, text: "this service does not support 'delete'" },
  ]);
});

test("timestamps count from 0 across all clients", () => {
  const { "lin-tso": service } = createServices(1);
  const stamps = ["n1", "n2", "n1"].map((node) => service.answer(node, { type: "ts" }).ts);
  expect(stamps).toEqual([0, 1, 2]);
});

/** Three clients take turns writing and reading two keys. Returns the history, and whether all reads were fresh. */
function exercise(name, seed) {
  const service = createServices(seed)[name];
  const rng = random(seed, "clients");
  const last = new Map();
  let isRecent = true;
  const steps = Array.from({ length: 16 }, (_, value) => {
    const process = rng.below(3);
    const key = rng.pick(["x", "y"]);
    if (rng.chance(1, 2)) {
      service.answer(`n${process}`, write(key, value));
      last.set(key, value);
      return { process, action: { f: "write", key, value, type: "ok" } };
    }
    const { value: result = null } = service.answer(`n${process}`, read(key));
    isRecent &&= result === (last.get(key) ?? null);
    return { process, action: { f: "read", key, value: null, type: "ok", result } };
  });
  const history = interleaved(steps.flatMap((turn) => [turn, turn]));
  return { history, isRecent, isSequential: sequential(registersOf(history)).holds };
}

const seeds = Array.from({ length: SEEDS }, (_, seed) => seed);

test.each([
  ["lin-kv", { isRecent: "always", isSequential: "always" }],
  ["seq-kv", { isRecent: "sometimes", isSequential: "always" }],
  ["lww-kv", { isRecent: "sometimes", isSequential: "sometimes" }],
])("%s provides its guarantee and nothing stronger", (name, guarantee) => {
  const results = seeds.map((seed) => exercise(name, seed));
  const howOften = (what) => {
    const count = results.filter((one) => one[what]).length;
    return count === SEEDS ? "always" : count > 0 ? "sometimes" : "never";
  };
  expect({ isRecent: howOften("isRecent"), isSequential: howOften("isSequential") }).toEqual(
    guarantee,
  );
});

test("lww-kv converges eventually, although some writes are lost", () => {
  for (const seed of seeds) {
    const { "lww-kv": service } = createServices(seed);
    for (let value = 0; value < 5; value++) service.answer("n1", write("x", value));
    const reads = Array.from({ length: 100 }, () => service.answer("n1", read("x")).value);
    expect(new Set(reads.slice(80)).size, `seed ${seed}`).toBe(1);
  }
});

test("the same seed reproduces a stale read", () => {
  const stale = seeds.find((seed) => !exercise("seq-kv", seed).isRecent);
  expect(exercise("seq-kv", stale).history.ops).toEqual(exercise("seq-kv", stale).history.ops);
  const others = seeds.map((seed) => JSON.stringify(exercise("seq-kv", seed).history.ops));
  expect(new Set(others).size).toBe(SEEDS);
});

test("seq-kv shows clients their own writes, and never a state older than 32 changes", () => {
  const { "seq-kv": service } = createServices(7);
  for (let value = 0; value < 200; value++) {
    service.answer("n1", write("x", value));
    expect(service.answer("n1", read("x")).value).toBe(value);
    const late = service.answer(`late ${value}`, read("x")).value ?? 0;
    expect(value - late).toBeLessThan(32);
  }
});
