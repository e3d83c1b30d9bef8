import {
  type CasInput,
  casRegister,
  check,
  NEVER,
  type Operation,
  REGISTER_KINDS,
  type ReadInput,
  type RegisterOutput,
  type RegisterRows,
  type Stats,
  type WriteInput,
} from "porcupine-ts";

/** So many times the search may ask what time it is: that gives the same answer on a busy machine as on an idle one. */
const MOST_LOOKS = 100_000;

type Input = ReadInput | WriteInput | CasInput;

export interface RowSearch {
  /** Those that are not proven linearizable: they are not, or the search gave up. */
  readonly unproven: readonly number[];
  /** What it took to prove the others. */
  readonly work: Work;
}

export type Work = Pick<Stats, "configurations" | "search" | "tableBytes" | "zones">;

/** Searches for orders of the operations of these registers, one after the other: all at once would fill the memory. */
export function searchRows(rows: RegisterRows, registers: readonly number[]): RowSearch {
  const members = membersOf(rows, registers);
  let looks = 0;
  const work = { configurations: 0, search: 0, tableBytes: 0, zones: 0 };
  const unproven = registers.filter((register, at) => {
    const operations = (members.get(register) ?? []).map((row) => operationOf(rows, row));
    const { result, stats } = check(casRegister(0), operations, {
      timeoutMs: (MOST_LOOKS - looks) / (registers.length - at),
      now: () => looks++,
      maxCounterexamples: 0,
    });
    if (result !== "ok") return true;
    work.configurations += stats.configurations;
    work.search += stats.search;
    work.tableBytes = Math.max(work.tableBytes, stats.tableBytes);
    work.zones += stats.zones;
    return false;
  });
  return { unproven, work };
}

/** The rows of each of these registers that say something. */
function membersOf({ count, kind, register }: RegisterRows, registers: readonly number[]) {
  const members = new Map(registers.map((each): [number, number[]] => [each, []]));
  for (let row = 0; row < count; row++)
    if (kind[row] !== REGISTER_KINDS.nothing) members.get(register[row] as number)?.push(row);
  return members;
}

function operationOf(rows: RegisterRows, row: number): Operation<Input, RegisterOutput> {
  const value = rows.value[row] as number;
  const end = rows.returnAt[row] as number;
  const span = { id: row, call: rows.callAt[row] as number, return: end === NEVER ? null : end };
  switch (rows.kind[row]) {
    case REGISTER_KINDS.read:
      return { ...span, input: { f: "read" }, output: value };
    case REGISTER_KINDS.write:
      return { ...span, input: { f: "write", value }, output: null };
    case REGISTER_KINDS.cas:
      return {
        ...span,
        input: { f: "cas", from: rows.from[row] as number, to: value },
        output: true,
      };
    default:
      return { ...span, input: { f: "cas", from: value, to: value }, output: false };
  }
}
