import type { Op } from "../../core/history/op.ts";
import type { DraftFinding } from "../../core/verdicts/render.ts";
import { opRef, type Text, text } from "../../core/verdicts/text.ts";
import { findingOf } from "../watch/wrong-changes.ts";
import { type Change, idOf, type Recorded, type Watch } from "./recorded.ts";

export const ANOMALIES = {
  "reordered-event": "A watch received an event after one with a higher revision.",
  "repeated-event": "A watch received the same event twice.",
  "missed-event": "A watch skipped an event, and the server reported no compaction.",
  "split-revision": "The events of one revision arrived in several responses.",
  "event-before-start": "A watch received an event from before its start revision.",
  "early-progress": "A progress notification overtook an event that it covers.",
  "unexpected-event": "A watch received an event that matches no write of the watched keys.",
};

type Report = (
  anomaly: keyof typeof ANOMALIES,
  what: Text,
  ops: readonly Op[],
  group?: string,
) => void;

/** The first violation of each kind in one watch. */
export function violationsOf(watch: Watch, recorded: Recorded): readonly DraftFinding[] {
  const { from, id, opened, prefix } = watch;
  const found = new Map<string, DraftFinding>();
  const report: Report = (anomaly, what, ops, group) => {
    if (found.has(`${anomaly} ${group}`)) return;
    const message = text`Process ${opened.process} opened watch ${id} of ${prefix}* from ${from === null ? "now" : `revision ${from}`} (${opRef(opened.index)}). The watch ${what}`;
    const finding = findingOf(opened.key, anomaly, message, [opened, ...ops]);
    found.set(`${anomaly} ${group}`, { ...finding, ...(group && { group }) });
  };
  const received = checkEvents(watch, recorded, report);
  checkGaps(watch, recorded, received, report);
  return [...found.values()];
}

/** Each event gets only its most specific anomaly: a repeated event is also out of order. @returns the events by ID. */
function checkEvents(
  { from, prefix, responses }: Watch,
  { changes, firstOwnRevision }: Recorded,
  report: Report,
) {
  const received = new Map<string, Change>();
  let newest: Change | undefined;
  let bookmark: Pick<Change, "revision" | "op"> | undefined;
  for (const { events = [], op, progress } of responses) {
    const previous = newest;
    for (const [revision, key, value] of events) {
      const event = { revision, key, value, op };
      const id = idOf(revision, key);
      const first = received.get(id);
      const wrong = (anomaly: keyof typeof ANOMALIES, why: Text, other = op) =>
        report(anomaly, text`received ${describe(event)}${why}`, [op, other]);
      const isWritten = changes.get(id)?.value === value || revision < firstOwnRevision;
      if (!isWritten || !key.startsWith(prefix))
        wrong("unexpected-event", ", which matches no write of those keys");
      else if (first)
        wrong("repeated-event", text` again, after ${opRef(first.op.index)}`, first.op);
      else if (revision < (from ?? 0)) wrong("event-before-start", ", which is before its start");
      else if (newest && revision < newest.revision)
        wrong("reordered-event", text` after ${describe(newest)}`, newest.op);
      else if (revision === previous?.revision)
        wrong("split-revision", text` in a later response than ${describe(previous)}`, previous.op);
      else if (bookmark && revision <= bookmark.revision)
        wrong(
          "early-progress",
          ` after a progress notification for revision ${bookmark.revision}`,
          bookmark.op,
        );
      received.set(id, first ?? event);
      if (revision > (newest?.revision ?? 0)) newest = event;
    }
    if (progress && progress > (bookmark?.revision ?? 0)) bookmark = { revision: progress, op };
  }
  return received;
}

/** A watch may lag without limit, so a change is missed only once the watch has reached its revision. */
function checkGaps(
  { from, prefix, responses }: Watch,
  recorded: Recorded,
  received: ReadonlyMap<string, Change>,
  report: Report,
): void {
  const { log } = recorded;
  const [firstEvent] = received.values();
  const created = responses[0]?.created ?? Number.POSITIVE_INFINITY;
  let next = from ?? Math.min(created + 1, firstEvent?.revision ?? created + 1);
  let at = log.findIndex(({ revision }) => revision >= next);
  for (const { events, op, progress } of responses) {
    const reached = events?.at(-1)?.[0] ?? progress ?? 0;
    const gap: Change[] = [];
    for (let it = log[at]; it && it.revision <= reached; it = log[++at])
      if (it.key.startsWith(prefix) && !received.has(idOf(it.revision, it.key))) gap.push(it);
    const position = next;
    next = Math.max(next, reached + 1);
    const [first] = gap;
    if (first === undefined) continue;
    const group = kindOfGap(gap, position, op, recorded);
    const more = gap.length > 1 ? ` and ${gap.length - 1} more` : "";
    const what = text`reached revision ${reached} (${opRef(op.index)}), but skipped ${describe(first)}${more}. Kind of gap: ${group}`;
    report("missed-event", what, [first.op, op], group);
  }
}

/** What was skipped, and where the watch stood relative to compactions. Gaps of different kinds have different causes. */
function kindOfGap(
  gap: readonly Change[],
  position: number,
  poll: Op,
  { adminCompactions, compactions }: Recorded,
): string {
  const what = gap.every(({ value }) => value === null) ? "deletes" : "writes";
  const byAdmin = adminCompactions.some(
    ({ from, to }) => from < poll.index && to > (gap[0]?.invokedAt ?? 0),
  );
  // A compaction cannot cause a gap that was seen before it. But a watch may report an admin's compaction much later.
  const earlier = [...compactions]
    .filter(([, index]) => index <= poll.index || byAdmin)
    .map(([revision]) => revision);
  if (earlier.includes(position) && gap.at(-1)?.revision === position)
    return `${what} at a compaction`;
  return byAdmin || earlier.some((revision) => revision > position)
    ? `${what} below a compaction`
    : what;
}

function describe({ key, op, revision, value }: Change): Text {
  return text`${value === null ? `the delete of ${key}` : `${key} = ${value}`} at revision ${revision} (${opRef(op.index)})`;
}
