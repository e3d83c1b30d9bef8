import { currentColors, onSchemeChange } from "../colors.ts";
import { matches } from "../search.ts";
import type { Store, ViewState } from "../store.ts";
import { drawTimeline } from "./draw-timeline.ts";
import { type Geometry, geometryOf } from "./geometry.ts";
import { lanesOf } from "./lanes.ts";
import { Raster } from "./raster.ts";

/** Redraws a canvas when the view state changes, at most once per animation frame. */
export class TimelineCanvas {
  geometry: Geometry;
  /** The number of omitted lanes. */
  cutCount = 0;
  readonly #canvas: HTMLCanvasElement;
  readonly #store: Store;
  #colors = currentColors();
  #raster: Raster;
  #mask: Uint8Array | null = null;
  #previous: ViewState;
  #frame = 0;
  readonly #cleanups: (() => void)[];

  constructor(canvas: HTMLCanvasElement, store: Store) {
    this.#canvas = canvas;
    this.#store = store;
    this.#previous = store.state;
    this.#mask = matches(store.table, store.state.query);
    this.geometry = this.#layout();
    this.#raster = this.#newRaster();
    const resized = new ResizeObserver(() => this.#arrange());
    resized.observe(canvas.parentElement ?? canvas);
    this.#cleanups = [
      () => resized.disconnect(),
      store.subscribe(() => this.#changed()),
      onSchemeChange(() => {
        this.#colors = currentColors();
        this.#requestDraw();
      }),
    ];
    this.#arrange();
  }

  close(): void {
    cancelAnimationFrame(this.#frame);
    for (const undo of this.#cleanups) undo();
  }

  #changed(): void {
    const { state, table } = this.#store;
    const old = this.#previous;
    this.#previous = state;
    if (state.query !== old.query) this.#mask = matches(table, state.query);
    if (state.laneMode !== old.laneMode) this.#arrange();
    else this.#requestDraw();
  }

  #layout(): Geometry {
    const { table, facts, state } = this.#store;
    const { lanes, cutCount } = lanesOf(table, state.laneMode, facts.concurrency);
    this.cutCount = cutCount;
    const width = this.#canvas.parentElement?.clientWidth ?? 600;
    return geometryOf(width, lanes, [...facts.leaders, ...facts.windows], facts.logs);
  }

  #arrange(): void {
    this.geometry = this.#layout();
    const { width, height } = this.geometry;
    const scale = devicePixelRatio;
    this.#canvas.width = Math.round(width * scale);
    this.#canvas.height = Math.round(height * scale);
    this.#canvas.style.height = `${height}px`;
    this.#raster = this.#newRaster();
    // Draw immediately: resizing clears the canvas, and printing does not wait for an animation frame.
    cancelAnimationFrame(this.#frame);
    this.#frame = 0;
    this.#draw();
  }

  #newRaster(): Raster {
    const { width, height } = this.geometry;
    return new Raster(width, height, devicePixelRatio);
  }

  #requestDraw(): void {
    if (this.#frame !== 0) return;
    this.#frame = requestAnimationFrame(() => {
      this.#frame = 0;
      this.#draw();
    });
  }

  #draw(): void {
    const context = this.#canvas.getContext("2d");
    if (!context) return;
    const { table, facts, state } = this.#store;
    context.setTransform(devicePixelRatio, 0, 0, devicePixelRatio, 0, 0);
    drawTimeline({
      context,
      raster: this.#raster,
      table,
      geometry: this.geometry,
      colors: this.#colors,
      mask: this.#mask,
      windows: [...facts.leaders, ...facts.windows],
      endUs: facts.endUs,
      view: state.view,
      selected: state.selected,
      cursorUs: state.cursorUs,
      finding: facts.findings[state.finding]?.rows ?? [],
    });
  }
}
