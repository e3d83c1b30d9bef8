import { initScrollers } from "./scrollers.ts";

/** Sets up copy buttons, scrolls causal diagrams to their key events, and expands explanations for printing. */
export function initPage(): void {
  document.documentElement.classList.add("scripted");
  initScrollers();
  document.addEventListener("click", ({ target }) => {
    const button = target instanceof Element ? target.closest("button.copy") : null;
    if (button) void copy(button);
  });
  for (const drawing of document.querySelectorAll(".drawing.causal"))
    drawing.scrollLeft = startOf(drawing);
  let folded: HTMLDetailsElement[] = [];
  addEventListener("beforeprint", () => {
    // The plan, logs and evidence fill dozens of pages, so they print only if the reader expanded them.
    folded = [...document.querySelectorAll<HTMLDetailsElement>(".proof details:not([open])")];
    for (const details of folded) details.open = true;
  });
  addEventListener("afterprint", () => {
    for (const details of folded) details.open = false;
  });
}

async function copy(button: Element): Promise<void> {
  const code = button.parentElement?.querySelector("code");
  if (!code) return;
  try {
    await navigator.clipboard.writeText(code.textContent ?? "");
    button.textContent = "Copied";
  } catch {
    getSelection()?.selectAllChildren(code);
    button.textContent = "Selected";
  }
  setTimeout(() => {
    button.textContent = "Copy";
  }, 1500);
}

/** Space to leave before a bar that is wider than the viewport, because its label is at its left end. */
const MARGIN_PX = 40;

/**
 * The initial scroll position: the highlighted operation with the most lost messages nearby, or the last one in a tie.
 * Without highlights, a causal trace opens at its end (the violation) and a message diagram at its start.
 */
function startOf(drawing: Element): number {
  const marks = spansIn(drawing, ".causal-marked");
  if (marks.length === 0) return drawing.closest("#messages") ? 0 : drawing.scrollWidth;
  const half = drawing.clientWidth / 2;
  const losses = spansIn(drawing, ".causal-lost");
  const lossesBeside = (mark: Span): number =>
    losses.filter(({ middle }) => Math.abs(middle - mark.middle) < half).length;
  const best = marks.reduce((a, b) => (lossesBeside(b) >= lossesBeside(a) ? b : a));
  return Math.min(best.middle - half, best.left - MARGIN_PX);
}

interface Span {
  readonly left: number;
  readonly middle: number;
}

function spansIn(drawing: Element, selector: string): readonly Span[] {
  const origin = drawing.getBoundingClientRect().left;
  return [...drawing.querySelectorAll(selector)].map((element) => {
    const box = element.getBoundingClientRect();
    const left = box.left - origin;
    return { left, middle: left + box.width / 2 };
  });
}
