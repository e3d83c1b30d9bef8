// The faults of a system with stepped nodes. Its Node.js programs keep their own disks.

import type { Verification } from "../../cluster/cluster.ts";
import {
  capabilitiesOf,
  type FaultHandler,
  type FaultTable,
  NOTHING_TO_HEAL,
  type PartitionedLinks,
} from "../../cluster/fault-table.ts";
import { clientFaultHandlers } from "../../cluster/proxy/client-faults.ts";
import {
  canCorruptServerFiles,
  corruptServerFiles,
} from "../../cluster/server/data-files/corruption.ts";
import { Snapshot, STALE_MS } from "../../cluster/server/data-files/snapshot.ts";
import {
  AFTER_ERROR_MS,
  CALL_TIMEOUT_MS,
  keepsMetadata,
  notReached,
  pointsText,
} from "../../cluster/server/disk-faults.ts";
import { AFTER_HEAL_MS } from "../../core/faults/excuses.ts";
import type { InjectionOf } from "../../core/faults/fault-types.ts";
import { deriveSeed } from "../../core/random.ts";
import { sleep, withDeadline } from "../../core/time/waiting.ts";
import { outside } from "../nodejs/sim-process.ts";
import type { Reached, Tampering } from "../stepper/disk/call-faults.ts";
import { SteppedNode } from "../stepper/stepped-node.ts";
import {
  ENDINGS,
  end,
  restart,
  restartAfter,
  SERVICE_FAULTS,
  type ServiceTarget,
} from "./service-faults.ts";
import { isIn, SHARED_SIM_FAULTS } from "./shared-faults.ts";

interface SteppedTarget extends ServiceTarget {
  readonly node: SteppedNode;
}

type TamperingFault = InjectionOf<"disk-error" | "disk-slow">;

export const STEPPED_FAULTS: FaultTable<ServiceTarget, PartitionedLinks> = {
  ...SERVICE_FAULTS,
  ...clientFaultHandlers(),
  pause: {
    ...SHARED_SIM_FAULTS.pause,
    inject({ node }) {
      const interruptions = node.pause();
      const { evidence, holds } = isIn(node, "paused");
      return {
        holds,
        evidence: { ...evidence, ...(Array.isArray(interruptions) && { interruptions }) },
      };
    },
  },
  "power-loss": onSteppedNode("power-loss", { inject: (target) => losePower(target) }),
  "crash-point": onSteppedNode("crash-point", { inject: crashAt }),
  "disk-error": onSteppedNode("disk-error", { inject: tamper, heal: healDiskError }),
  "disk-slow": onSteppedNode("disk-slow", { inject: tamper, heal: stopTampering }),
  "disk-full": onSteppedNode("disk-full", {
    inject({ node: { disk } }) {
      disk.setFull(true);
      return { holds: true, evidence: { full: true, availableBytes: disk.freeBytes } };
    },
    heal: healFullDisk,
  }),
  corruption: onSteppedNode("corruption", {
    inject(target, { corruption }) {
      const { disk, initialData } = target.node;
      if (!outside(() => canCorruptServerFiles(disk.folder, corruption))) return null;
      return damage(target, (folder) => corruptServerFiles(folder, corruption, initialData));
    },
  }),
  "stale-chunk": onSteppedNode("stale-chunk", {
    async inject(target, { seed }) {
      const { clock, id, node } = target;
      const snapshot = outside(() => new Snapshot(node.disk.folder));
      await sleep(clock, STALE_MS);
      if (outside(() => snapshot.isStale()))
        return damage(target, () => snapshot.restoreChunk(seed));
      return notReached(id, node.state, "changed none of its files", STALE_MS);
    },
  }),
  memory: "a simulated machine has a fixed size; use --on docker",
};

export const STEPPED_CAPABILITIES = capabilitiesOf(STEPPED_FAULTS);

/** Implements `Processes.stallDisk`. */
export function stallDisk({ node }: ServiceTarget, afterSyncs: number): Verification {
  if (node instanceof SteppedNode) node.disk.calls.stall(afterSyncs);
  return { holds: node instanceof SteppedNode, evidence: null };
}

/** On the Node.js programs of the system, the fault is what it is without steppers. */
function onSteppedNode<
  Kind extends
    | "power-loss"
    | "crash-point"
    | "disk-error"
    | "disk-slow"
    | "disk-full"
    | "corruption"
    | "stale-chunk",
>(
  kind: Kind,
  stepped: FaultHandler<SteppedTarget, InjectionOf<Kind>>,
): FaultHandler<ServiceTarget, InjectionOf<Kind>> {
  type Handler = FaultHandler<ServiceTarget, InjectionOf<Kind>>;
  const other = SERVICE_FAULTS[kind] as Handler | string;
  const handlerOf = ({ id, node }: ServiceTarget): Handler => {
    if (node instanceof SteppedNode) return stepped as Handler;
    const unsupported = `${id} is a Node.js program, on which ${kind} needs --on docker`;
    const refusal = { inject: () => ({ holds: false, evidence: null, unsupported }) };
    return typeof other === "string" ? (refusal as Handler) : other;
  };
  return {
    inject: (target, fault) => handlerOf(target).inject(target, fault),
    heal: (target) => handlerOf(target).heal?.(target) ?? NOTHING_TO_HEAL,
  };
}

