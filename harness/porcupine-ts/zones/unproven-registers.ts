import {
  type Actions,
  CAS,
  DIFFERS,
  INITIAL,
  NONE,
  NOTHING,
  READ,
  WRITE,
} from "../register/actions.ts";
import type { Timeline } from "../timeline.ts";
import { cluster } from "./clusters.ts";
import { decideClusters } from "./zones.ts";

/** The operations of many registers in columnar form, with one row per operation, in call order. */
export interface RegisterRows {
  readonly count: number;
  readonly registerCount: number;
  readonly valueCount: number;
  /** The register that each operation uses. */
  readonly register: Int32Array;
  /** One of `REGISTER_KINDS`. */
  readonly kind: Uint8Array;
  /** The value that a read returned, a failed cas expected, or a write or cas stored. Value 0 is the initial one. */
  readonly value: Int32Array;
  /** The value that a cas replaced. Ignored for other operations. */
  readonly from: Int32Array;
  /** Positions in the history, without ties. */
  readonly callAt: Int32Array;
  /** `NEVER` if the operation is not known to have returned. */
  readonly returnAt: Int32Array;
}

/**
 * Returns the registers that the zone algorithm cannot prove linearizable. Each is either illegal or needs a search
 * (for example, if a value is written twice); run `check` on it. Uses only typed arrays, to scale to millions of rows.
 */
export function suspectRegisters(rows: RegisterRows): readonly number[] {
  const { callAt, registerCount, returnAt } = rows;
  const timeline: Timeline = { callAt, returnAt, byCall: EMPTY };
  const { members, starts } = byRegister(rows);
  const localOf = new Int32Array(rows.valueCount).fill(NONE);
  const unproven: number[] = [];
  for (let number = 0; number < registerCount; number++) {
    const own = members.subarray(starts[number], starts[number + 1]);
    const clustering = cluster(actionsOf(rows, own, localOf), timeline, own);
    const outcome =
      clustering.kind === "clusters" ? decideClusters(clustering.clusters, timeline, false) : null;
    if (outcome?.result !== "ok") unproven.push(number);
  }
  return unproven;
}

/** The kinds of rows. Use `nothing` for operations that definitely failed, and for reads that never returned. */
export const REGISTER_KINDS = {
  nothing: NOTHING,
  read: READ,
  differs: DIFFERS,
  write: WRITE,
  cas: CAS,
} as const;

const EMPTY = new Int32Array(0);

/** The rows sorted by register and then by call, and the index at which each register's rows start. */
function byRegister({ count, register, registerCount }: RegisterRows) {
  const starts = new Int32Array(registerCount + 1);
  for (let row = 0; row < count; row++) {
    const next = (register[row] as number) + 1;
    starts[next] = (starts[next] as number) + 1;
  }
  for (let at = 0; at < registerCount; at++)
    starts[at + 1] = (starts[at + 1] as number) + (starts[at] as number);
  const filled = starts.slice();
  const members = new Int32Array(count);
  for (let row = 0; row < count; row++) {
    const number = register[row] as number;
    const at = filled[number] as number;
    members[at] = row;
    filled[number] = at + 1;
  }
  return { members, starts };
}

/** @param localOf scratch map from global to per-register value numbers. All `NONE` on entry and on return. */
function actionsOf(
  { from, kind, value }: RegisterRows,
  rows: Int32Array,
  localOf: Int32Array,
): Actions {
  const values: number[] = [INITIAL];
  localOf[INITIAL] = INITIAL;
  const numberOf = (global: number): number => {
    const known = localOf[global] as number;
    if (known !== NONE) return known;
    localOf[global] = values.length;
    return values.push(global) - 1;
  };
  const count = rows.length;
  const actions = {
    kind: new Uint8Array(count),
    value: new Int32Array(count).fill(NONE),
    from: new Int32Array(count).fill(NONE),
    values,
  };
  for (let at = 0; at < count; at++) {
    const row = rows[at] as number;
    const did = kind[row] as number;
    actions.kind[at] = did;
    if (did === NOTHING) continue;
    actions.value[at] = numberOf(value[row] as number);
    if (did === CAS) actions.from[at] = numberOf(from[row] as number);
  }
  for (const global of values) localOf[global] = NONE;
  return actions;
}
