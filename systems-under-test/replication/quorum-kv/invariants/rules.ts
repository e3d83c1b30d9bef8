import { isStrict, type QuorumSettings } from "../settings.ts";
import { valuesOf } from "../values/values-of.ts";
import type { State, Values } from "../values.ts";

/** The guarantees that apply with a run's settings. */
export interface Rules {
  readonly settings: QuorumSettings;
  /** The value semantics without planted bugs. */
  readonly values: Values;
  /** Whether every read quorum intersects every write quorum. */
  readonly readsMeetWrites: boolean;
  /** Whether a write that starts after another was acknowledged gets a later timestamp. */
  readonly stampsFollowTime: boolean;
  /** Whether reads write back, so that later reads never return older state. */
  readonly readsAreWritten: boolean;
}

export function rulesOf(settings: QuorumSettings): Rules {
  const { conflict, n, r, sloppy, value, w } = settings;
  const isAbd = value === "register" && conflict === "abd";
  return {
    settings,
    values: valuesOf(settings, new Set()),
    readsMeetWrites: !sloppy && r + w > n,
    stampsFollowTime:
      isAbd || (value === "register" && conflict === "lww-hlc" && isStrict(settings)),
    readsAreWritten: isAbd,
  };
}

/** Whether `state` includes everything in `other`. */
export function knows({ values }: Rules, state: State | null | undefined, other: State): boolean {
  return state !== null && state !== undefined && values.merge(state, other) === state;
}

/** Whether the state is a last-write-wins tombstone that can be collected, after which older data can reappear. */
export function isForgettable({ settings, values }: Rules, state: State): boolean {
  const collects = settings.conflict.startsWith("lww") && settings.tombstoneMs > 0;
  return collects && values.kind === "stamped" && values.forget(state) === null;
}
