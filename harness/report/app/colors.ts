/** The page's CSS colors in the current color scheme, for drawing on canvases. */
export interface Colors {
  readonly text: string;
  readonly muted: string;
  readonly line: string;
  readonly card: string;
  readonly sunken: string;
  readonly ok: string;
  readonly fail: string;
  readonly info: string;
  readonly invalid: string;
  readonly link: string;
  fault(name: string): string;
}

const COLORED_FAULTS = ["partition", "kill", "pause"];

export function currentColors(): Colors {
  const style = getComputedStyle(document.documentElement);
  const color = (name: string): string => style.getPropertyValue(`--${name}`).trim();
  return {
    text: color("text"),
    muted: color("muted"),
    line: color("line"),
    card: color("card"),
    sunken: color("sunken"),
    ok: color("ok"),
    fail: color("fail"),
    info: color("info"),
    invalid: color("invalid"),
    link: color("link"),
    fault: (name) => color(COLORED_FAULTS.includes(name) ? name : "other"),
  };
}

/** Calls `listener` when the system switches between light and dark mode. Returns an unsubscribe function. */
export function onSchemeChange(listener: () => void): () => void {
  const dark = matchMedia("(prefers-color-scheme: dark)");
  dark.addEventListener("change", listener);
  return () => dark.removeEventListener("change", listener);
}
