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
import { keepsMetadata, notReached, pointsText } from "../../cluster/server/disk-faults.ts";
import { assert } from "../../core/assert.ts";
import { AFTER_HEAL_MS } from "../../core/faults/excuses.ts";
import type { InjectionOf } from "../../core/faults/fault-types.ts";
import { deriveSeed } from "../../core/random.ts";
import { sleep, withDeadline } from "../../core/time/waiting.ts";
import { outside } from "../nodejs/sim-process.ts";
import type { Reached } from "../stepper/disk/call-faults.ts";
import { SteppedNode } from "../stepper/stepped-node.ts";
import {
  ENDINGS,
  end,
  restart,
  restartAfter,
  SERVICE_FAULTS,
  type ServiceTarget,
  type SteppedTarget,
} from "./service-faults.ts";
import { isIn, SHARED_SIM_FAULTS } from "./shared-faults.ts";
import { failCalls, healDiskError, slowSyncs, stopTampering } from "./tampered-calls.ts";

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
  "disk-error": onSteppedNode("disk-error", { inject: failCalls, heal: healDiskError }),
  "disk-slow": onSteppedNode("disk-slow", { inject: slowSyncs, heal: stopTampering }),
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

export async function crashAt(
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
  assert(stop.call.call !== "read", "a read is no crash point");
  const site = target.sites.countCrash(stop.call.call, stop.call.path);
  if (point.tears) node.disk.calls.tear(stop);
  const { evidence, holds } =
    by === "kill" ? end(target, ENDINGS.kill) : losePower(target, keepsMetadata(point));
  const torn = point.tears && { diskRemarks: node.disk.takeRemarks() };
  return { holds, evidence: { ...point, call, site, stallMs, ...evidence, ...torn } };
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
