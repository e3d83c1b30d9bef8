import fc from "fast-check";
import { expect, test } from "vitest";
import { ladder } from "../consistency/ladder/ladder.ts";
import { interleaved, LADDER_CASES } from "../testing/interleaved.ts";
import { checkLinearizable } from "./linearizable.ts";

const BUDGET = { timeoutMs: 60_000, memoryMb: 64 };
const KEYS = ["k/a", "k/b"];
const lag = fc.constantFrom(0, 0, 0, 1, 2);
const turn = fc.record({
  process: fc.nat(2),
  f: fc.constantFrom("read", "scan", "scan", "write", "write", "create", "delete", "delete"),
  key: fc.constantFrom(...KEYS),
  type: fc.constantFrom("ok", "ok", "ok", "ok", "ok", "info", "fail"),
  isApplied: fc.boolean(),
  lags: fc.tuple(lag, lag),
});

/** A store whose results can be stale, or come from the next state, for each key by itself. */
function historyOf([turns, moments]) {
  const states = [{}];
  const busy = new Set();
  const planned = turns.map(({ f, isApplied, key, lags, process, type }, value) => {
    if (busy.delete(process)) return () => ({ process });
    busy.add(process);
    const isRead = f === "read" || f === "scan";
    const now = states.length - (f === "scan" && isApplied ? -1 : 1);
    const seen = (it) =>
      (states[Math.max(0, now - lags[KEYS.indexOf(it)])] ?? states.at(-1))[it] ?? null;
    const existed = seen(key) !== null;
    const written = isRead || f === "delete" ? null : value + 2;
    if (
      !isRead &&
      !(f === "create" && existed) &&
      (type === "ok" || (type === "info" && isApplied))
    )
      states.push({ ...states.at(-1), [key]: written });
    return () => {
      const scan = Object.fromEntries(KEYS.filter(seen).map((it) => [it, seen(it)]));
      const result = { read: seen(key), scan, create: !existed }[f];
      const observed = f === "delete" && type === "ok" && isApplied ? existed : undefined;
      return {
        process,
        action: { f, key: f === "scan" ? "k/" : key, value: written, type, result, observed },
      };
    };
  });
  // This scan is concurrent with everything, and reads each key at another moment.
  const result = KEYS.map((it, at) => [it, states[moments[at] % states.length][it] ?? null]);
  const action = {
    f: "scan",
    key: "k/",
    value: null,
    type: "ok",
    result: Object.fromEntries(result),
  };
  const slow = moments[0] % 3 === 0 ? [] : [{ process: 3, action }];
  return interleaved([...slow, ...planned.map((make) => make()), ...slow]);
}

/** The atomic steps of a history. Each needs a state, and may change it. */
function stepsOf(history, { isAtomic = false, usesResults = true, seesFuture = true }) {
  return history.operations.flatMap(
    ({ completion: end, invoke: { f, index, key, process, value } }) => {
      const isOk = end?.type === "ok";
      const step = (needs, change) => ({
        needs,
        change,
        process,
        from: index,
        to: isOk ? end.index : Infinity,
      });
      const has = (name, expected) => (state) => (state[name] ?? null) === (expected ?? null);
      const isKnown = (state) => seesFuture || !isCreatedAfter(history, state[key], end);
      if (end?.type === "fail") return [];
      if (f === "write") return step(() => true, { [key]: value });
      if (f === "delete" && usesResults && end?.observed)
        return step((state) => state[key] && isKnown(state), { [key]: null });
      if (f === "delete")
        return step((state) => !usesResults || end?.observed !== !state[key], { [key]: null });
      if (f === "create" && end?.value === false)
        return step((state) => !usesResults || (state[key] && isKnown(state)));
      if (f === "create") return step(has(key, null), { [key]: value });
      if (!isOk) return [];
      if (f === "read") return step(has(key, end.value));
      const reads = KEYS.map((it) => has(it, end.value[it]));
      return isAtomic
        ? step((state) => reads.every((it) => it(state)))
        : reads.map((it) => step(it));
    },
  );
}

/** Sequential consistency lets a result show such a value, but no store can know it yet, so the checker need not allow it. */
function isCreatedAfter({ operations }, value, end) {
  return operations.some(
    ({ completion, invoke }) =>
      invoke.f === "create" &&
      invoke.value === value &&
      invoke.index > end.index &&
      completion?.type !== "ok",
  );
}

function hasOrder(steps, precedes, state = {}) {
  if (steps.every(({ to }) => to === Infinity)) return true;
  return steps.some(
    (next) =>
      !steps.some((it) => precedes(it, next)) &&
      next.needs(state) &&
      hasOrder(
        steps.filter((it) => it !== next),
        precedes,
        { ...state, ...next.change },
      ),
  );
}

const drawn = fc.tuple(
  fc.array(turn, { minLength: 10, maxLength: 18 }),
  fc.tuple(fc.nat(), fc.nat()),
);
const samples = fc.sample(fc.noBias(drawn), 2 * LADDER_CASES).map(historyOf);

test("linearizability agrees with a search of all orders, for plain and atomic scans", () => {
  const seen = new Set();
  for (const history of samples) {
    const verdicts = ["cas-register", "atomic-scans"].map((model) => {
      const { reason, valid } = checkLinearizable(history, { model, initial: null }, BUDGET);
      const steps = stepsOf(history, { isAtomic: model === "atomic-scans" });
      expect(valid !== false, JSON.stringify(history.ops)).toBe(
        hasOrder(steps, (a, b) => a.to < b.from),
      );
      if (valid === "unknown") expect(reason).toContain("succeeded");
      return valid;
    });
    seen.add(String(verdicts));
  }
  expect([...seen]).toEqual(expect.arrayContaining(["true,true", "true,false", "false,false"]));
});

test("sequential consistency agrees with a search of all orders, or is undecided", async () => {
  const counts = { true: 0, false: 0, unknown: 0 };
  for (const history of samples) {
    const { reason, setAside, valid } = await ladder({ claimed: ["sequential"] }).check(
      history,
      BUDGET,
    );
    // Results may be reported as not checked, and a create with an unknown outcome excuses all later ones.
    const isLenient =
      setAside !== undefined ||
      history.operations.some(
        (it) => it.invoke.f === "create" && (it.completion?.type ?? "info") === "info",
      );
    const steps = stepsOf(history, {
      usesResults: valid !== true || !isLenient,
      seesFuture: valid !== false,
    });
    const holds = hasOrder(steps, (a, b) => a.process === b.process && a.to < b.from);
    expect(valid, `${reason} ${JSON.stringify(history.ops)}`).not.toBe(!holds);
    expect(reason).not.toContain("contradict each other");
    if (!reason.includes("succeeded")) counts[valid]++;
  }
  expect(Math.min(counts.true, counts.false)).toBeGreaterThan(3 * counts.unknown);
});
