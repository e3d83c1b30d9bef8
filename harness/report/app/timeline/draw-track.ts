import { OUTCOME_NAMES } from "../../page/operation-table.ts";
import type { DrawInput } from "./draw-input.ts";
import { timeAt, xOf } from "./geometry.ts";
import { firstFrom, type Track } from "./lanes.ts";
import { FONT, fitted, shortText } from "./operation-text.ts";

export interface Pen extends DrawInput {
  readonly letters: ReadonlyMap<number, string>;
}

type Outcome = "ok" | "fail" | "info";
const PALE = 0.16;

/**
 * Draws a track's visible operations, merging those that share a pixel. Thin bars can be very numerous, so they go to
 * the raster.
 */
export function drawTrack(pen: Pen, track: Track, y: number): void {
  const { geometry, view, table } = pen;
  const { startUs, endUs } = table;
  const { rows } = track;
  const last = firstFrom(startUs, rows, view.toUs);
  let at = Math.max(0, firstFrom(startUs, rows, view.fromUs) - 1);
  while (at < last) {
    const row = rows[at] ?? 0;
    const x0 = xOf(geometry, view, startUs[row] ?? 0);
    const x1 = xOf(geometry, view, endUs[row] ?? 0);
    if (x1 - x0 >= 1) {
      drawBar(pen, row, x0, x1, y, nextStart(pen, track, at));
      at++;
      continue;
    }
    const next = Math.max(
      at + 1,
      firstFrom(startUs, rows, timeAt(geometry, view, Math.floor(x0) + 1), at),
    );
    drawColumn(pen, track, at, next, Math.floor(x0), y);
    at = next;
  }
}

/** Outlines the selected operation and those of the counterexample, even if they share a pixel with others. */
export function drawFrames(pen: Pen, { rows }: Track, y: number): void {
  const { table, view, selected, finding } = pen;
  const { startUs, endUs } = table;
  for (const row of selected === null ? finding : [...finding, selected]) {
    if ((startUs[row] ?? 0) > view.toUs || (endUs[row] ?? 0) < view.fromUs) continue;
    if (isIn(rows, row, firstFrom(startUs, rows, startUs[row] ?? 0))) drawFrame(pen, row, y);
  }
}

function isIn(rows: Uint32Array, row: number, from: number): boolean {
  for (let at = from; at < rows.length && (rows[at] ?? 0) <= row; at++)
    if (rows[at] === row) return true;
  return false;
}

/** The x position of the next operation. An indeterminate operation's dotted line extends to there. */
function nextStart({ geometry, view, table }: Pen, { rows }: Track, at: number): number {
  const next = rows[at + 1];
  return next === undefined ? geometry.right : xOf(geometry, view, table.startUs[next] ?? 0);
}

function drawBar(pen: Pen, row: number, x0: number, x1: number, y: number, nextX: number): void {
  const { context, colors, geometry, mask, raster, table } = pen;
  const height = geometry.trackHeight - 3;
  const left = Math.max(geometry.left - 4, x0);
  const right = Math.min(geometry.right + 4, Math.max(x1, x0 + 1.5));
  const outcome = outcomeOf(table.outcome[row] ?? 0);
  const opacity = mask !== null && mask[row] === 0 ? PALE : 1;
  if (right - left < 3) {
    raster.fillRect(left, y + 1, right - left, height, colors[outcome], opacity);
    if (outcome !== "info") return;
  }
  context.globalAlpha = opacity;
  if (right - left >= 3) paint(pen, outcome, left, y + 1, right - left, height);
  if (outcome === "info") {
    context.fillStyle = colors.info;
    for (let x = right + 2; x < Math.min(nextX, geometry.right) - 2; x += 6)
      context.fillRect(x, y + 1 + height / 2, 2, 1.5);
  }
  if (height >= 11 && right - left > 26)
    fitted(
      context,
      shortText(table, row),
      Math.max(left, geometry.left) + 4,
      y + 1.5 + height / 2,
      right - Math.max(left, geometry.left) - 6,
      outcome === "ok" ? colors.card : colors.text,
    );
  context.globalAlpha = 1;
}

/** Outcomes differ by more than color: failed bars are hollow, and indeterminate bars are pale and outlined. */
function paint(
  { context, colors }: Pen,
  outcome: Outcome,
  x: number,
  y: number,
  width: number,
  height: number,
): void {
  const color = colors[outcome];
  if (outcome === "ok") {
    context.fillStyle = color;
    context.fillRect(x, y, width, height);
    return;
  }
  const alpha = context.globalAlpha;
  context.fillStyle = outcome === "fail" ? colors.card : color;
  context.globalAlpha = outcome === "fail" ? alpha : alpha * 0.4;
  context.fillRect(x, y, width, height);
  context.globalAlpha = alpha;
  context.strokeStyle = color;
  context.lineWidth = 1;
  context.strokeRect(x + 0.5, y + 0.5, width - 1, height - 1);
  if (outcome !== "fail" || height < 6) return;
  context.beginPath();
  context.moveTo(x + 1, y + height - 1);
  context.lineTo(x + Math.min(width - 1, height), y + 1);
  context.stroke();
}

/** Draws many operations in one pixel column, keeping failed and indeterminate outcomes visible. */
function drawColumn(
  { colors, geometry, mask, raster }: Pen,
  { rows, failed, indeterminate }: Track,
  from: number,
  to: number,
  x: number,
  y: number,
): void {
  const failCount = (failed[to] ?? 0) - (failed[from] ?? 0);
  const indeterminateCount = (indeterminate[to] ?? 0) - (indeterminate[from] ?? 0);
  const height = geometry.trackHeight - 3;
  const opacity = mask === null || anyIn(mask, rows, from, to) ? 1 : PALE;
  raster.fillRect(x, y + 1, 1, height, colors.ok, opacity);
  const half = Math.max(2, height * 0.5);
  if (failCount > 0) raster.fillRect(x, y + 1, 1, half, colors.fail, opacity);
  if (indeterminateCount > 0)
    raster.fillRect(x, y + 1 + height * 0.5, 1, half, colors.info, opacity);
}

function anyIn(mask: Uint8Array, rows: Uint32Array, from: number, to: number): boolean {
  for (let at = from; at < to; at++) if (mask[rows[at] ?? 0] === 1) return true;
  return false;
}

function drawFrame(pen: Pen, row: number, y: number): void {
  const { context, geometry, colors, view, table, letters, selected } = pen;
  const x0 = xOf(geometry, view, table.startUs[row] ?? 0);
  const x1 = Math.max(x0 + 3, xOf(geometry, view, table.endUs[row] ?? 0));
  const letter = letters.get(row);
  context.lineWidth = 2;
  context.strokeStyle = row === selected ? colors.text : colors.invalid;
  context.strokeRect(x0 - 1, y, x1 - x0 + 2, geometry.trackHeight - 1);
  if (letter === undefined) return;
  context.font = "bold 12px system-ui, sans-serif";
  context.lineWidth = 4;
  context.strokeStyle = colors.card;
  context.textAlign = "right";
  context.strokeText(letter, x0 - 4, y + geometry.trackHeight / 2);
  context.fillStyle = colors.invalid;
  context.fillText(letter, x0 - 4, y + geometry.trackHeight / 2);
  context.textAlign = "left";
  context.font = FONT;
}

function outcomeOf(code: number): Outcome {
  const name = OUTCOME_NAMES[code] ?? "open";
  return name === "open" ? "info" : name;
}
