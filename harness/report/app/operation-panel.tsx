import { lineOf } from "../../core/history/op.ts";
import { OUTCOME_NAMES } from "../page/operation-table.ts";
import type { PageWindow } from "../page/page-facts.ts";
import { letterOf } from "../text/letters.ts";
import { type Store, useViewState } from "./store.ts";
import { shortText, spanText } from "./timeline/operation-text.ts";

/** Details of the selected operation and its role in the counterexample. */
export function OperationPanel({ store }: { readonly store: Store }) {
  const { selected, finding } = useViewState(store, (state) => state);
  return (
    <div class="selection" aria-live="polite">
      {selected === null ? (
        <p class="muted">Select an operation in the timeline or the list to see its details.</p>
      ) : (
        <SelectedOperation store={store} row={selected} finding={finding} />
      )}
    </div>
  );
}

interface SelectedOperationProps {
  readonly store: Store;
  readonly row: number;
  readonly finding: number;
}

function SelectedOperation({ store: { table, facts }, row, finding }: SelectedOperationProps) {
  const { names } = table;
  const own = facts.findings[finding];
  const place = own?.rows.indexOf(row) ?? -1;
  const during = facts.windows.filter((window) =>
    overlaps(window, table.startUs[row] ?? 0, table.endUs[row] ?? 0),
  );
  const outcome = OUTCOME_NAMES[table.outcome[row] ?? 0] ?? "open";
  return (
    <>
      <p>
        {place >= 0 ? <b class="letter-badge">{letterOf(place)}</b> : null}{" "}
        <code>{shortText(table, row)}</code>{" "}
        <span class={`outcome-word ${outcome}`}>{outcome}</span>
      </p>
      <p class="muted">
        process {table.process[row]}
        {names.node[table.node[row] ?? 0] ? ` on ${names.node[table.node[row] ?? 0]}` : ""} ·{" "}
        {spanText(table, row)} · line {lineOf({ index: table.index[row] ?? 0 })}
      </p>
      {place >= 0 && own?.stuck === row ? (
        <p class="stuck">This operation has no valid position in the order: {own.steps.at(-1)}</p>
      ) : null}
      {during.length > 0 ? (
        <p class="muted">
          During {during.map(({ fault, description }) => `${fault} ${description}`).join("; ")}
        </p>
      ) : null}
    </>
  );
}

function overlaps({ fromUs, toUs }: PageWindow, startUs: number, endUs: number): boolean {
  return fromUs <= endUs && (toUs ?? Infinity) >= startUs;
}
