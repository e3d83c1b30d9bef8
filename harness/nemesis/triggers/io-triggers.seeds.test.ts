import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { faultRecords } from "../../core/faults/faults.ts";
import { huntFlagsOf } from "../../hunt/hunt-request.ts";
import { huntPlans } from "../../hunt/independent-seeds/hunt-plan.ts";
import { scheduleOf } from "../../hunt/replay/schedule-of.ts";
import { simulate } from "../../hunt/simulate.ts";
import { HUNT_OPTIONS } from "../../options/hunt-options.ts";
import { parseOptions } from "../../options/parse-options.ts";
import { findSystem } from "../../system/find-system.ts";

const config = fileURLToPath(
  new URL("../../hunt/regression/fixtures/faultline.config.ts", import.meta.url),
);
const subject = { system: await findSystem({ config, system: "ledger" }, []) };
const plansOf = (options) =>
  huntPlans(huntFlagsOf(parseOptions(HUNT_OPTIONS, options), subject), new Date());
const startsIn = ({ history }) =>
  faultRecords(history).filter(({ record }) => record.phase === "start");

/** Two adds, a kill that is tied to an event of the second, and a read. */
async function killed(when, event, settings = {}) {
  const schedule = {
    operations: [
      { atMs: 0, thread: 0, f: "add", key: 0, value: 1 },
      { atMs: 200, thread: 0, f: "add", key: 0, value: 2 },
      { atMs: 900, thread: 0, f: "read", key: 0, value: null },
    ],
    faults: [
      {
        fault: "kill",
        startAtMs: 100,
        stopAtMs: 110,
        value: { nodes: ["n1"] },
        at: { node: "n1", when, event },
      },
    ],
  };
  const plan = { ...plansOf({ settings })(1), latency: { kind: "none", meanMs: 0 }, schedule };
  const run = await simulate({ ...plan, lossPpm: 0 }, { subject });
  const [, second, read] = run.history.operations.map(({ completion }) => completion);
  return { fault: startsIn(run)[0].record.outcome, second: second.type, read: read.value };
}

test.each([
  ["before", "disk: unlink items.json", "info", [1]],
  ["after", "disk: unlink items.json", "info", []],
  ["before", "disk: rename items.json", "info", []],
  ["after", "disk: rename items.json", "info", [1, 2]],
  ["before", "client: 200", "info", [1, 2]],
  ["after", "client: 200", "ok", [1, 2]],
])("a kill just %s '%s' stops the program there", async (when, event, second, read) => {
  expect(await killed(when, event)).toEqual({ fault: "installed", second, read });
});

test("a fault whose event never happens is skipped", async () => {
  expect(await killed("after", "disk: unlink items.json", { fix: "yes" })).toEqual({
    fault: "skipped",
    second: "ok",
    read: [1, 2],
  });
});

test("a hunt kills between synchronous calls, and its schedule repeats each kill", async () => {
  const plans = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10].map(plansOf({ faults: "kill", rate: 20 }));
  const fingerprints = [];
  for (const plan of plans.filter(({ ioFaults }) => ioFaults).slice(0, 4)) {
    const run = await simulate(plan, { subject });
    const schedule = scheduleOf(run.history, plan);
    const hitsIn = (each) =>
      startsIn(each).flatMap(({ op, record }) => (record.at ? [[op.time, record.at]] : []));
    expect(hitsIn(await simulate({ ...plan, schedule }, { subject }))).toEqual(hitsIn(run));
    fingerprints.push(run.fingerprint);
  }
  expect(fingerprints.join()).toContain("set-full/lost");
});

test("the search can be switched off, and the command to reproduce a seed says so", () => {
  const plans = [1, 2, 3, 4, 5, 6].map(plansOf({ ioFaults: false }));
  expect(plans.filter(({ ioFaults }) => ioFaults)).toEqual([]);
  expect(plans[0].reproduce).toContain("--no-io-faults");
});
