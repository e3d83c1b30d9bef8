import type { ComponentChildren } from "preact";
import { clip, oneLine, plainLines, splitPreview } from "../../core/text/visible.ts";
import type { Validity } from "../../core/verdicts/verdict.ts";
import { headlineOf } from "../facts/headline.ts";

interface SectionProps {
  /** The section's link target. */
  readonly id: string;
  readonly title: string;
  readonly children: ComponentChildren;
}

export function Section({ id, title, children }: SectionProps) {
  return (
    <section id={id} aria-labelledby={`${id}-title`}>
      <h2 id={`${id}-title`}>{title}</h2>
      {children}
    </section>
  );
}

interface MarkProps {
  /** Selects the colors: `valid`, `invalid`, `unknown`, `error` or `none`. */
  readonly tone: string;
  readonly sign: string;
  readonly children: ComponentChildren;
}

/** The banner at the top of a page, with a status symbol and color. */
export function Headline({ tone, sign, children }: MarkProps) {
  return (
    <header class={`headline tone-${tone}`}>
      <p class="sign" aria-hidden="true">
        {sign}
      </p>
      <div class="headline-text">{children}</div>
    </header>
  );
}

/** A status label with a symbol and color. */
export function Badge({ tone, sign, children }: MarkProps) {
  return (
    <span class={`badge tone-${tone}`}>
      <span aria-hidden="true">{sign}</span> {children}
    </span>
  );
}

interface ValidityBadgeProps {
  readonly valid: Validity;
  /** Replaces the default label (VALID, INVALID or UNKNOWN). */
  readonly word?: string;
}

export function ValidityBadge({ valid, word }: ValidityBadgeProps) {
  const { sign, tone, word: usual } = headlineOf(valid);
  return (
    <Badge tone={tone} sign={sign}>
      {word ?? usual}
    </Badge>
  );
}

interface TilesProps {
  readonly tiles: readonly (readonly [name: string, figure: string])[];
}

/** A row of key statistics. */
export function Tiles({ tiles }: TilesProps) {
  return (
    <dl class="tiles">
      {tiles.map(([name, figure]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{figure}</dd>
        </div>
      ))}
    </dl>
  );
}

interface LongTextProps {
  readonly text: string;
  /** The number of characters that are shown before the text is expanded. */
  readonly chars?: number;
}

/** Longer text is truncated. The run's files have it in full. */
const MAX_CHARS = 2_500;

/** Shows the start of a text and lets the reader expand the rest. Use it only where a block element is valid. */
export function LongText({ text, chars = 400 }: LongTextProps) {
  const { head, rest } = splitPreview(text, chars);
  const shown = oneLine(head, MAX_CHARS);
  if (rest === "") return <>{shown}</>;
  return (
    <details class="long-text">
      <summary>
        {shown} <span class="more">… more</span>
      </summary>
      {plainLines(clip(rest, MAX_CHARS), MAX_CHARS).map((line, at) => (
        <p key={at}>{line}</p>
      ))}
    </details>
  );
}

interface CommandProps {
  /** Describes the command if its purpose is not obvious. */
  readonly caption?: string;
  readonly command: string;
}

/** A command in a box. The Copy button requires JavaScript. */
export function Command({ caption, command }: CommandProps) {
  return (
    <figure class="command">
      {caption === undefined ? null : <figcaption>{caption}</figcaption>}
      <div class="command-box">
        <code>{command.split(/(?<= )(--\S+)/).map(unbroken)}</code>
        <button type="button" class="copy">
          Copy
        </button>
      </div>
    </figure>
  );
}

/** Prevents browsers from breaking a line after the hyphens of a flag such as `--seed`. */
function unbroken(part: string, at: number) {
  return part.startsWith("--") ? (
    <span key={at} class="flag">
      {part}
    </span>
  ) : (
    part
  );
}

/** Footnotes about what a diagram or list omits. */
export function Notes({ notes }: { readonly notes: readonly string[] }) {
  if (notes.length === 0) return null;
  return <p class="note">{notes.join(" ")}</p>;
}
