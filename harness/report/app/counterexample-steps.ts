import { letterOf } from "../text/letters.ts";
import { select, showFinding, stepThroughFinding } from "./actions.ts";
import type { Store } from "./store.ts";

/** Adds buttons to the statically rendered counterexamples for stepping through their operations. */
export function initCounterexamples(store: Store): void {
  for (const element of document.querySelectorAll<HTMLElement>("[data-proof]")) {
    const finding = Number(element.dataset.proof);
    const { atUs = null, rows = [] } = store.facts.findings[finding] ?? {};
    if (rows.length === 0 && atUs === null) continue;
    const steps = [
      button("‹ previous", () => walk(store, finding, -1)),
      button("next ›", () => walk(store, finding, 1)),
    ];
    element.querySelector(".proof-walk")?.replaceChildren(
      ...(rows.length === 0 ? [] : steps),
      button("show in timeline", () => {
        showFinding(store, finding);
        if (rows.length === 0) store.set({ cursorUs: atUs });
        document.getElementById("timeline")?.scrollIntoView({ block: "start" });
      }),
    );
    for (const line of element.querySelectorAll<HTMLElement>("tr[data-at]")) {
      const row = rows[Number(line.dataset.at)];
      if (row !== undefined) line.addEventListener("click", () => choose(store, finding, row));
    }
  }
  store.subscribe(() => highlightSelected(store));
}

function walk(store: Store, finding: number, by: 1 | -1): void {
  if (store.state.finding !== finding) store.set({ selected: null });
  showFinding(store, finding);
  stepThroughFinding(store, by);
}

function choose(store: Store, finding: number, row: number): void {
  showFinding(store, finding);
  select(store, row);
}

/** Highlights the selected operation in its counterexample's tables, diagrams and steps. */
function highlightSelected({ state, facts }: Store): void {
  for (const element of document.querySelectorAll<HTMLElement>("[data-proof]")) {
    const rows = facts.findings[Number(element.dataset.proof)]?.rows ?? [];
    const at = state.selected === null ? -1 : rows.indexOf(state.selected);
    for (const part of element.querySelectorAll<HTMLElement>("[data-at]"))
      part.classList.toggle("chosen", at >= 0 && Number(part.dataset.at) === at);
    const status = element.querySelector(".proof-said");
    if (status) status.textContent = at < 0 ? "" : `${letterOf(at)}: ${at + 1} of ${rows.length}`;
  }
}

function button(text: string, press: () => void): HTMLButtonElement {
  const element = document.createElement("button");
  element.type = "button";
  element.textContent = text;
  element.addEventListener("click", press);
  return element;
}
