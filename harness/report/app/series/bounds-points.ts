import type uPlot from "uplot";
import type { BoundsChart, BoundsPoint } from "../../page/page-facts.ts";
import type { Colors } from "../colors.ts";

/** Draws the observed values of a bounds chart: dots for valid values, crosses for invalid ones. */
export function boundsPointDrawer({
  seen,
  wrong,
}: BoundsChart): (plot: uPlot, colors: Colors) => void {
  return (plot, colors) => {
    const { ctx: context, bbox: box } = plot;
    const size = 3 * devicePixelRatio;
    const placeOf = ([atUs, value]: BoundsPoint): readonly [number, number] => [
      plot.valToPos(atUs / 1e6, "x", true),
      plot.valToPos(value, "y", true),
    ];
    context.save();
    context.beginPath();
    context.rect(box.left, box.top, box.width, box.height);
    context.clip();
    context.fillStyle = colors.ok;
    for (const [x, y] of seen.map(placeOf)) {
      context.fillRect(x - size / 2, y - size / 2, size, size);
    }
    context.lineWidth = 2 * devicePixelRatio;
    context.strokeStyle = colors.invalid;
    for (const [x, y] of wrong.map(placeOf)) {
      context.beginPath();
      context.moveTo(x - size, y - size);
      context.lineTo(x + size, y + size);
      context.moveTo(x - size, y + size);
      context.lineTo(x + size, y - size);
      context.stroke();
    }
    context.restore();
  };
}
