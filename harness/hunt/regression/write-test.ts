import { dirname, relative, resolve } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { HarnessError } from "../../core/errors.ts";
import type { ScheduledOperation } from "../../core/faults/schedule.ts";
import { notedLines } from "../../core/history/notes.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { harmlessJson } from "../../core/text/visible.ts";
import type { Given } from "../../options/parse-options.ts";
import { mapTimes } from "../independent-seeds/outages.ts";
import { simulate } from "../simulate.ts";
import type { Subject } from "../subject.ts";
import {
  nearbyPlans,
  rounded,
  type ScheduledPlan,
  withMovedFault,
  withOtherTimes,
} from "./nearby.ts";
import { hasViolation, planOfSaved, type SavedSchedule } from "./saved-schedule.ts";

export interface WrittenTest {
  readonly text: string;
  /** What the user should know about this test. */
  readonly remarks: readonly string[];
}

/** How many runs each search for a failing variant may take. */
const TRIES = 24;
const TEST_TIMEOUT = "30 * 60_000";
const LINE_CHARS = 110;
/** The fields of a plan that the test states elsewhere, or that do not describe a fixed schedule. */
const NOT_STATED = [
  ...["system", "service", "workload", "settings", "bugs", "schedule", "faults", "engines"],
  ...["knownFailures", "startedAt", "reproduce", "versions"],
];

/**
 * Turns a failing plan with a short schedule into the text of a vitest test, and checks that this test fails.
 * @param file where the test will be, which its path to the configuration depends on.
 * @throws HarnessError if the violation does not occur in a run that ends as the test's runs do.
 */
export async function regressionTest(
  shrunk: ScheduledPlan,
  violation: string,
  subject: Subject,
  file: string,
): Promise<WrittenTest> {
  const { bugs, engines, settings, workload } = shrunk;
  const fails = async (plan: Plan): Promise<boolean> =>
    hasViolation((await simulate(plan, { subject })).verdict, violation);
  const { faults, operations } = mapTimes(shrunk.schedule, rounded);
  const named = { workload, settings, bugs };
  const savedAs = (plan: ScheduledPlan): SavedSchedule => {
    const bare = { named, violation, ...plan.schedule, plan: {} };
    const usual = new Map(Object.entries(planOfSaved(bare, subject)));
    const differs = ([name, value]: [string, unknown]): boolean =>
      !NOT_STATED.includes(name) && !isDeepStrictEqual(value, usual.get(name));
    return {
      ...bare,
      plan: {
        ...Object.fromEntries(Object.entries(plan).filter(differs)),
        ...(engines && { engines }),
      },
    };
  };
  const whole = savedAs({ ...shrunk, schedule: { faults, operations } });
  // Only the liveness check needs the faults to outlast the run.
  const { timeLimitMs: _, ...untimed } = whole.plan;
  const start = shrunk.livenessMs > 0 ? whole : { ...whole, plan: untimed };
  const main = await withoutFinalOperations(planOfSaved(start, subject), subject);
  const failingNear = async (saved: SavedSchedule): Promise<ScheduledPlan | null> => {
    for await (const plan of nearbyPlans(planOfSaved(saved, subject), subject, TRIES))
      if (await fails(plan)) return plan;
    return null;
  };
  const ended = await failingNear({ ...start, operations: main });
  const failing = ended ?? (await failingNear(start));
  if (failing === null)
    throw new HarnessError(
      `Cannot write a test: ${violation} does not occur if the run waits for recovery at its end`,
      {
        hint: "The shrunk run may read the final state too early. Try the run from before shrinking, or another seed.",
      },
    );
  let saved = savedAs(await withTiedFaults(failing, subject, fails));
  for (const name of Object.keys(saved.plan).filter((it) => it !== "engines")) {
    const { [name]: _, ...plan } = saved.plan;
    const shorter = planOfSaved({ ...saved, plan }, subject);
    const hasAllFaults = shorter.schedule.faults.length === saved.faults.length;
    // Some fields cannot run without each other, such as the nodes and their roles.
    if (hasAllFaults && (await fails(shorter).catch(() => false))) saved = { ...saved, plan };
  }
  const isEarly = ended === null && violation.startsWith("final-check/");
  const remark =
    "The violation needs a final check at a fixed time. If the test still fails after the fix, the system may only be slow: set finalCheck.within.";
  return { text: textOf(saved, shrunk, violation, file), remarks: isEarly ? [remark] : [] };
}

