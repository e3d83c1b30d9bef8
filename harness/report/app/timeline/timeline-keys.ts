import {
  nextFault,
  pan,
  select,
  showAll,
  showFinding,
  stepThroughFinding,
  zoom,
} from "../actions.ts";
import type { Store } from "../store.ts";
import { placeOf } from "./hit.ts";
import { firstFrom } from "./lanes.ts";
import type { TimelineCanvas } from "./timeline-canvas.ts";

/** The timeline's keyboard shortcuts, as listed in the toolbar's help. */
export const KEYS = [
  ["← →", "previous / next operation"],
  ["↑ ↓", "previous / next lane"],
  ["+ −", "zoom in / out"],
  ["Shift ← →", "pan"],
  ["0", "show entire run"],
  ["v", "go to violation"],
  ["n p", "next / previous counterexample operation"],
  ["f", "next fault"],
  ["/", "search"],
] as const;

/** Runs the action for a key. Returns false if the key is not a shortcut. */
export function pressKey(
  { key, shiftKey }: Pick<KeyboardEvent, "key" | "shiftKey">,
  store: Store,
  canvas: TimelineCanvas,
): boolean {
  switch (key) {
    case "ArrowLeft":
    case "ArrowRight": {
      const by = key === "ArrowRight" ? 1 : -1;
      if (shiftKey) pan(store, 0.25 * by);
      else stepInLane(store, canvas, by);
      return true;
    }
    case "ArrowUp":
    case "ArrowDown":
      stepLane(store, canvas, key === "ArrowDown" ? 1 : -1);
      return true;
    case "+":
    case "=":
      zoom(store, 1 / 1.6, store.state.cursorUs ?? undefined);
      return true;
    case "-":
      zoom(store, 1.6, store.state.cursorUs ?? undefined);
      return true;
    case "0":
      showAll(store);
      return true;
    case "v":
      showFinding(store, store.state.finding);
      return true;
    case "n":
    case "p":
      stepThroughFinding(store, key === "n" ? 1 : -1);
      return true;
    case "f":
      nextFault(store);
      return true;
    default:
      return false;
  }
}

function stepInLane(store: Store, { geometry }: TimelineCanvas, by: 1 | -1): void {
  const { state, table } = store;
  const place = state.selected === null ? null : placeOf(geometry, table, state.selected);
  if (!place) {
    selectFirst(store, { geometry }, 0);
    return;
  }
  const rows = geometry.lanes[place.lane]?.lane.tracks[place.track]?.rows;
  const next = rows?.[place.at + by];
  if (next !== undefined) select(store, next);
}

function stepLane(store: Store, canvas: TimelineCanvas, by: 1 | -1): void {
  const { state, table } = store;
  const place = state.selected === null ? null : placeOf(canvas.geometry, table, state.selected);
  const count = canvas.geometry.lanes.length;
  if (count > 0) selectFirst(store, canvas, place ? (place.lane + by + count) % count : 0);
}

/** Selects the lane's first operation at or after the cursor. */
function selectFirst(
  store: Store,
  { geometry }: Pick<TimelineCanvas, "geometry">,
  lane: number,
): void {
  const { state, table } = store;
  const rows = geometry.lanes[lane]?.lane.tracks[0]?.rows;
  if (!rows || rows.length === 0) return;
  const at = firstFrom(table.startUs, rows, state.cursorUs ?? state.view.fromUs);
  const row = rows[Math.min(at, rows.length - 1)];
  if (row !== undefined) select(store, row);
}
