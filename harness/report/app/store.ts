import { useEffect, useState } from "preact/hooks";
import type { OperationTable } from "../page/operation-table.ts";
import type { PageFacts } from "../page/page-facts.ts";
import type { LaneMode } from "./timeline/lanes.ts";
import { isWithin, type Span } from "./timeline/view.ts";

/** The view state, shared by all components of the page. */
export interface ViewState {
  readonly view: Span;
  /** The range that the charts show: the entire run or a zoomed range. It always contains `view`. */
  readonly chartSpan: Span;
  readonly laneMode: LaneMode;
  readonly query: string;
  /** The selected row of the operation table. */
  readonly selected: number | null;
  /** The time of the shared cursor. */
  readonly cursorUs: number | null;
  /** The index of the current finding. */
  readonly finding: number;
}

/** Holds the page's data and its view state. */
export class Store {
  readonly table: OperationTable;
  readonly facts: PageFacts;
  #state: ViewState;
  readonly #listeners = new Set<() => void>();

  constructor(table: OperationTable, facts: PageFacts, state: ViewState) {
    this.table = table;
    this.facts = facts;
    this.#state = state;
  }

  /** The time span of the entire run. */
  get whole(): Span {
    return { fromUs: 0, toUs: this.facts.endUs };
  }

  get state(): ViewState {
    return this.#state;
  }

  set(change: Partial<ViewState>): void {
    const aspects = Object.keys(change) as (keyof ViewState)[];
    if (aspects.every((aspect) => change[aspect] === this.#state[aspect])) return;
    const state = { ...this.#state, ...change };
    const chartSpan = isWithin(state.view, state.chartSpan) ? state.chartSpan : this.whole;
    this.#state = { ...state, chartSpan };
    for (const listener of this.#listeners) listener();
  }

  /** Calls `listener` after each change. Returns an unsubscribe function. */
  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }
}

/** Selects part of the view state. The component re-renders only when that part changes. */
export function useViewState<T>(store: Store, pick: (state: ViewState) => T): T {
  const [value, setValue] = useState(() => pick(store.state));
  useEffect(() => {
    const follow = (): void => setValue(() => pick(store.state));
    follow();
    return store.subscribe(follow);
  }, [store]);
  return value;
}
