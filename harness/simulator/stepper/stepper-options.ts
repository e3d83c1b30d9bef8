// What a stepper is given, and the frames that build its machine from that.

import {
  PLAIN_THREADING,
  type StepperPolicy,
  type Threading,
} from "../../core/plans/stepper-policy.ts";
import type { Ending, Machine } from "../engine/incarnation.ts";
import type { World } from "../engine/world.ts";
import type { Simulation } from "../nodejs/sim-process.ts";
import type { Tcp } from "../tcp/tcp.ts";
import { configurationOf } from "./layouts.ts";
import type { NodeCode } from "./node-code.ts";
import type { Problem } from "./problems.ts";
import { type Frame, type Stream, strings } from "./protocol.ts";
import { type View, viewFrames } from "./view.ts";

export interface StepperOptions {
  readonly world: World;
  /** Without this, a slow turn blocks the real event loop. */
  readonly suspendFor?: Simulation["suspendFor"] | undefined;
  readonly machine: Machine;
  /** Default: the programs reach no other host. */
  readonly tcp?: Tcp;
  readonly view: View;
  readonly policy: StepperPolicy;
  /** Default: one processor, and no stalls. */
  readonly threading?: Threading | undefined;
  /** Default: the programs get no breakpoints. */
  readonly code?: NodeCode | undefined;
  /** Whether stdin gets the bytes of `Stepper.write`. Default: it is empty. */
  readonly hasInput?: boolean;
  /** The name in messages. Default: that of the node. */
  readonly name?: string;
  readonly hostPathOf: (path: string) => string;
  /** These run inside an event of the stepper, or inside a call of `Stepper.kill`. */
  readonly onOutput: (stream: Stream, data: Buffer) => void;
  readonly onEnd: (ending: Ending) => void;
  readonly onProblem: (problem: Problem) => void;
}

export function setUpFrames(options: StepperOptions, vdso: Buffer): readonly Frame[] {
  const { code, hasInput = false, machine, policy, tcp, view } = options;
  const { processors } = options.threading ?? PLAIN_THREADING;
  const [[host, ip] = ["localhost", "127.0.0.1"]] = view.hosts;
  const recordsCalls = machine.observer.onCalls !== undefined;
  const settings = { seed: machine.seed, host, ip, processors, hasInput, recordsCalls };
  const firstSendBytes = tcp?.firstSendBytes ?? policy.kernel.maxSendBytes;
  const binds = new Map([...view.binds, ...(code?.binds ?? [])]);
  return [
    configurationOf({ ...settings, firstSendBytes, policy: policy.kernel }),
    { command: "loadVdso", data: vdso },
    ...viewFrames({ ...view, binds }, processors),
    { command: "enterRoot", data: strings(view.dataFolder) },
  ];
}
