import type { Ref } from "preact";
import { useMemo } from "preact/hooks";
import { countOf, countText, durationText } from "../../core/text/numbers.ts";
import { nextFault, pan, showAll, showFinding, stepMatch, zoom } from "./actions.ts";
import { matches } from "./search.ts";
import { type Store, useViewState } from "./store.ts";
import { LANE_MODES } from "./timeline/lanes.ts";
import { KEYS } from "./timeline/timeline-keys.ts";

const OUTCOMES = [
  ["ok", "ok"],
  ["fail", "failed"],
  ["info", "indeterminate"],
  ["open", "never completed"],
] as const;

interface ToolbarProps {
  readonly store: Store;
  readonly searchRef: Ref<HTMLInputElement>;
}

/** Controls for filtering, lane grouping and zoom. */
export function Toolbar({ store, searchRef }: ToolbarProps) {
  return (
    <div class="toolbar">
      <Search store={store} searchRef={searchRef} />
      <LaneChoice store={store} />
      <ZoomButtons store={store} />
      <details class="keys">
        <summary>Keyboard shortcuts</summary>
        <dl>
          {KEYS.map(([keys, does]) => (
            <div key={keys}>
              <dt>
                <kbd>{keys}</kbd>
              </dt>
              <dd>{does}</dd>
            </div>
          ))}
        </dl>
        <p>Shortcuts work while the timeline has focus. Scroll to zoom and drag to pan.</p>
      </details>
    </div>
  );
}

function Search({ store, searchRef }: ToolbarProps) {
  const query = useViewState(store, (state) => state.query);
  const mask = useMemo(() => matches(store.table, query), [store, query]);
  const count = useMemo(() => mask?.reduce((sum, bit) => sum + bit, 0) ?? null, [mask]);
  return (
    <div class="search">
      <input
        ref={searchRef}
        type="search"
        value={query}
        aria-label="Filter operations"
        placeholder="Filter: read key:k3 node:n2 is:info -timeout"
        onInput={(event) => store.set({ query: event.currentTarget.value })}
        onKeyDown={(event) => {
          if (event.key === "Enter") stepMatch(store, mask, event.shiftKey ? -1 : 1);
          if (event.key === "Escape") store.set({ query: "" });
        }}
      />
      <span class="chips">
        {OUTCOMES.map(([outcome, name]) => (
          <button
            key={outcome}
            type="button"
            class={`chip chip-${outcome}`}
            aria-pressed={words(query).includes(`is:${outcome}`)}
            onClick={() => store.set({ query: toggled(query, outcome) })}
          >
            {name}
          </button>
        ))}
      </span>
      <output class="muted" aria-live="polite">
        {count === null
          ? countOf(store.table.count, "operation")
          : `${countText(count)} of ${countOf(store.table.count, "operation")}`}
      </output>
    </div>
  );
}

function words(query: string): readonly string[] {
  return query.split(/\s+/).filter((word) => word !== "");
}

/** Keeps at most one outcome filter, because no operation matches two. */
function toggled(query: string, outcome: string): string {
  const word = `is:${outcome}`;
  const others = words(query).filter((each) => !each.startsWith("is:"));
  return (words(query).includes(word) ? others : [...others, word]).join(" ");
}

function LaneChoice({ store }: { readonly store: Store }) {
  const mode = useViewState(store, ({ laneMode }) => laneMode);
  return (
    <fieldset class="segments">
      <legend>Lanes</legend>
      {LANE_MODES.map((each) => (
        <button
          key={each}
          type="button"
          aria-pressed={each === mode}
          onClick={() => store.set({ laneMode: each })}
        >
          {each}
        </button>
      ))}
    </fieldset>
  );
}

function ZoomButtons({ store }: { readonly store: Store }) {
  const { view, finding } = useViewState(store, (state) => state);
  const hasFinding = (store.facts.findings[finding]?.atUs ?? null) !== null;
  return (
    <fieldset class="segments" aria-label="View">
      <span class="span-text muted">{durationText(1_000 * (view.toUs - view.fromUs))}</span>
      <button type="button" aria-label="Earlier" onClick={() => pan(store, -0.5)}>
        ←
      </button>
      <button type="button" aria-label="Later" onClick={() => pan(store, 0.5)}>
        →
      </button>
      <button type="button" aria-label="Zoom in" onClick={() => zoom(store, 0.5)}>
        +
      </button>
      <button type="button" aria-label="Zoom out" onClick={() => zoom(store, 2)}>
        −
      </button>
      <button type="button" onClick={() => showAll(store)}>
        entire run
      </button>
      {hasFinding ? (
        <button type="button" onClick={() => showFinding(store, finding)}>
          violation
        </button>
      ) : null}
      {store.facts.windows.length > 0 ? (
        <button type="button" onClick={() => nextFault(store)}>
          next fault
        </button>
      ) : null}
    </fieldset>
  );
}
