import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { clockSpreadMs } from "../core/faults/fault-bands.ts";
import { mockCalls } from "../core/history/mock-calls.ts";
import { isIdle } from "../hunt/run-summary.ts";
import { simulate as simulatePlan } from "../hunt/simulate.ts";
import { defineWorkload, hunt, reservations, run, tasks } from "./index.ts";
import { shop } from "./testing/shop.ts";

const out = mkdtempSync(join(tmpdir(), "faultline-applications-"));
afterAll(() => rmSync(out, { recursive: true }));

const charges = (options = {}) =>
  tasks({
    effects: "payments",
    idOf: ({ form }) => form["metadata[order]"],
    delivery: "exactly-once",
    ...options,
  });
const simulate = (system, nemesis = "none") =>
  run({ system, on: "sim", seed: 1, timeLimit: 5, nemesis, nemesisInterval: 1, out });
const anomaliesOf = ({ checkers }, name) => [
  ...new Set(checkers[name].findings?.map((it) => it.anomaly)),
];
const verdictOf = async (...args) => (await simulate(...args)).verdict;

describe("tasks", () => {
  test("a correct application is valid under kills, and reaches the mock by its real name", async () => {
    const verdict = await verdictOf(shop(charges(), { payments: "https://pay.example" }), "kill");
    expect(verdict.valid).toBe(true);
    expect(verdict.checkers.tasks.details.accepted).toBeGreaterThan(10);
  });

  test("a retry under a new key is a duplicate, and the finding names the lost response", async () => {
    const verdict = await verdictOf(
      shop(charges(), { bug: "new-key", mock: { faults: ["lose-response"] } }),
    );
    expect(anomaliesOf(verdict, "tasks")).toEqual(["duplicate-effect"]);
    expect(verdict.checkers.tasks.findings[0].message).toMatch(
      /submitted at line \d+.*lose-response by payments/,
    );
    expect(
      (await verdictOf(shop(charges({ delivery: "at-least-once" }), { bug: "new-key" }))).valid,
    ).toBe(true);
  });

  test.each(["payments", "done"])("a task that a kill loses is missed at %s", async (effects) => {
    const verdict = await verdictOf(
      shop(charges({ effects }), { bug: "forgets", jobMs: 300 }),
      "kill",
    );
    expect(anomaliesOf(verdict, "tasks")).toEqual(["lost-task"]);
    expect(verdict.checkers.tasks.findings[0].message).toMatch(/kill .* at line \d+/);
  });

  test("a task that the application gives up on is lost, unless it is a dead letter", async () => {
    const options = { bug: "gives-up" };
    expect(anomaliesOf(await verdictOf(shop(charges(), options)), "tasks")).toEqual(["lost-task"]);
    expect((await verdictOf(shop(charges({ deadLetters: "abandoned" }), options))).valid).toBe(
      true,
    );
  });

  test.each([
    ["an id that was never submitted", "other", ["lost-task"]],
    ["a task", "1", ["duplicate-effect", "lost-task"]],
  ])("a repetition of %s does not hide lost tasks", async (_, repeatedId, anomalies) => {
    const idOf = ({ form: { "metadata[order]": id } }) => (id % 3 === 0 ? repeatedId : id);
    const verdict = await verdictOf(shop(charges({ idOf, within: 10 })));
    expect(anomaliesOf(verdict, "tasks")).toEqual(anomalies);
  });

  test("a run in which every task is a dead letter is inconclusive", async () => {
    const system = shop(charges({ deadLetters: "abandoned" }), { bug: "never-charges" });
    expect((await verdictOf(system)).checkers.tasks.valid).toBe("unknown");
  });

  test("a refused task must have no effect", async () => {
    const verdict = await verdictOf(shop(charges(), { bug: "refuses-late" }));
    expect(anomaliesOf(verdict, "tasks")).toEqual(["refused-task-effect"]);
  });

  test("a backlog that takes longer than the deadline is no loss", async () => {
    const verdict = await verdictOf(
      shop(charges({ effects: "done", within: "30s" }), { jobMs: 5_000 }),
    );
    expect(verdict.valid).toBe(true);
    expect(verdict.ops.total.fail).toBe(0);
  });

  test("clock faults extend the deadline by their offsets", async () => {
    const system = shop(charges({ within: 5 }), { bug: "gives-up" });
    const { history } = await simulate(system, "clock");
    expect(history.operations.at(-1).completion.value.gaveUpAfterMs).toBeGreaterThan(5_000);
  });

  test("an idOf that matches no task is inconclusive", async () => {
    const { checkers } = await verdictOf(
      shop(charges({ idOf: ({ form }) => form.order, within: 5 })),
    );
    expect(checkers.tasks).toMatchObject({
      valid: "unknown",
      reason: expect.stringContaining("idOf"),
    });
  });

  test("a call to another outside host names the host and suggests a mock", async () => {
    const error = await simulate(shop(charges(), { payments: "https://mail.example" })).catch(
      (it) => it,
    );
    expect(`${error.message} ${error.hint}`).toContain('mockService({ host: "mail.example" })');
  });

  test("a shrunk duplicate keeps waiting for effects, so its plan is valid after the fix", async () => {
    const system = shop(charges(), { bug: "new-key" });
    const { finds } = await hunt({ system, nemesis: "none", rate: 5, seed: 1, seeds: 5, out });
    const plan = JSON.parse(readFileSync(join(finds[0].folder, "plan.json"), "utf8"));
    expect(plan.schedule.operations.length).toBeLessThanOrEqual(2);
    const { verdict } = await simulatePlan(plan, { subject: { system: shop(charges()) } });
    expect(verdict.valid, verdict.reason).toBe(true);
  });

  test("wrong options are named before the run", async () => {
    await expect(simulate(shop(tasks({ effects: "payments" })))).rejects.toThrow("needs idOf");
    await expect(simulate(shop(tasks({ effects: "dnoe" })))).rejects.toThrow("dnoe");
    expect(() => tasks({ effects: "done", within: "soon" })).toThrow("not a duration");
  });
});