/** The operations, except for those at the end that the workload's final phase makes anyway. */
export async function withoutFinalOperations(
  plan: ScheduledPlan,
  subject: Subject,
): Promise<readonly ScheduledOperation[]> {
  const { history } = await simulate(plan, { subject, onlyInvariants: true });
  const start = notedLines(history).find(({ note }) => note.note === "final-phase")?.op.index;
  const final = history.operations.filter(
    ({ invoke }) => start !== undefined && invoke.index > start,
  );
  const { operations } = plan.schedule;
  const last = operations.findLastIndex(({ f }) => final.every(({ invoke }) => invoke.f !== f));
  return operations.slice(0, last + 1);
}

/** Ties each timed fault to a nearby I/O event at which it fails too, if possible also with other noise. */
async function withTiedFaults(
  given: ScheduledPlan,
  subject: Subject,
  fails: (plan: Plan) => Promise<boolean>,
): Promise<ScheduledPlan> {
  let plan = given;
  for (const [index, { at }] of given.schedule.faults.entries()) {
    if (at !== undefined) continue;
    for (const moved of (await withMovedFault(plan, index, subject)).slice(0, TRIES)) {
      if (!(await fails(moved))) continue;
      const isSturdy = await fails(withOtherTimes(moved, 1));
      if (isSturdy || plan.schedule.faults[index]?.at === undefined) plan = moved;
      if (isSturdy) break;
    }
  }
  return plan;
}

function textOf(saved: SavedSchedule, plan: Plan, violation: string, file: string): string {
  const { named, operations } = saved;
  const faults = saved.faults.map(({ at, fault, startAtMs, stopAtMs, value }) => ({
    fault,
    at,
    startAtMs,
    stopAtMs,
    value,
  }));
  const comment =
    "Simulates this schedule, and then similar ones, so that the test does not pass because a fault merely misses.";
  return testText(
    plan,
    { ...named, violation, operations, faults, plan: saved.plan },
    comment,
    file,
  );
}

/** A test that calls `replayNearby` with the `given` options. */
export function testText(plan: Plan, given: Given, comment: string, file: string): string {
  const config = plan.service && relative(dirname(resolve(file)), resolve(plan.service.config));
  const options = Object.entries(given)
    .filter(
      ([name, value]) => name === "operations" || !/^(\{\}|\[\])$/.test(JSON.stringify(value)),
    )
    .map(([name, value]) => `    ${name}: ${literal(value, "    ")},`);
  const lines = [
    'import { replayNearby } from "faultline";',
    'import "faultline/vitest";',
    'import { expect, test } from "vitest";',
    "",
    `// ${comment}`,
    `test(${JSON.stringify(`${plan.system} has no ${given.violation}`)}, async () => {`,
    "  const result = replayNearby({",
    `    system: ${JSON.stringify(plan.system)},`,
    ...(config
      ? [`    config: new URL(${JSON.stringify(config.replaceAll("\\", "/"))}, import.meta.url),`]
      : []),
    ...options,
    "  });",
    "  await expect(result).toBeValid();",
    `}, ${TEST_TIMEOUT});`,
    "",
  ];
  // Hidden characters occur only in string literals, where the escapes of JSON are valid too.
  return harmlessJson(lines.join("\n"));
}

/** A JSON value as JavaScript, on one line if that fits. */
function literal(value: unknown, indent: string): string {
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  const isList = Array.isArray(value);
  const items = Object.entries(value).flatMap(([key, item]) => {
    const label = isList ? "" : `${/^[a-z_]\w*$/i.test(key) ? key : JSON.stringify(key)}: `;
    return item === undefined ? [] : `${label}${literal(item, `${indent}  `)}`;
  });
  const line = isList ? `[${items.join(", ")}]` : `{ ${items.join(", ")} }`;
  if (indent.length + line.length <= LINE_CHARS && !line.includes("\n")) return line;
  const lines = items.map((item) => `${indent}  ${item},\n`).join("");
  return isList ? `[\n${lines}${indent}]` : `{\n${lines}${indent}}`;
}
