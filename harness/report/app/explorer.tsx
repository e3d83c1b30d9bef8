import { useRef } from "preact/hooks";
import { NodeStatePanel } from "./node-state-panel.tsx";
import { OperationList } from "./operation-list.tsx";
import { OperationPanel } from "./operation-panel.tsx";
import { Charts } from "./series/charts.tsx";
import type { Store } from "./store.ts";
import { Timeline } from "./timeline/timeline.tsx";
import { Toolbar } from "./toolbar.tsx";

/** The interactive part of the report. Its panels share one view, cursor and selection. */
export function Explorer({ store }: { readonly store: Store }) {
  const search = useRef<HTMLInputElement>(null);
  const { omissions } = store.facts;
  return (
    <div class="explorer">
      <Toolbar store={store} searchRef={search} />
      <Timeline store={store} onSearch={() => search.current?.focus()} />
      {omissions.length > 0 ? <p class="note">{omissions.join(" ")}</p> : null}
      <OperationPanel store={store} />
      <NodeStatePanel store={store} />
      <OperationList store={store} />
      <Charts store={store} />
    </div>
  );
}
