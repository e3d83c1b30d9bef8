import type { PageFacts } from "../page/page-facts.ts";
import type { Store, ViewState } from "./store.ts";
import { LANE_MODES } from "./timeline/lanes.ts";

const SETTLE_MS = 300;

/** Reads the view state from the URL fragment: `#q=key:k3&lanes=node&from=1200000&to=1300000`. */
export function readHash({ endUs }: PageFacts): Partial<ViewState> {
  const params = new URLSearchParams(location.hash.slice(1));
  const laneMode = LANE_MODES.find((mode) => mode === params.get("lanes"));
  const [fromUs, toUs] = [Number(params.get("from")), Number(params.get("to"))];
  return {
    ...(params.has("q") && { query: params.get("q") ?? "" }),
    ...(laneMode && { laneMode }),
    ...(toUs > fromUs && fromUs >= 0 && toUs <= endUs && { view: { fromUs, toUs } }),
  };
}

/** Keeps the URL fragment in sync with the view, so that the link can be shared. */
export function writeHash(store: Store): void {
  let timer: ReturnType<typeof setTimeout> | undefined;
  let shown = store.state;
  store.subscribe(() => {
    const { state } = store;
    const isSame =
      state.view === shown.view && state.query === shown.query && state.laneMode === shown.laneMode;
    if (isSame) return;
    shown = state;
    clearTimeout(timer);
    timer = setTimeout(() => history.replaceState(null, "", `#${hashOf(state)}`), SETTLE_MS);
  });
}

function hashOf({ query, laneMode, view }: ViewState): string {
  const params = new URLSearchParams();
  if (query !== "") params.set("q", query);
  params.set("lanes", laneMode);
  params.set("from", String(Math.round(view.fromUs)));
  params.set("to", String(Math.round(view.toUs)));
  return params.toString();
}
