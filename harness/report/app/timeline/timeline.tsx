import { useEffect, useRef } from "preact/hooks";
import { countOf } from "../../../core/text/numbers.ts";
import { select, zoom } from "../actions.ts";
import { type Store, useViewState } from "../store.ts";
import { timeAt } from "./geometry.ts";
import { operationAt } from "./hit.ts";
import { TimelineCanvas } from "./timeline-canvas.ts";
import { pressKey } from "./timeline-keys.ts";
import { panned } from "./view.ts";

interface TimelineProps {
  readonly store: Store;
  readonly onSearch: () => void;
}

/** All operations over time, with the faults above them. */
export function Timeline({ store, onSearch }: TimelineProps) {
  const element = useRef<HTMLCanvasElement>(null);
  const canvas = useRef<TimelineCanvas | null>(null);
  useEffect(() => {
    if (!element.current) return;
    const drawn = new TimelineCanvas(element.current, store);
    canvas.current = drawn;
    const stop = followPointer(element.current, drawn, store);
    return () => {
      stop();
      drawn.close();
    };
  }, [store]);
  const mode = useViewState(store, ({ laneMode }) => laneMode);
  return (
    <div
      class="timeline-box"
      // biome-ignore lint/a11y/noNoninteractiveTabindex: it has keyboard controls, and the list below has the same data
      tabIndex={0}
      role="application"
      aria-label={`Timeline of ${countOf(store.table.count, "operation")} by ${mode}. Arrow keys move between operations, plus and minus zoom, slash searches.`}
      onKeyDown={(event) => {
        if (event.ctrlKey || event.metaKey || event.altKey || !canvas.current) return;
        if (event.key === "/") onSearch();
        else if (!pressKey(event, store, canvas.current)) return;
        event.preventDefault();
      }}
    >
      <canvas ref={element} class="timeline" />
    </div>
  );
}

/** Dragging pans and clicking selects. The wheel zooms if Ctrl or Meta is held or the timeline has focus. */
function followPointer(
  element: HTMLCanvasElement,
  canvas: TimelineCanvas,
  store: Store,
): () => void {
  let drag: { x: number; moved: boolean } | null = null;
  const place = (event: PointerEvent | WheelEvent | MouseEvent) => {
    const box = element.getBoundingClientRect();
    return { x: event.clientX - box.left, y: event.clientY - box.top };
  };
  const timeOf = (event: PointerEvent | WheelEvent | MouseEvent): number =>
    timeAt(canvas.geometry, store.state.view, place(event).x);
  const stops = new AbortController();
  const { signal } = stops;
  element.addEventListener(
    "pointerdown",
    (event) => {
      drag = { x: event.clientX, moved: false };
      element.setPointerCapture(event.pointerId);
    },
    { signal },
  );
  element.addEventListener(
    "pointermove",
    (event) => {
      if (drag === null) return store.set({ cursorUs: timeOf(event) });
      const { left, right } = canvas.geometry;
      const { fromUs, toUs } = store.state.view;
      const byPx = event.clientX - drag.x;
      if (!drag.moved && Math.abs(byPx) < 3) return;
      const byUs = (-byPx / (right - left)) * (toUs - fromUs);
      drag = { x: event.clientX, moved: true };
      store.set({ view: panned(store.state.view, byUs, store.facts.endUs) });
    },
    { signal },
  );
  element.addEventListener(
    "pointerup",
    (event) => {
      const row = operationAt(canvas.geometry, store.state.view, store.table, place(event));
      if (drag?.moved === false) {
        if (row === null) store.set({ selected: null });
        else select(store, row);
      }
      drag = null;
    },
    { signal },
  );
  element.addEventListener("dblclick", (event) => zoom(store, 0.4, timeOf(event)), { signal });
  element.addEventListener(
    "wheel",
    (event) => {
      if (!event.ctrlKey && !event.metaKey && document.activeElement !== element.parentElement)
        return;
      event.preventDefault();
      const isSideways = Math.abs(event.deltaX) > Math.abs(event.deltaY);
      const { view } = store.state;
      const byUs = (event.deltaX / 1000) * (view.toUs - view.fromUs);
      if (isSideways) store.set({ view: panned(view, byUs, store.facts.endUs) });
      else zoom(store, 1.0018 ** event.deltaY, timeOf(event));
    },
    { signal, passive: false },
  );
  return () => stops.abort();
}
