import { assert } from "../../core/assert.ts";
import { FAULT_NAMES, type FaultName } from "../../core/faults/faults.ts";
import type { Fault } from "../fault.ts";
import { bandwidth } from "./bandwidth.ts";
import { byzantine } from "./byzantine.ts";
import { lateRequest, lostResponse } from "./client-faults.ts";
import { clock } from "./clock.ts";
import { clog } from "./clog/clog.ts";
import { corruption } from "./corruption.ts";
import { cpu } from "./cpu.ts";
import { crashPoint } from "./crash-point/crash-point.ts";
import { diskError } from "./disk-error.ts";
import { diskFull } from "./disk-full.ts";
import { diskSlow } from "./disk-slow.ts";
import { freeze } from "./freeze.ts";
import { kill } from "./kill.ts";
import { handOver } from "./leader-transfer/leader-transfer.ts";
import { compaction, defragmentation, maintenance } from "./maintenance/maintenance.ts";
import { membership } from "./membership/membership.ts";
import { memory } from "./memory.ts";
import { packet } from "./packet.ts";
import { partition } from "./partition/partition.ts";
import { pause } from "./pause.ts";
import { powerLoss } from "./power-loss.ts";
import { reset } from "./reset.ts";
import { staleChunk } from "./stale-chunk.ts";
import { terminate } from "./terminate.ts";
import { upgrade } from "./upgrade/upgrade.ts";

/** In scheduling order. Faults that kill nodes come last, because restarting nodes would disturb the next fault. */
const IN_TURN: readonly Fault[] = [
  partition,
  packet,
  clog,
  bandwidth,
  reset,
  clock,
  cpu,
  diskSlow,
  lostResponse,
  lateRequest,
  pause,
  freeze,
  memory,
  diskFull,
  diskError,
  byzantine,
  terminate,
  kill,
  powerLoss,
  crashPoint,
  corruption,
  staleChunk,
  membership,
  handOver,
  compaction,
  defragmentation,
  maintenance,
  upgrade,
];

/** All fault types, in the order of `FAULT_NAMES`. */
export const FAULTS: readonly Fault[] = FAULT_NAMES.map(faultNamed);

export function faultNamed(name: FaultName): Fault {
  const fault = IN_TURN.find((each) => each.name === name);
  assert(fault !== undefined, () => `there is no fault ${name}`);
  return fault;
}

export function hasTrait(name: string, trait: keyof Fault): boolean {
  return FAULTS.some((fault) => fault.name === name && fault[trait]);
}

/** The faults that take turns in rounds: everything except admin operations. */
export const TURNS: readonly FaultName[] = IN_TURN.flatMap(({ isAdminOperation, name }) =>
  isAdminOperation ? [] : [name],
);
