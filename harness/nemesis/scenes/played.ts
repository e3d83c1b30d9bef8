import type { FaultName } from "../../core/faults.ts";
import { NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import type { Stroke } from "./casting.ts";

/** How far a stroke is. */
export type Status =
  | {
      readonly kind: "due";
      readonly atNs: TimeNs;
      readonly tries: number;
      /** From `atNs` on it waits a little for a client to succeed with something, and comes soon after. */
      readonly awaitsClient: boolean;
    }
  | { readonly kind: "starting"; readonly tries: number }
  | { readonly kind: "in-place"; readonly untilNs: TimeNs; readonly latestNs: TimeNs }
  | { readonly kind: "stop-due"; readonly atNs: TimeNs; readonly attempt: number }
  | { readonly kind: "stopping"; readonly attempt: number }
  | { readonly kind: "over" };

export interface Played {
  readonly stroke: Stroke;
  readonly status: Status;
}

/** What these take with them is what was just acknowledged, or being written beside it. */
const CRASHES: readonly FaultName[] = ["kill", "power-loss"];

/** The strokes of a scene that begins now. */
export function toBePlayed(scene: readonly Stroke[], nowNs: TimeNs): readonly Played[] {
  return scene.map((stroke) => ({
    stroke,
    status: {
      kind: "due",
      atNs: nowNs + stroke.afterMs * NS_PER_MS,
      tries: 0,
      awaitsClient: CRASHES.includes(stroke.fault),
    },
  }));
}

export function isOver(strokes: readonly Played[]): boolean {
  return strokes.every(({ status }) => status.kind === "over");
}

export function faultsInPlace(strokes: readonly Played[]): readonly FaultName[] {
  return strokes.flatMap(({ status, stroke }) =>
    status.kind === "in-place" ? [stroke.fault] : [],
  );
}

/**
 * Whether a stroke has to wait for another: for the one before it of its kind to be over, or for the first of its scene to be in
 * place, if it was to come after that. Whom it hits may depend on it, and real nodes take their time to be hit.
 */
export function isHeldUp(strokes: readonly Played[], at: number): boolean {
  const own = strokes[at] as Played;
  const first = strokes[0] as Played;
  if (first.status.kind === "starting" && first.stroke.afterMs < own.stroke.afterMs) return true;
  return strokes.some(
    (other, place) =>
      (place < at && other.stroke.fault === own.stroke.fault && other.status.kind !== "over") ||
      (own.status.kind === "due" && keepsNodesFrom(other, own.stroke)),
  );
}

/** Links cannot be slowed before their nodes are back from a crash, nor can nodes crash while their links are being mended. */
function keepsNodesFrom({ status, stroke }: Played, { afterMs, fault }: Stroke): boolean {
  if (fault === "packet")
    return CRASHES.includes(stroke.fault) && stroke.afterMs < afterMs && status.kind !== "over";
  return CRASHES.includes(fault) && stroke.fault === "packet" && status.kind === "stopping";
}
