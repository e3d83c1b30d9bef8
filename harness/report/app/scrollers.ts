/** Elements whose content can overflow. */
export const SCROLLERS = "pre, .table-box, .drawing";
const FOCUS_ATTRIBUTES = ["tabindex", "role", "aria-label"];

/**
 * Makes overflowing elements keyboard-focusable, now and after each toggle or window resize. Elements that do not
 * overflow stay out of the tab order.
 */
export function initScrollers(): void {
  makeScrollersFocusable();
  document.addEventListener("toggle", makeScrollersFocusable, true);
  addEventListener("resize", makeScrollersFocusable);
}

function makeScrollersFocusable(): void {
  for (const box of document.querySelectorAll<HTMLElement>(SCROLLERS)) {
    const isWider = box.scrollWidth > box.clientWidth + 1;
    const isHigher = box.scrollHeight > box.clientHeight + 1;
    if (box.hasAttribute("tabindex") || (!isWider && !isHigher)) continue;
    box.tabIndex = 0;
    box.setAttribute("role", "region");
    box.setAttribute("aria-label", nameOf(box));
  }
}

/** Copies focus attributes from `shown` to its replacement `next`, so that keyboard users keep their place. */
export function copyFocusAttributes(shown: Element, next: Element): void {
  for (const name of FOCUS_ATTRIBUTES) {
    const value = shown.getAttribute(name);
    if (value !== null) next.setAttribute(name, value);
  }
}

/** An accessible name, taken from the nearest caption, summary or heading. */
function nameOf(box: HTMLElement): string {
  const named =
    box.querySelector("caption") ??
    box.closest("details")?.querySelector("summary") ??
    box.closest("section")?.querySelector("h2");
  return named?.textContent?.trim() || "Details";
}
