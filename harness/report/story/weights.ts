import { groupBy } from "../../core/history/history.ts";
import type { TraceEvent } from "../../core/history/trace.ts";
import { onSharedRows } from "./shared-rows.ts";
import { type Step, WEIGHTS } from "./step.ts";
import type { TraceIndex } from "./trace-index.ts";

/** What each property adds to the weight of a program's step. */
const POINTS = {
  ofNamedOperation: 6,
  ofOtherOperation: 4,
  onSharedRow: 14,
  /** It made the last change to a file that a failed operation then read. */
  wroteWhatFailed: 18,
  /** Operations with very many statements share a row, and this step is not about that row. */
  onOtherRow: -12,
  /** It has a rare id from one of the operations' steps. */
  sharesId: 4,
  toOtherService: 3,
  rare: 3,
  routine: -4,
  /** A message or its response was lost, late or an error. */
  lostOrLate: 3,
  repeated: 3,
  /** It has the same message twice. */
  doubled: 6,
  ledToRepeated: 4,
  justBeforeStop: 3,
  /** What a program did after an effect that the finding names, and until the next one. */
  justAfterCall: 4,
  betweenCalls: 1,
  /** Handshakes, heartbeats and waiting for work. */
  setup: -12,
  background: -2,
  timer: -9,
} as const;

/** A lighter step is never told. */
const LEAST_WEIGHT = 4;
const RARE_COUNT = 4;
const ROUTINE_COUNT = 12;
const MAX_SHARED_ID_COUNT = 8;
const MANY_STEPS = 100;
const NEIGHBORS = 2;
const FILE_CHANGES = ["write", "truncate", "rename"];
const LOST_OR_LATE = /\((?:never |no response|response lost|arrives after)|→ (?:ERROR|5\d\d)/;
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
  const kinds = countsOf(all.map(kindOf));
  const countOf = (it: Candidate): number => kinds.get(kindOf(it)) ?? 0;
  const sharing = sharingIds(all, ({ step }) => operations.has(step.operation), index);
  const named = all.filter(({ step }) => operations.get(step.operation) === WEIGHTS.named);
  const shared = onSharedRows(named);
  const failed = new Set(told.filter((it) => LOST_OR_LATE.test(it.text)).map((it) => it.operation));
  const writes = new Set(
    named.flatMap(({ event, step }) =>
      failed.has(step.operation) ? changesReadBy(event, all) : [],
    ),
  );
  const repeats = repetitions(
    all.filter((it) => countOf(it) <= ROUTINE_COUNT),
    index,
  );
  const repeated = new Set(repeats.flat());
  const causes = new Set(repeats.flat().map(({ event }) => event.request));
  const calls = told.filter(({ kind }) => kind === "program");
  const { afterCalls, beforeStops } = neighbors(all, [
    ...told,
    ...repeats.flatMap((it) => it.at(-1)?.step ?? []),
  ]);
  return all.flatMap((candidate) => {
    const { event, step } = candidate;
    const count = countOf(candidate);
    const ofOperation = operations.get(step.operation);
    if (step.operation !== null && ofOperation === undefined && !writes.has(event)) return [];
    const holds: Readonly<Record<keyof typeof POINTS, boolean>> = {
      ofNamedOperation: ofOperation === WEIGHTS.named,
      ofOtherOperation: ofOperation === WEIGHTS.otherOperation,
      onSharedRow: shared.has(event.id),
      wroteWhatFailed: writes.has(event),
      onOtherRow: named.length > MANY_STEPS && shared.size > 0 && !shared.has(event.id),
      sharesId: ofOperation === undefined && sharing.has(candidate),
      toOtherService: event.kind === "sent" && event.type.includes(" /") && count <= RARE_COUNT,
      rare: count <= RARE_COUNT,
      routine: count > ROUTINE_COUNT && ofOperation === undefined,
      lostOrLate: LOST_OR_LATE.test(step.text),
      repeated: repeated.has(candidate),
      doubled: isDoubled(event),
      ledToRepeated: causes.has(event.id) && !repeated.has(candidate),
      justBeforeStop: beforeStops.has(candidate),
      justAfterCall: afterCalls.has(candidate),
      betweenCalls:
        calls.some(({ atUs }) => atUs < step.atUs) && calls.some(({ atUs }) => atUs > step.atUs),
      setup: ("type" in event && SETUP.test(event.type)) || step.text.endsWith("→ 101"),
      background: isBackground(event),
      timer: event.kind === "local" && event.of === "timer",
    };
    const weight = Object.entries(POINTS).reduce(
      (sum, [name, points]) => sum + (holds[name as keyof typeof POINTS] ? points : 0),
      0,
    );
    const isAgain = holds.repeated && !repeats.some(([first]) => first === candidate);
    return weight < LEAST_WEIGHT
      ? []
      : [{ ...step, text: `${step.text}${isAgain ? ", again" : ""}`, weight }];
  });
}

