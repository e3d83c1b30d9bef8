import type { OperationTable } from "../../page/operation-table.ts";
import type { PageWindow } from "../../page/page-facts.ts";
import type { Colors } from "../colors.ts";
import type { Geometry } from "./geometry.ts";
import type { Raster } from "./raster.ts";
import type { Span } from "./view.ts";

/** Everything needed to draw one frame of the timeline. */
export interface DrawInput {
  readonly context: CanvasRenderingContext2D;
  /** Draws shapes that are too numerous for `context`. It has the same size as the timeline. */
  readonly raster: Raster;
  readonly geometry: Geometry;
  readonly colors: Colors;
  readonly table: OperationTable;
  readonly windows: readonly PageWindow[];
  readonly endUs: number;
  readonly view: Span;
  /** 1 for each operation that matches the filter. Null if there is no filter. */
  readonly mask: Uint8Array | null;
  readonly selected: number | null;
  readonly cursorUs: number | null;
  /** The rows of the current counterexample. */
  readonly finding: readonly number[];
}
