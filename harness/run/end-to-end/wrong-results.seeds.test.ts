// A correct store gives one kind of wrong result at a time. The run must not be valid, or the table must say why it is.

import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { WORKLOADS } from "../../../workloads/registry.ts";
import { reservations } from "../../../workloads/reservations/reservations.ts";
import { tasks } from "../../../workloads/tasks/tasks.ts";
import { runOnStore } from "../testing/wrong-results/run-on-store.ts";
import { POLLED, SUBJECTS, WITHOUT_RESULT } from "../testing/wrong-results/table.ts";
import { applicable, observe, plant } from "../testing/wrong-results/wrong-results.ts";

const ALL = [
  ...WORKLOADS,
  tasks({ effects: "finished", delivery: "exactly-once", within: 5 }),
  reservations({ capacity: 2 }),
];
/** In a short run, a wrong result may happen to be possible each time. */
const SEEDS = [1, 2, 3];
/** The driver sends this when a node starts, and its reply has no fields. */
const INTRODUCTION = "topology";

const methodsIn = (subjects) => subjects.flatMap(({ methods }) => Object.keys(methods));

test.each(ALL)("every request of $name has a row", ({ name, requests }) => {
  const types = requests.map((it) => it.split(" ")[0]).filter((it) => it !== INTRODUCTION);
  const rows = methodsIn(SUBJECTS.filter(({ workload }) => workload === name));
  expect(rows).toEqual(expect.arrayContaining(types));
});

test("every method of ServerClient has a row", () => {
  const file = new URL("../../cluster/server/server-client.ts", import.meta.url);
  const methods = readFileSync(file, "utf8").match(/(?<=^ {2})\w+(?=\?\()/gm);
  expect(methods).toContain("cas");
  const rows = [...methodsIn(SUBJECTS), ...Object.keys(WITHOUT_RESULT)];
  expect(rows).toEqual(expect.arrayContaining(methods));
});

describe.each(SUBJECTS.map((it) => [it.workload, it.store.name, it]))(
  "%s on %s",
  (name, _, subject) => {
    const { methods, options = {}, store: Store } = subject;
    const workload = ALL.find((it) => it.name === name);
    let correct: Promise<object> | undefined;

    function correctCalls() {
      const store = new Store();
      const calls = observe(store);
      correct ??= runOnStore(workload, store, options).then(() => calls);
      return correct;
    }

    async function isDetected(method, wrong) {
      for (const seed of SEEDS) {
        const store = new Store();
        const beforeRequest = plant(store, method, wrong, POLLED.includes(method));
        const { reason, valid } = await runOnStore(
          workload,
          store,
          { ...options, seed },
          beforeRequest,
        );
        if (valid === "unknown") expect(reason, wrong).not.toMatch(/crashed/);
        if (valid !== true) return true;
      }
      return false;
    }

    test("the correct store is valid, and each method that is called has a row", async () => {
      for (const seed of SEEDS) {
        const { reason, valid } = await runOnStore(workload, new Store(), { ...options, seed });
        expect(valid, reason).toBe(true);
      }
      const calls = await correctCalls();
      expect([...calls.keys()].sort()).toEqual(Object.keys(methods).sort());
    });

    test.each(Object.entries(methods))("wrong results of %s", async (method, row) => {
      const calls = await correctCalls();
      const undetected = [];
      for (const wrong of applicable(calls.get(method)))
        if (!(await isDetected(method, wrong))) undetected.push(wrong);
      expect(undetected.sort()).toEqual(Object.values(row).flat().sort());
    });
  },
);
