import { HarnessError, UsageError } from "../../core/errors.ts";
import type { History } from "../../core/history/history.ts";
import type { Op } from "../../core/history/op.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { countOf, countText, momentText } from "../../core/text/numbers.ts";
import type { SimSetupOptions } from "../../simulator/simulator.ts";
import {
  type EventLabel,
  eventLabel,
  type SimObserver,
  type World,
} from "../../simulator/tracing.ts";
import { traitsOf } from "../../system/node-traits.ts";
import type { Subject } from "../subject.ts";

/** Simulates a plan with an observer attached. */
export type Simulate = (
  plan: Plan,
  options: Observers & { readonly subject: Subject },
) => Promise<{ readonly history: History; readonly eventCount: number; readonly hash: string }>;

type Observers = Required<SimSetupOptions>;

/** A simulator event, or a sent message with its content. */
interface Observation {
  readonly atUs: number;
  readonly label: EventLabel;
  /** Null if this is not a message. */
  readonly content: string | null;
  /** Set if the content is a system call of a stepped program. */
  readonly node?: string;
}

const NS_PER_US = 1_000;

const USUAL_CAUSES =
  "Common causes: module-level state that outlives a node; an object shared between nodes; Date, Math.random or " +
  "another source outside Env; the order of integer-like keys in a plain object; Math.log, exp, pow or sin; " +
  "locale-dependent string comparison; a promise inside a node.";

const STEPPED_CAUSES =
  "A call's hash covers its time, its result and the bytes that it sends. Common causes: an instruction that the simulator " +
  "cannot trap, such as rdrand or rdpid; a file of the host that changes; a variable in the definition that keeps its value between runs.";

const SERVICE_CAUSES =
  "Common causes: a variable outside the client or the workload that keeps its value between runs, such as a counter; " +
  "a clock or random function that the definition saved in a variable before the run; a changed built-in prototype.";

/**
 * Runs a plan twice and compares every event and the content of every message.
 * @returns the event count and hash that both runs share.
 * @throws HarnessError naming the first event that differs, or the first history line if all events are equal.
 */
export async function checkDeterminism(
  plan: Plan,
  simulate: Simulate,
  subject: Subject,
): Promise<{ readonly eventCount: number; readonly hash: string }> {
  const observations: Observation[] = [];
  const first = await simulate(plan, {
    subject,
    ...listening((observation) => observations.push(observation)),
  });
  let next = 0;
  let difference: string | null = null;
  const second = await simulate(plan, {
    subject,
    ...listening((observation) => {
      const expected = observations[next];
      next++;
      if (difference === null && !areEqual(expected, observation))
        difference = describe(next, expected, observation);
    }),
  });
  if (difference === null && next < observations.length)
    difference = describe(next + 1, observations[next], undefined);
  difference ??= lineThatDiffers(first.history, second.history);
  if (difference !== null) {
    const isService = traitsOf(subject.system).isOpaque;
    throw new HarnessError(difference, {
      hint: nondeterminismHint(
        plan,
        plan.stepper ? STEPPED_CAUSES : isService ? SERVICE_CAUSES : USUAL_CAUSES,
      ),
    });
  }
  return { eventCount: second.eventCount, hash: second.hash };
}

/**
 * The check of `--check-determinism`.
 * @returns the message that tells the user that it passed.
 */
export async function assertDeterministic(
  plan: Plan,
  simulate: Simulate,
  subject: Subject,
): Promise<string> {
  if (plan.driver !== "sim") {
    throw new UsageError(`--check-determinism does not work with --on ${plan.driver}`, {
      hint: "Only simulated runs are deterministic. Pass --on sim.",
    });
  }
  const { eventCount, hash } = await checkDeterminism(plan, simulate, subject);
  return `Deterministic: both runs had the same ${countOf(eventCount, "event")}, hash ${hash}.`;
}

/** The hint for two runs of a plan that differ. It names the plan's mocks, because they run outside the simulated programs. */
export function nondeterminismHint(
  { mockFaults }: Plan,
  advice = "Use faultline run --on sim --check-determinism to find the first event that differs.",
): string {
  if (mockFaults === undefined) return advice;
  const mocks = Object.keys(mockFaults).join(" or ");
  return `The likely cause is state of the mock ${mocks} that survives from one run to the next. If respond changes a variable, create that variable in the option state: mockService({ state: () => new Set(), respond: (request, state) => ... }). ${advice}`;
}

function listening(onObservation: (observation: Observation) => void): Observers {
  return {
    look: (world) => listen(world, onObservation),
    lookAtServices(world) {
      listen(world, onObservation);
      const observe = (content: string) =>
        onObservation({ atUs: world.nowUs, label: SENT, content });
      return {
        onCalls(node, calls) {
          for (const content of calls)
            onObservation({ atUs: world.nowUs, label: CALL, content, node });
        },
        onSent: ({ data, from, to }) =>
          observe(`${from} -> ${to} ${JSON.stringify(data.toString("latin1"))}`),
      };
    },
  };
}

function listen(world: World, onObservation: (observation: Observation) => void): SimObserver {
  world.listen((atUs, label) => onObservation({ atUs, label, content: null }));
  return {
    onSent: ({ from, message, to }) =>
      onObservation({
        atUs: world.nowUs,
        label: SENT,
        content: `${from} -> ${to} ${JSON.stringify(message.body)}`,
      }),
  };
}

const CALL = eventLabel("deliver", "stepper", "call");
const SENT = eventLabel("deliver", "network", "sent");

function areEqual(left: Observation | undefined, right: Observation): boolean {
  return (
    left?.atUs === right.atUs &&
    left.label.word === right.label.word &&
    left.content === right.content
  );
}

function describe(
  number: number,
  left: Observation | undefined,
  right: Observation | undefined,
): string {
  return `Two runs of the same plan differ at event ${countText(number)}: the first had ${textOf(left)}, and the second had ${textOf(right)}`;
}

function textOf(observation: Observation | undefined): string {
  if (!observation) return "no more events";
  const { atUs, content, label, node } = observation;
  if (node !== undefined)
    return `the call ${content} of ${node} after ${momentText(atUs * NS_PER_US)}`;
  if (content !== null) return `the message ${content} after ${momentText(atUs * NS_PER_US)}`;
  const detail = label.detail === "" ? "" : ` (${label.detail})`;
  return `'${label.kind}' at ${label.where}${detail} after ${momentText(atUs * NS_PER_US)}`;
}

/** Finds differences that events and messages do not show, such as a client that decoded a response differently. */
function lineThatDiffers(first: History, second: History): string | null {
  for (let index = 0; index < Math.max(first.ops.length, second.ops.length); index++) {
    const [left, right] = [lineOf(first.ops[index]), lineOf(second.ops[index])];
    if (left !== right)
      return `Two runs of the same plan had the same events but differ at history line ${index}: the first had ${left}, and the second had ${right}`;
  }
  return null;
}

function lineOf(op: Op | undefined): string {
  return op === undefined ? "none" : JSON.stringify(op);
}