/** For a read of a file, the last change to that file. A rename comes with the last change to the file under its old name. */
export function changesReadBy(
  read: TraceEvent,
  all: readonly Pick<Candidate, "event">[],
): readonly TraceEvent[] {
  if (read.kind !== "local" || read.of !== "file" || read.type !== "read") return [];
  const changes = all.flatMap(({ event }) =>
    event.kind === "local" && event.lane === read.lane && FILE_CHANGES.includes(event.type)
      ? event
      : [],
  );
  const lastChange = (path: string | undefined, beforeId: number) =>
    changes.findLast(({ detail, id }) => id < beforeId && detail.split(" ", 1)[0] === path);
  const last = lastChange(read.detail.split(" ", 1)[0], read.id);
  const source = last?.type === "rename" && lastChange(last.detail.split(" ").at(-1), last.id);
  return [source, last].flatMap((it) => it || []);
}

/** The steps that have a rare id in common with one of the chosen ones. */
function sharingIds(
  all: readonly Candidate[],
  isChosen: (it: Candidate) => boolean,
  index: TraceIndex,
): ReadonlySet<Candidate> {
  const idsOf = ({ event }: Candidate): readonly string[] =>
    [event, index.responses.get(event.id)].flatMap(idsIn);
  const counts = countsOf(all.flatMap(idsOf));
  const isRare = (id: string): boolean => (counts.get(id) ?? 0) <= MAX_SHARED_ID_COUNT;
  const ids = new Set(all.filter(isChosen).flatMap(idsOf).filter(isRare));
  return new Set(all.filter((it) => idsOf(it).some((id) => ids.has(id))));
}

/** The last steps of each node that a fault or a crash hit, and the first steps after each call of a mock and each repetition. */
function neighbors(all: readonly Candidate[], told: readonly Step[]) {
  const stepsOf = ({ who }: Step) => all.filter(({ step }) => who.split(",").includes(step.who));
  const before = (it: Step) =>
    stepsOf(it)
      .filter(({ event }) => event.atUs <= it.atUs && !isBackground(event))
      .slice(-NEIGHBORS);
  const after = (it: Step) =>
    stepsOf(it)
      .filter(({ event }) => event.id > (it.event ?? Infinity))
      .slice(0, NEIGHBORS);
  return {
    beforeStops: new Set(
      told.filter(({ kind }) => kind === "fault" || kind === "crash").flatMap(before),
    ),
    afterCalls: new Set(told.filter(({ kind }) => kind === "program").flatMap(after)),
  };
}

/** The groups of steps that send the same. With long polling, it is a response that is delivered twice. */
function repetitions(
  all: readonly Candidate[],
  index: TraceIndex,
): readonly (readonly Candidate[])[] {
  const groups = groupBy(all, ({ event }) =>
    contentOf(
      event.kind === "sent" && event.type.startsWith("GET ")
        ? index.responses.get(event.id)
        : event,
    ),
  );
  groups.delete("");
  return [...groups.values()].filter(isRepetition);
}

/** Equal messages are no repetition if they are polls, or come from different operations or calls. */
function isRepetition(same: readonly Candidate[]): boolean {
  const calls = same.flatMap(({ step: { frames } }) => (frames.length === 1 ? frames : []));
  const operations = same.flatMap(({ step }) => step.operation ?? []);
  const isOneAction = new Set(calls).size <= 1 && new Set(operations).size <= 1;
  const isFew = same.length > 1 && same.length <= RARE_COUNT;
  return isFew && isOneAction;
}

function isDoubled(event: TraceEvent): boolean {
  const messages = event.kind === "sent" ? `${event.type} ${event.detail}`.split("; ") : [];
  return new Set(messages).size < messages.length;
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
  return event?.kind === "sent" && /\w\W*\d\b/.test(detail)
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
