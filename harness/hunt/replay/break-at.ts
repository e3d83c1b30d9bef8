import { rmSync } from "node:fs";
import { HarnessError } from "../../core/errors.ts";
import type { Inspection, TraceEvent } from "../../core/history/trace.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { type BreakPoint, Inspector, type SavedCluster } from "../../simulator/tracing.ts";
import { simulate } from "../simulate.ts";
import type { Subject } from "../subject.ts";

export type Break =
  | ({ readonly kind: "saved"; readonly event: TraceEvent } & SavedCluster)
  /** The event is one of a Node.js program, which has its own debugger. */
  | { readonly kind: "not-stepped" }
  | { readonly kind: "not-reached"; readonly eventCount: number };

/**
 * Simulates a plan with stepped programs up to an event, and saves the data folders and core files in `folder`, which
 * it replaces. The trace learns of a system call only after the node's turn, so a second run stops inside that call.
 * @throws HarnessError if the second run differs from the first.
 */
export async function breakAtEvent(
  plan: Plan,
  subject: Subject,
  id: number,
  folder: string,
): Promise<Break> {
  let result: Break = { kind: "not-reached", eventCount: 0 };
  const save = (inspector: Inspector, event: TraceEvent): void => {
    const has = (name: string) => inspector.machines.some((it) => it.name === name);
    const named = (event.kind === "fault" ? event.nodes : [event.lane]).filter(has);
    rmSync(folder, { recursive: true, force: true });
    const saved = inspector.save(folder, plan.nodes, named.length > 0 ? named : plan.nodes);
    result = { kind: "saved", event, ...saved };
  };
  const run = (inspector: Inspector, inspection: Inspection) =>
    simulate(plan, {
      subject,
      trace: true,
      inspection,
      lookAtServices: inspector.observe,
      onlyInvariants: true,
    }).catch((thrown) => {
      if (thrown !== inspector.stopped) throw thrown;
    });

  const first = new Inspector();
  const found: { readonly at: BreakPoint; readonly event: TraceEvent }[] = [];
  await run(first, {
    onEvent(event) {
      if (event.id < id) result = { kind: "not-reached", eventCount: event.id + 1 };
      if (event.id !== id) return;
      const { lane } = event;
      // What client programs do is no event of the nodes.
      const at = plan.nodes.includes(lane) ? first.callOf(event) : null;
      first.stop(() => {
        if (at) found.push({ at, event });
        else if (plan.nodes.includes(lane) && !first.machines.some(({ name }) => name === lane))
          result = { kind: "not-stepped" };
        else save(first, event);
      });
    },
  });
  for (const { at, event } of found) {
    let hasStopped = false;
    const second: Inspector = new Inspector({
      at,
      run(isSameRun) {
        hasStopped = isSameRun;
        if (isSameRun) save(second, event);
      },
    });
    await run(second, {});
    if (!hasStopped) throw notReached(id);
  }
  return result;
}

export function notReached(id: number): HarnessError {
  return new HarnessError(
    `The second run did not reach event ${id}, so the run is not deterministic`,
    {
      hint: "Use faultline run --on sim --check-determinism to find the first event that differs.",
    },
  );
}
