/** A time range, in microseconds since the start of the run. */
export interface Span {
  readonly fromUs: number;
  readonly toUs: number;
}

/** The shortest range that the view can zoom to. */
const SHORTEST_US = 50;

/** Scales `span` by `factor` around `anchorUs`, clamped to the run. */
export function zoomed(span: Span, factor: number, anchorUs: number, endUs: number): Span {
  const length = span.toUs - span.fromUs;
  const wanted = Math.min(endUs, Math.max(SHORTEST_US, length * factor));
  const share = length === 0 ? 0.5 : (anchorUs - span.fromUs) / length;
  return inside(
    { fromUs: anchorUs - share * wanted, toUs: anchorUs + (1 - share) * wanted },
    endUs,
  );
}

/** Returns the same object if the span cannot move further, which avoids a redraw. */
export function panned(span: Span, byUs: number, endUs: number): Span {
  const moved = inside({ fromUs: span.fromUs + byUs, toUs: span.toUs + byUs }, endUs);
  return moved.fromUs === span.fromUs && moved.toUs === span.toUs ? span : moved;
}

/** Centers the span on `atUs`, unless `atUs` is already visible with a margin. */
export function showing(span: Span, atUs: number, endUs: number): Span {
  const length = span.toUs - span.fromUs;
  const margin = length * 0.1;
  if (atUs >= span.fromUs + margin && atUs <= span.toUs - margin) return span;
  return inside({ fromUs: atUs - length / 2, toUs: atUs + length / 2 }, endUs);
}

/** Adds a margin on both sides of a span. */
export function around({ fromUs, toUs }: Span, endUs: number): Span {
  const margin = Math.max(SHORTEST_US, (toUs - fromUs) * 0.25);
  return inside({ fromUs: fromUs - margin, toUs: toUs + margin }, endUs);
}

export function isWithin(inner: Span, outer: Span): boolean {
  return inner.fromUs >= outer.fromUs && inner.toUs <= outer.toUs;
}

function inside({ fromUs, toUs }: Span, endUs: number): Span {
  const length = Math.min(toUs - fromUs, endUs);
  const from = Math.max(0, Math.min(fromUs, endUs - length));
  return { fromUs: from, toUs: from + length };
}
