import { groupBy } from "../../core/history/history.ts";
import type { TraceEvent } from "../../core/history/trace.ts";
import { type Step, WEIGHTS } from "./step.ts";
import type { TraceIndex } from "./trace-index.ts";

/** What each property adds to the weight of a program's step. Steps that end below `least` are never told. */
const POINTS = {
  least: 4,
  ofNamedOperation: 6,
  ofOtherOperation: 4,
  /** It has an id or another rare word from one of the operations' steps. */
  sharesWord: 4,
  toOtherService: 3,
  rare: 3,
  routine: -4,
  /** A message or its response was lost, late or an error. */
  troubled: 3,
  repeated: 3,
  ledToRepeated: 4,
  justBeforeStop: 3,
  /** Handshakes, heartbeats and waiting for work. */
  setup: -12,
  background: -2,
  timer: -4,
} as const;

const RARE_COUNT = 4;
const ROUTINE_COUNT = 12;
const MAX_SHARED_WORD_COUNT = 8;
const STEPS_BEFORE_STOP = 2;
const TROUBLE = /\((?:never |no response|response lost|arrives after)|→ (?:ERROR|5\d\d)/;
const SETUP =
  /^(?:connect|login|close|PREPARE|EXECUTE|AUTH|HELLO|CLIENT|INFO|SCRIPT|PING\w*|ws p[io]ng|open|mkdir|B\w*(?:POP|MOVE)\w*)$/;

/** A step of a program, with its event. */
export interface Candidate {
  readonly step: Step;
  readonly event: TraceEvent;
}

/**
 * Weighs the steps of programs against the steps that the story has anyway. Even a shrunk run is full of handshakes and
 * polls, so this favors what an operation caused, what is rare, and what a fault hit.
 */
export function weighed(
  all: readonly Candidate[],
  told: readonly Step[],
  index: TraceIndex,
): readonly Step[] {
  const operations = new Map(told.map(({ operation, weight }) => [operation, weight]));
  operations.delete(null);
  const wordsOf = ({ event }: Candidate): readonly string[] =>
    [event, index.responses.get(event.id)].flatMap(idsIn);
  const kinds = countsOf(all.map(kindOf));
  const words = countsOf(all.flatMap(wordsOf));
  const isRareWord = (word: string): boolean => (words.get(word) ?? 0) <= MAX_SHARED_WORD_COUNT;
  const marks = new Set(
    all
      .filter(({ step }) => operations.has(step.operation))
      .flatMap(wordsOf)
      .filter(isRareWord),
  );
  // With long polling, a response is what gets delivered twice.
  const pushed = ({ event }: Candidate) =>
    event.kind === "sent" && /^GET /.test(event.type) ? index.responses.get(event.id) : event;
  const repeats = [...groupBy(all, (it) => contentOf(pushed(it)))]
    .filter(([content, same]) => content !== "" && isRepetition(same))
    .map(([, same]) => same)
    .filter(([first]) => first && (kinds.get(kindOf(first)) ?? 0) <= RARE_COUNT);
  const repeated = new Set(repeats.flat());
  const causes = new Set(repeats.flat().map(({ event }) => event.request));
  const beforeStops = new Set(
    told
      .filter(({ kind }) => kind === "fault" || kind === "crash")
      .flatMap(({ atUs, who }) =>
        all
          .filter(
            ({ event, step }) =>
              step.atUs <= atUs && !isBackground(event) && who.split(",").includes(step.who),
          )
          .slice(-STEPS_BEFORE_STOP),
      ),
  );
  return all.flatMap((candidate) => {
    const { event, step } = candidate;
    const count = kinds.get(kindOf(candidate)) ?? 0;
    const isRepeated = repeated.has(candidate);
    const ofOperation = operations.get(step.operation);
    const holds: Readonly<Record<Exclude<keyof typeof POINTS, "least">, boolean>> = {
      ofNamedOperation: ofOperation === WEIGHTS.named,
      ofOtherOperation: ofOperation === WEIGHTS.otherOperation,
      sharesWord: ofOperation === undefined && wordsOf(candidate).some((it) => marks.has(it)),
      toOtherService: event.kind === "sent" && event.type.includes(" /") && count <= RARE_COUNT,
      rare: count <= RARE_COUNT,
      routine: count > ROUTINE_COUNT && ofOperation === undefined,
      troubled: TROUBLE.test(step.text),
      repeated: isRepeated,
      ledToRepeated: causes.has(event.id) && !isRepeated,
      timer: event.kind === "local" && event.of === "timer",
      justBeforeStop: beforeStops.has(candidate),
      setup:
        (event.kind === "sent" || event.kind === "local") &&
        (SETUP.test(event.type) || step.text.endsWith("→ 101")),
      background: isBackground(event),
    };
    const weight = Object.entries(holds).reduce(
      (sum, [name, isSo]) => sum + (isSo ? POINTS[name as keyof typeof holds] : 0),
      0,
    );
    const isOfOtherRequest =
      ofOperation === undefined &&
      index.rootOf(event).lane !== event.lane &&
      step.operation !== null;
    if (weight < POINTS.least || (isOfOtherRequest && !holds.justBeforeStop)) return [];
    const text =
      isRepeated && !repeats.some(([first]) => first === candidate)
        ? `${step.text}, again`
        : step.text;
    return [{ ...step, text, weight }];
  });
}

/** Equal messages are no repetition if they are polls, or come from different operations or calls. */
function isRepetition(same: readonly Candidate[]): boolean {
  const calls = same.flatMap(({ step: { frames } }) => (frames.length === 1 ? frames : []));
  const operations = same.flatMap(({ step }) => step.operation ?? []);
  const isOneAction = new Set(calls).size <= 1 && new Set(operations).size <= 1;
  const isFew = same.length > 1 && same.length <= RARE_COUNT;
  return isFew && isOneAction;
}

function isBackground(event: TraceEvent): boolean {
  return event.kind === "output" || (event.kind === "local" && event.of !== "file");
}

/** Equal for the steps that differ only in their values. */
function kindOf({ step }: Candidate): string {
  return `${step.who} ${step.text.replace(/ \(.*?\)|[\w-]*\d[\w-]*/g, "")}`;
}

/** Empty unless the event is a message with some value in it. The query of a URL often changes with each try. */
function contentOf(event: TraceEvent | undefined): string {
  const detail = event?.kind === "sent" ? event.detail.replace(/^(\/[^?\s]*)\?\S*/, "$1") : "";
  return event?.kind === "sent" && /\d/.test(detail)
    ? `${event.lane} ${event.to} ${event.type} ${detail}`
    : "";
}

/** The words that look like ids. */
function idsIn(event: TraceEvent | undefined): readonly string[] {
  const words = event && "detail" in event ? event.detail.match(/[\w-]{4,}/g) : null;
  return [...new Set(words?.filter((it) => /[\dA-Z_-]/.test(it.slice(1))))];
}

function countsOf(keys: readonly string[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const key of keys) counts.set(key, (counts.get(key) ?? 0) + 1);
  return counts;
}
