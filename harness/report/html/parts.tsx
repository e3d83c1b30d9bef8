import type { ComponentChildren } from "preact";
import type { Validity } from "../../core/verdict.ts";
import { headlineOf } from "../facts/headline.ts";
import { clip, oneLine, parted, plainLines } from "../text/visible.ts";

interface SectionProps {
  /** For links to it. */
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
  /** Names the colours: `valid`, `invalid`, `unknown`, `trouble`, `none`. */
  readonly tone: string;
  readonly sign: string;
  readonly children: ComponentChildren;
}

/** What a page says first of all, with its heading, under a sign and in a colour. */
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

/** A word as sign and colour too. */
export function Badge({ tone, sign, children }: MarkProps) {
  return (
    <span class={`badge tone-${tone}`}>
      <span aria-hidden="true">{sign}</span> {children}
    </span>
  );
}

interface ValidityBadgeProps {
  readonly valid: Validity;
  /** What the verdict is called here instead of valid, invalid and unknown. */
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

/** A few figures that everybody looks for. */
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
  /** What is shown at once. */
  readonly chars?: number;
}

/** More than this of one text is for files. */
const MOST_CHARS = 2_500;

/** A text of any length on one line or a few: what is too much at first sight can be opened. Stands where a block may stand. */
export function LongText({ text, chars = 400 }: LongTextProps) {
  const { head, rest } = parted(text, chars);
  const shown = oneLine(head, MOST_CHARS);
  if (rest === "") return <>{shown}</>;
  return (
    <details class="long-text">
      <summary>
        {shown} <span class="more">… more</span>
      </summary>
      {plainLines(clip(rest, MOST_CHARS), MOST_CHARS).map((line, at) => (
        <p key={at}>{line}</p>
      ))}
    </details>
  );
}

interface CommandProps {
  /** What it does, where that is not plain. */
  readonly caption?: string;
  readonly command: string;
}

/** A command in a box of its own. The button works where scripts do. */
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

/** Browsers end lines after hyphens: of `--seed`, the name would stand alone. */
function unbroken(part: string, at: number) {
  return part.startsWith("--") ? (
    <span key={at} class="flag">
      {part}
    </span>
  ) : (
    part
  );
}

/** Sentences on what a drawing or list leaves out. */
export function Notes({ notes }: { readonly notes: readonly string[] }) {
  if (notes.length === 0) return null;
  return <p class="note">{notes.join(" ")}</p>;
}
