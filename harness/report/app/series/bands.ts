import type uPlot from "uplot";
import type { Colors } from "../colors.ts";
import type { Store } from "../store.ts";

const OPACITY = 0.12;

/** Draws fault windows behind a chart, as in the timeline. */
export function drawBands(plot: uPlot, { facts }: Store, colors: Colors): void {
  const { ctx: context, bbox: box } = plot;
  context.save();
  context.beginPath();
  context.rect(box.left, box.top, box.width, box.height);
  context.clip();
  context.globalAlpha = OPACITY;
  for (const { fault, fromUs, toUs } of facts.windows) {
    const x0 = plot.valToPos(fromUs / 1e6, "x", true);
    const x1 = plot.valToPos((toUs ?? facts.endUs) / 1e6, "x", true);
    context.fillStyle = colors.fault(fault);
    context.fillRect(x0, box.top, Math.max(1, x1 - x0), box.height);
  }
  context.restore();
}

/** Outlines the timeline's visible range, if it is only part of the chart, and marks the violation's time. */
export function drawViewMarkers(plot: uPlot, { facts, state }: Store, colors: Colors): void {
  const { ctx: context, bbox: box } = plot;
  const { chartSpan, finding, view } = state;
  const xOf = (timeUs: number): number => plot.valToPos(timeUs / 1e6, "x", true);
  context.save();
  context.lineWidth = devicePixelRatio;
  context.setLineDash([]);
  if (view.toUs - view.fromUs < 0.99 * (chartSpan.toUs - chartSpan.fromUs)) {
    const [x0, x1] = [xOf(view.fromUs), xOf(view.toUs)];
    context.strokeStyle = colors.link;
    context.strokeRect(x0 - 1, box.top, Math.max(3, x1 - x0 + 2), box.height);
  }
  const atUs = facts.findings[finding]?.atUs ?? null;
  if (atUs !== null && atUs >= chartSpan.fromUs && atUs <= chartSpan.toUs) {
    context.fillStyle = colors.invalid;
    const size = 5 * devicePixelRatio;
    const x = xOf(atUs);
    context.beginPath();
    context.moveTo(x - size, box.top - size);
    context.lineTo(x + size, box.top - size);
    context.lineTo(x, box.top + size / 2);
    context.fill();
  }
  context.restore();
}
