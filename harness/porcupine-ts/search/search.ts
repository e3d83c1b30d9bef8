import type { Shortage } from "../budget.ts";
import type { Model } from "../model.ts";
import type { Operation } from "../operation.ts";
import { RegisterSteps } from "../register/steps.ts";
import type { Timeline } from "../timeline.ts";
import { DepthFirst } from "./depth-first.ts";
import { ReadLookahead } from "./lookahead.ts";
import { Race, type SearchLimits } from "./race.ts";
import { ModelSteps } from "./steps.ts";
import { type Layout, layOutWindow } from "./window.ts";

export type { SearchLimits };

export interface SearchOutcome<State> {
  readonly result: "ok" | "illegal" | "unknown";
  readonly shortage?: Shortage;
  /** If ok: operation numbers in a legal order. */
  readonly order: Int32Array;
  readonly configurations: number;
  readonly bytes: number;
  /** The number of returned operations, in return order, that the search linearized. */
  readonly placed: number;
  readonly total: number;
  /** The next operation in return order, which the search could not linearize; -1 if there is none. */
  readonly stuck: number;
  /** The states that were possible before `stuck`. */
  readonly states: readonly State[];
  /** If illegal: operations called after this position are not involved in the violation. */
  readonly horizon: number;
}

/**
 * Searches for a legal order. For registers, two searches are interleaved and the first result wins: `DepthFirst`,
 * which is usually faster on legal histories, and `WindowSet`, which is usually faster on illegal ones.
 * @param members operation numbers in call order.
 */
export function search<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  timeline: Timeline,
  members: ArrayLike<number>,
  limits: SearchLimits,
): SearchOutcome<State> {
  const layout = layOutWindow(model, operations, timeline, members, limits.checkDeadline);
  const steps = model.register
    ? new RegisterSteps(model, model.register, operations, timeline, layout, limits)
    : new ModelSteps(model, operations, layout);
  limits.checkDeadline?.();
  const depthFirst = new DepthFirst(layout, steps, {
    memoryBytes: model.register ? limits.memoryBytes / 2 : limits.memoryBytes,
    waitsForDemand: model.register !== undefined,
    lookahead:
      limits.looksAhead && model.canLeadTo
        ? (placement) => new ReadLookahead(model, operations, layout, placement)
        : null,
  });
  const race = new Race(layout, steps, depthFirst, limits).run(model.register !== undefined);
  const stuck = race.result === "ok" ? undefined : layout.byReturn[race.rank];
  return {
    result: race.result,
    ...(race.shortage && { shortage: race.shortage }),
    order: race.result === "ok" ? orderOf(layout, race.trail) : new Int32Array(0),
    configurations: race.configurations,
    bytes: race.bytes,
    placed: race.rank,
    total: layout.members.length,
    stuck: stuck === undefined ? -1 : (layout.members[stuck] as number),
    horizon: race.horizon,
    states: [...race.states].map((state) => steps.stateOf(state)).filter((state) => state !== null),
  };
}

function orderOf({ members, pending }: Layout<unknown>, trail: readonly number[]): Int32Array {
  const used = new Int32Array(pending.length);
  return Int32Array.from(trail, (entry) => {
    if (entry >= 0) return members[entry] as number;
    const nth = used[~entry] as number;
    used[~entry] = nth + 1;
    return pending[~entry]?.operations[nth] as number;
  });
}