function losePower(target: SteppedTarget, keepsJournal?: boolean): Verification {
  const { holds } = end(target, ENDINGS["power-loss"]);
  const { incarnation, machine } = target.node;
  const loss = target.node.losePower(deriveSeed(machine.seed, "power", incarnation), keepsJournal);
  return { holds, evidence: { state: "down", ...loss } };
}

function damage(target: SteppedTarget, change: (folder: string) => Verification): Verification {
  const ended = end(target, ENDINGS.kill);
  const { evidence, holds } = target.node.disk.damage(change);
  return { holds: ended.holds && holds, evidence: { end: ended.evidence, disk: evidence } };
}

async function crashAt(
  target: SteppedTarget,
  crash: InjectionOf<"crash-point">,
): Promise<Verification> {
  const { clock, id, node } = target;
  const { by, onReached, points, stallMs = 0, startsNode, withinMs } = crash;
  let stop: (Reached & { readonly incarnation: number }) | undefined;
  let removeTrap = (): void => {};
  const stopped = new Promise<null>((resolve) => {
    removeTrap = node.disk.calls.trap(points, (reached) => {
      stop = { ...reached, incarnation: node.incarnation };
      target.notify(() => resolve(null));
    });
  });
  const start = startsNode ? await Promise.race([restart(target), stopped]) : null;
  if (start?.holds !== false) await withDeadline(clock, withinMs, stopped, () => null);
  removeTrap();
  if (stop === undefined)
    return start?.holds === false ? start : notReached(id, node.state, pointsText(crash), withinMs);
  const { incarnation, point } = stop;
  const call = node.disk.textOf(stop.call);
  if (stallMs > 0) await sleep(clock, stallMs);
  await onReached?.();
  if (node.state === "down" || node.incarnation !== incarnation)
    return { holds: false, evidence: { call, error: "the node exited while its call was held" } };
  const site = target.sites.countCrash(stop.call.call, stop.call.path);
  const { evidence, holds } =
    by === "kill" ? end(target, ENDINGS.kill) : losePower(target, keepsMetadata(point));
  return { holds, evidence: { ...point, call, site, stallMs, ...evidence } };
}

/** Verified by the first call that fails or is delayed. Without such a call, the fault is removed again. */
async function tamper(target: SteppedTarget, fault: TamperingFault): Promise<Verification> {
  const { clock, id, node } = target;
  const { calls } = node.disk;
  const effect: Pick<Tampering, "call" | "delayMs"> =
    fault.kind === "disk-slow" ? { call: "fsync", delayMs: fault.delayMs } : { call: fault.call };
  const first = new Promise<void>((resolve) =>
    calls.tamper({ ...effect, onFirst: () => target.notify(resolve) }),
  );
  await withDeadline(clock, CALL_TIMEOUT_MS, first, () => {});
  const { firstCall } = calls.tampered;
  if (firstCall) return { holds: true, evidence: { call: node.disk.textOf(firstCall) } };
  calls.tamper(null);
  return notReached(id, node.state, `made no ${effect.call} call`, CALL_TIMEOUT_MS);
}

function stopTampering({ node }: SteppedTarget): Verification {
  const { count } = node.disk.calls.tampered;
  node.disk.calls.tamper(null);
  return { holds: true, evidence: { calls: count } };
}

/** A server that has met the full disk may still be shutting down. */
async function healFullDisk(target: SteppedTarget): Promise<Verification> {
  const { clock, member, node } = target;
  node.disk.setFull(false);
  member.wasJustFull = true;
  if (node.state === "running") await sleep(clock, AFTER_HEAL_MS);
  member.wasJustFull = false;
  if (member.downFor === "disk-full") return restartAfter("disk-full", target);
  return { holds: true, evidence: { full: false, availableBytes: node.disk.freeBytes } };
}

/** A server that has seen a disk error may exit later, or refuse writes from then on. An operator would restart it. */
async function healDiskError(target: SteppedTarget): Promise<Verification> {
  const { clock, member, node } = target;
  const { incarnation } = node;
  const healed = stopTampering(target);
  if (node.disk.calls.hasFailedCalls) await sleep(clock, AFTER_ERROR_MS);
  const isSuspect =
    node.disk.calls.hasFailedCalls && node.incarnation === incarnation && node.state === "running";
  if (isSuspect) end(target, ENDINGS.kill);
  else if (member.downFor !== "disk-error") return healed;
  const { evidence, holds } = await restartAfter("disk-error", target);
  return { holds, evidence: { lifted: healed.evidence, restart: evidence } };
}
