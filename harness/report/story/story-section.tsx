import type { Frame } from "../../core/history/trace.ts";
import { oneLine } from "../../core/text/visible.ts";
import type { Band } from "../facts/leader-terms.ts";
import { CounterexampleDrawing } from "../html/counterexample-drawing.tsx";
import { Notes, Section } from "../html/parts.tsx";
import { framesText, type Remark, type Step } from "./step.ts";
import type { Story } from "./story.ts";
import { leadersText, secondsText } from "./story-lines.ts";

export const STORY_ROWS = 20;
const TEXT_CHARS = 300;
const RACE_NOTE = "The two columns are requests that ran at the same time.";
const CODE_NOTE = "Open a line of code to see its context.";
const EVENT_NOTE = "To stop at a step in a debugger, pass its number to replay --break-at.";

interface StoryProps {
  readonly id: string;
  readonly title: string;
  readonly story: Story;
  /** The faults and leaders to draw above the steps. Null for no diagram. */
  readonly bands: readonly Band[] | null;
}

/** The events that caused the violation. In a race, each of the two requests has a column. */
export function StorySection({ bands, id, story, title }: StoryProps) {
  const { finding, race, spanNs, steps } = story;
  const windows = (bands ?? []).filter(({ fromNs }) => fromNs <= (spanNs?.[1] ?? 0));
  const operations = (finding?.operations ?? []).filter(({ invoke }) =>
    steps.some((it) => it.operation === invoke.index && invoke.time <= (spanNs?.[1] ?? 0)),
  );
  const sideOf = ({ operation }: Step): string =>
    race === null || operation === null ? "" : (["left", "right"][race.indexOf(operation)] ?? "");
  const notes = [
    ...(race ? [RACE_NOTE] : []),
    ...(steps.some(({ frames }) => frames.length > 0) ? [CODE_NOTE] : []),
    ...(steps.some(({ event }) => event !== null) ? [EVENT_NOTE] : []),
  ];
  return (
    <Section id={id} title={title}>
      {bands && spanNs && (
        <CounterexampleDrawing operations={operations} spanNs={spanNs} windows={windows} />
      )}
      <ol class="story">
        {steps.map((step, at) => (
          <li key={at} class={`story-${step.kind}`}>
            <span class="story-time">
              {secondsText(step.atUs)}
              {step.event !== null && <small> #{step.event}</small>}
              {step.leaders && ` ${leadersText(step)}`}
            </span>
            <b>{oneLine(step.who, 40)}</b>
            <div class={`story-what ${sideOf(step)}`}>
              {[step, ...step.remarks].map((remark, index) => (
                <Told key={index} remark={remark} />
              ))}
            </div>
          </li>
        ))}
      </ol>
      <Notes notes={notes} />
    </Section>
  );
}

function Told({ remark: { frames, stack, text } }: { readonly remark: Remark }) {
  const [first] = frames;
  return (
    <>
      <p>{oneLine(text, TEXT_CHARS)}</p>
      {first && (
        <details>
          <summary>
            <span class="muted">{oneLine(framesText(frames), TEXT_CHARS)}</span>{" "}
            <code>{first.code[first.line - first.firstLine]?.trim()}</code>
          </summary>
          {stack.map((frame, at) => (
            <Code key={at} frame={frame} />
          ))}
        </details>
      )}
    </>
  );
}

function Code({ frame }: { readonly frame: Frame }) {
  const { code, firstLine, line } = frame;
  return (
    <figure>
      <figcaption>{oneLine(framesText([frame]), TEXT_CHARS)}</figcaption>
      <pre>
        {code.map((text, at) => {
          const numbered = `${String(firstLine + at).padStart(4)}  ${text}\n`;
          return firstLine + at === line ? <mark key={at}>{numbered}</mark> : numbered;
        })}
      </pre>
    </figure>
  );
}
