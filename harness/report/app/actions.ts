import type { Store } from "./store.ts";
import { firstFrom } from "./timeline/lanes.ts";
import { around, panned, type Span, showing, zoomed } from "./timeline/view.ts";

/** Selects an operation and scrolls it into view. */
export function select(store: Store, row: number): void {
  const { table, facts, state } = store;
  const startUs = table.startUs[row] ?? 0;
  store.set({
    selected: row,
    cursorUs: startUs,
    view: showing(state.view, startUs, facts.endUs),
  });
}

export function zoom(store: Store, factor: number, anchorUs?: number): void {
  const { state, facts } = store;
  const { fromUs, toUs } = state.view;
  store.set({ view: zoomed(state.view, factor, anchorUs ?? (fromUs + toUs) / 2, facts.endUs) });
}

/** Pans the view by a fraction of its length. */
export function pan(store: Store, share: number): void {
  const { state, facts } = store;
  const { fromUs, toUs } = state.view;
  store.set({ view: panned(state.view, share * (toUs - fromUs), facts.endUs) });
}

export function showAll(store: Store): void {
  store.set({ view: store.whole, chartSpan: store.whole });
}

/** How much time to show before a finding that has no operations. */
const LEAD_US = 1_000_000;

/** Zooms to a finding's operations, or to its time if it has none. */
export function showFinding(store: Store, finding: number): void {
  const span = spanOfFinding(store, finding);
  if (span) store.set({ finding, view: around(span, store.facts.endUs) });
}

function spanOfFinding({ table, facts }: Store, finding: number): Span | null {
  const { atUs = null, rows = [] } = facts.findings[finding] ?? {};
  if (rows.length === 0)
    return atUs === null ? null : { fromUs: Math.max(0, atUs - LEAD_US), toUs: atUs };
  let [fromUs, toUs] = [Number.POSITIVE_INFINITY, 0];
  for (const row of rows) {
    fromUs = Math.min(fromUs, table.startUs[row] ?? 0);
    toUs = Math.max(toUs, table.endUs[row] ?? 0);
  }
  return { fromUs, toUs };
}

/** Selects the finding's next operation, or the previous one if `by` is -1. */
export function stepThroughFinding(store: Store, by: 1 | -1): void {
  const { facts, state } = store;
  const rows = facts.findings[state.finding]?.rows ?? [];
  if (rows.length === 0) return;
  const at = state.selected === null ? -1 : rows.indexOf(state.selected);
  const next = at < 0 ? (by > 0 ? 0 : rows.length - 1) : (at + by + rows.length) % rows.length;
  select(store, rows[next] ?? 0);
}

/** Jumps to the next fault that starts after the cursor (or the view's center), wrapping around at the end. */
export function nextFault(store: Store): void {
  const { facts, state } = store;
  const starts = facts.windows.map(({ fromUs }) => fromUs).sort((left, right) => left - right);
  const [first] = starts;
  if (first === undefined) return;
  const { fromUs, toUs } = state.view;
  const here = state.cursorUs ?? (fromUs + toUs) / 2;
  const next = starts.find((start) => start > here) ?? first;
  store.set({ cursorUs: next, view: showing(state.view, next, facts.endUs) });
}

/** Selects the next operation that matches the filter, in invocation order. */
export function stepMatch(store: Store, mask: Uint8Array | null, by: 1 | -1): void {
  const { table, state } = store;
  const order = Uint32Array.from({ length: table.count }, (_, row) => row);
  const start =
    state.selected ?? firstFrom(table.startUs, order, state.view.fromUs) - (by > 0 ? 1 : 0);
  for (let row = start + by; row >= 0 && row < table.count; row += by)
    if (mask === null || mask[row] === 1) {
      select(store, row);
      return;
    }
}