describe("mocks", () => {
  const stripe = { host: "api.stripe.com" };
  const statusesOf = ({ history }) =>
    [...new Set(mockCalls(history).map(({ call }) => call.status))].sort();

  test("a new key after a 5xx status is a duplicate", async () => {
    const verdict = await verdictOf(shop(charges(), { bug: "new-key-after-5xx" }));
    expect(anomaliesOf(verdict, "tasks")).toEqual(["duplicate-effect"]);
  });

  test("only Stripe's host has Stripe's rules, and only in a plan that records the mock's faults", async () => {
    const bug = "changes-parameters";
    expect(statusesOf(await simulate(shop(charges(), { bug })))).toEqual([200, 500, 503]);
    const system = shop(charges(), { bug, mock: stripe });
    const result = await simulate(system);
    expect(statusesOf(result)).toEqual(expect.arrayContaining([400, 429]));
    const { mockFaults, ...oldPlan } = JSON.parse(
      readFileSync(join(result.folder, "plan.json"), "utf8"),
    );
    expect(mockFaults.payments).toContain("error-after-effect");
    expect(statusesOf(await simulatePlan(oldPlan, { subject: { system } }))).toEqual([200, 503]);
  });

  test("state that survives a run is named as the cause, instead of a lost task", async () => {
    const charged = new Set();
    function respond({ text }) {
      const status = charged.has(text) ? 409 : 200;
      charged.add(text);
      return { status };
    }
    const system = shop(charges({ within: 10 }), { mock: { respond } });
    await expect(hunt({ system, nemesis: "none", seed: 1, seeds: 4, out })).rejects.toMatchObject({
      hint: expect.stringContaining("state of the mock payments"),
    });
  });
});

describe("reservations", () => {
  test("a hunt shrinks a race to the requests that oversell one item", async () => {
    const system = shop(reservations({ capacity: 1 }), { bug: "races" });
    const { finds } = await hunt({ system, nemesis: "none", seed: 1, seeds: 3, out });
    expect(finds).toMatchObject([{ fingerprint: "reservations/oversold" }]);
    const plan = JSON.parse(readFileSync(join(finds[0].folder, "plan.json"), "utf8"));
    expect(plan.schedule.operations).toHaveLength(2);
  });

  test("a run in which no item could be oversold is inconclusive, and idle in a hunt", async () => {
    expect(isIdle(await verdictOf(shop(reservations({ capacity: 1_000_000 }))))).toBe(true);
  });

  test("an atomic reservation is valid", async () => {
    expect((await verdictOf(shop(reservations({ capacity: 2 })))).valid).toBe(true);
  });
});

describe("a final check with within", () => {
  const allDone = (within) =>
    defineWorkload({
      name: "all-done",
      requests: { submit: (_, count) => count },
      finalCheck: {
        request: "done",
        within,
        check: (done, { operations }) =>
          done.length === operations.filter((it) => it.invoke.f === "submit").length,
      },
    });
  const slow = (within, nemesis = "none") =>
    run({
      system: shop(allDone(within), { jobMs: 2_000 }),
      on: "sim",
      seed: 1,
      timeLimit: 2,
      rate: 10,
      nemesis,
      nemesisInterval: 0.2,
      out,
    });

  test("waits for slow jobs, and its polling is not counted", async () => {
    const { verdict } = await slow("5m");
    expect(verdict.valid).toBe(true);
    expect(verdict.ops.total.fail).toBe(0);
  });

  test("clock faults extend the wait", async () => {
    const { history } = await slow("3s", "clock");
    const { completion, invoke } = history.operations.at(-1);
    expect(clockSpreadMs(history)).toBeGreaterThan(2_000);
    expect((completion.time - invoke.time) / 1e6).toBeGreaterThan(3_000 + clockSpreadMs(history));
  });

  test("names the option when the time has passed", async () => {
    const { checkers } = (await slow("3s")).verdict;
    expect(checkers["final-check"]).toMatchObject({
      valid: false,
      reason: expect.stringContaining("finalCheck.within"),
    });
  });
});
