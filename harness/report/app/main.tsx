import { render } from "preact";
import type { RunEntry } from "../../core/verdicts/run-entry.ts";
import { decodeTable } from "../page/decode-table.ts";
import type { PageFacts } from "../page/page-facts.ts";
import "./style.css";
import { showFinding } from "./actions.ts";
import { initCounterexamples } from "./counterexample-steps.ts";
import { Explorer } from "./explorer.tsx";
import { readHash, writeHash } from "./hash.ts";
import { pollServer } from "./live.ts";
import { initPage } from "./page.ts";
import { refreshStatic } from "./refresh-static.ts";
import { RunsApp } from "./runs/runs-app.tsx";
import { Store } from "./store.ts";
import { around } from "./timeline/view.ts";

initPage();
void start();

/** Starts the run explorer or the run index, if the page has one. */
async function start(): Promise<void> {
  const explorer = document.getElementById("explorer");
  const runs = document.getElementById("runs-app");
  if (explorer) await startExplorer(explorer);
  if (runs) await showRuns(runs, document);
  if (runs) pollServer((page) => showRuns(runs, page));
  if (!explorer && !runs) pollServer(waitForOperations);
}

async function showRuns(host: HTMLElement, page: Document): Promise<void> {
  const runs = await readJsonBlock<readonly RunEntry[]>("runs", page);
  document.documentElement.classList.add("explorable");
  render(<RunsApp runs={runs} />, host);
}

/** A run with no operations yet has no explorer container, so reload the page once it has one. */
async function waitForOperations(page: Document): Promise<void> {
  if (page.getElementById("explorer")) location.reload();
  else refreshStatic(page);
}

async function startExplorer(host: HTMLElement): Promise<void> {
  const store = await storeOf(document);
  showFinding(store, 0);
  const { endUs, findings, openingNs: span } = store.facts;
  if (span) store.set({ view: around({ fromUs: span[0] / 1e3, toUs: span[1] / 1e3 }, endUs) });
  store.set(readHash(store.facts));
  const row = findings[0]?.stuck ?? findings[0]?.rows.at(-1);
  if (row !== undefined) store.set({ cursorUs: store.table.startUs[row] ?? 0 });
  else store.set({ cursorUs: findings[0]?.atUs ?? null });
  document.documentElement.classList.add("explorable");
  render(<Explorer store={store} />, host);
  performance.mark("interactive");
  initCounterexamples(store);
  writeHash(store);
  let shown = store;
  pollServer(async (page) => {
    const next = await storeOf(page);
    next.set(carriedOverState(shown, next));
    shown = next;
    writeHash(next);
    render(<Explorer store={next} />, host);
    refreshStatic(page);
  });
}

async function storeOf(page: Document): Promise<Store> {
  const facts = await readJsonBlock<PageFacts>("facts", page);
  const table = decodeTable(await readBlock("operations", page), facts.endUs);
  const view = { fromUs: 0, toUs: facts.endUs };
  return new Store(table, facts, {
    view,
    chartSpan: view,
    laneMode: "process",
    query: "",
    selected: null,
    cursorUs: null,
    finding: 0,
  });
}

/** Carries the view state over to a run that has grown. A view of the entire run grows with it. */
function carriedOverState({ state, facts }: Store, next: Store): Store["state"] {
  const isAll = state.view.fromUs === 0 && state.view.toUs === facts.endUs;
  return { ...state, view: isAll ? next.whole : state.view, chartSpan: next.whole };
}

/** Decodes one of the page's data blocks, which are deflated and base64-encoded. */
async function readBlock(id: string, page: Document): Promise<Uint8Array> {
  const base64 = page.getElementById(id)?.textContent ?? "";
  const packed = Uint8Array.from(atob(base64.trim()), (character) => character.charCodeAt(0));
  const stream = new Blob([packed]).stream().pipeThrough(new DecompressionStream("deflate"));
  return new Uint8Array(await new Response(stream).arrayBuffer());
}

async function readJsonBlock<T>(id: string, page: Document): Promise<T> {
  return JSON.parse(new TextDecoder().decode(await readBlock(id, page))) as T;
}
