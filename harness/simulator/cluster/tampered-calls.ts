// The faults that fail or delay the disk calls of a stepped node.

import type { Verification } from "../../cluster/cluster.ts";
import { AFTER_ERROR_MS, notReached } from "../../cluster/server/disk-faults.ts";
import type { InjectionOf } from "../../core/faults/fault-types.ts";
import { CALL_TIMEOUT_MS } from "../../core/faults/io-sites.ts";
import { sleep, withDeadline } from "../../core/time/waiting.ts";
import type { Tampering } from "../stepper/disk/call-faults.ts";
import { ENDINGS, end, restartAfter, type SteppedTarget } from "./service-faults.ts";

type Effect = Omit<Tampering, "onFirst">;

export function slowSyncs(
  target: SteppedTarget,
  { delayMs }: InjectionOf<"disk-slow">,
): Promise<Verification> {
  const effect = { call: "fsync", delayMs } as const;
  return verify(target, effect, tamper(target, effect));
}

export async function failCalls(
  target: SteppedTarget,
  fault: InjectionOf<"disk-error">,
): Promise<Verification> {
  if (!fault.during) return verify(target, fault, tamper(target, fault));
  const { calls } = target.node.disk;
  let { nth = 1 } = fault;
  for (;;) {
    end(target, ENDINGS.kill);
    const first = tamper(target, { ...fault, nth });
    const start = await Promise.race([restartAfter("disk-error", target), first]);
    if (calls.tampered.count === 0 && start?.holds === false) return start;
    if (calls.tampered.count > 0 || calls.matched === 0) return verify(target, fault, first);
    // The recovery has fewer calls, so the count wraps around.
    nth = 1 + ((nth - 1) % calls.matched);
  }
}

/** Resolves at the first call that fails or is delayed. */
function tamper({ node, notify }: SteppedTarget, effect: Effect): Promise<null> {
  return new Promise((resolve) =>
    node.disk.calls.tamper({ ...effect, onFirst: () => notify(() => resolve(null)) }),
  );
}

/** Without a first call, the fault is removed again. */
async function verify(
  { clock, id, node }: SteppedTarget,
  effect: Effect,
  first: Promise<null>,
): Promise<Verification> {
  await withDeadline(clock, CALL_TIMEOUT_MS, first, () => null);
  const { matched, tampered } = node.disk.calls;
  if (tampered.firstCall) {
    const call = node.disk.textOf(tampered.firstCall);
    return {
      holds: true,
      evidence: { call, ...(!effect.delayMs && { diskRemarks: [`${call} failed`] }) },
    };
  }
  node.disk.calls.tamper(null);
  // A hunt lists each distinct reason, so this one names no site.
  const what =
    effect.file || matched > 0 ? "did not reach the chosen call" : `made no ${effect.call} call`;
  return notReached(id, node.state, what, CALL_TIMEOUT_MS);
}

export function stopTampering({ node }: SteppedTarget): Verification {
  const { count } = node.disk.calls.tampered;
  node.disk.calls.tamper(null);
  return { holds: true, evidence: { calls: count } };
}

/** A server that has seen a disk error may exit later, or refuse writes from then on. An operator would restart it. */
export async function healDiskError(target: SteppedTarget): Promise<Verification> {
  const { clock, member, node } = target;
  const { incarnation } = node;
  const lifted = stopTampering(target).evidence;
  if (node.disk.calls.hasFailedCalls) await sleep(clock, AFTER_ERROR_MS);
  const isSuspect =
    node.disk.calls.hasFailedCalls && node.incarnation === incarnation && node.state === "running";
  if (isSuspect) end(target, ENDINGS.kill);
  const diskRemarks = node.disk.takeRemarks();
  const lost = diskRemarks.length > 0 && { diskRemarks };
  if (!isSuspect && member.downFor !== "disk-error")
    return { holds: true, evidence: { ...lifted, ...lost } };
  const { evidence, holds } = await restartAfter("disk-error", target);
  return { holds, evidence: { lifted, restart: evidence, ...lost } };
}
