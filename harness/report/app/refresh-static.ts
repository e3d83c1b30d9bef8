import { copyFocusAttributes, SCROLLERS } from "./scrollers.ts";

/** Elements that the reader can expand or scroll. */
const PLACES = `details, ${SCROLLERS}`;

/**
 * Replaces the page's static sections with newer versions, preserving expanded state and scroll positions. Skips the
 * timeline, which the app renders.
 */
export function refreshStatic(page: Document): void {
  document.title = page.title;
  for (const next of page.querySelectorAll("main > header, main > section:not(#timeline)")) {
    const shown = document.querySelector(next.id === "" ? "main > header" : `#${next.id}`);
    if (shown) refresh(shown, next);
  }
}

function refresh(shown: Element, next: Element): void {
  const places = [...shown.querySelectorAll<HTMLElement>(PLACES)];
  const nextPlaces = [...next.querySelectorAll<HTMLElement>(PLACES)];
  for (const [at, place] of nextPlaces.entries()) {
    const before = places[at];
    if (before) copyFocusAttributes(before, place);
    if (place instanceof HTMLDetailsElement) place.open = before?.hasAttribute("open") ?? false;
  }
  if (shown.isEqualNode(next)) return;
  const tops = places.map(({ scrollTop }) => scrollTop);
  shown.replaceWith(next);
  for (const [at, place] of nextPlaces.entries()) place.scrollTop = tops[at] ?? 0;
}
