import { canonicalJson, type Json } from "../../../core/values/json.ts";
import { allOf } from "../../../core/values/plural.ts";
import type { DraftFinding } from "../../../core/verdicts/render.ts";
import { opRef, type Text, text } from "../../../core/verdicts/text.ts";
import { clientText, finding } from "../finding.ts";
import type { ElementOutcome } from "./element-outcomes.ts";
import type { Adding, Moment, SetHistory, SetRead } from "./set-history.ts";

export type SetAnomaly =
  | "thin-air-read"
  | "aborted-read"
  | "duplicated-element"
  | "lost-write"
  | "divergence"
  | "stale-read";

type Acknowledged = NonNullable<Adding["acknowledged"]>;
type SetFinding = DraftFinding & { readonly anomaly: SetAnomaly };

/** A read that returned an element before any add of it was invoked. */
export function unexpectedElement(set: SetHistory, outcome: ElementOutcome): SetFinding | null {
  const { adding, firstSeen } = outcome;
  if (firstSeen === null) return null;
  if (adding.called !== null && adding.called.line < firstSeen.line) return null;
  const read = set.reads.find(({ end }) => end.line === firstSeen.line);
  if (!read) return null;
  const element = canonicalJson(adding.element);
  const seen = text`${named(read)} returned element ${element}`;
  const { failed } = adding;
  if (failed !== null && failed[0] < firstSeen.line)
    return finding(
      set,
      "aborted-read",
      [...failed, ...linesOf(read)],
      [text`${seen},`, text`but its add (${opRef(failed[0])}) definitely failed`],
    );
  return finding(set, "thin-air-read", linesOf(read), [
    text`${seen},`,
    adding.called === null
      ? "which no client added"
      : text`which was added only later (${opRef(adding.called.line)})`,
  ]);
}

/** Reads that returned an element more than once. */
export function duplicatedElements(set: SetHistory): readonly SetFinding[] {
  const seenIn = new Int32Array(set.addings.length).fill(-1);
  return set.reads.flatMap((read, at) => {
    const repeated = new Set<number>();
    for (const element of read.elements) {
      if (seenIn[element] === at) repeated.add(element);
      seenIn[element] = at;
    }
    if (repeated.size === 0) return [];
    const texts = [...repeated].map((element) =>
      canonicalJson(set.addings[element]?.element ?? null),
    );
    return finding(set, "duplicated-element", linesOf(read), [
      text`${named(read)} returned these elements more than once: ${texts.slice(0, 10).join(", ")}`,
    ]);
  });
}

/** An acknowledged element that no settled read returned. */
export function lostElement(set: SetHistory, outcome: ElementOutcome): SetFinding | null {
  const { acknowledged, element } = outcome.adding;
  const [first] = outcome.missedBy;
  if (acknowledged === null || first === undefined || outcome.foundBy !== null) return null;
  const { lastPresent } = outcome;
  return finding(
    set,
    "lost-write",
    [
      acknowledged.callLine,
      acknowledged.line,
      ...(lastPresent === null ? [] : linesOf(lastPresent)),
      ...linesOf(first),
    ],
    [
      acknowledgement(element, acknowledged),
      lastPresent === null
        ? "no read ever returned it"
        : text`it was last returned by ${named(lastPresent)}`,
      text`it is missing from ${allOf(outcome.missedBy.length, "read")} after the settling period, ${outcome.missedBy.length > 1 ? "starting with " : ""}${named(first)}`,
    ],
  );
}

/** An element that some settled reads have and others miss. */
export function divergentElement(set: SetHistory, outcome: ElementOutcome): SetFinding | null {
  const { acknowledged, element } = outcome.adding;
  const { foundBy, missedBy } = outcome;
  const [first] = missedBy;
  if (foundBy === null || first === undefined) return null;
  return finding(
    set,
    "divergence",
    [
      ...(acknowledged === null ? [] : [acknowledged.callLine, acknowledged.line]),
      ...linesOf(foundBy),
      ...linesOf(first),
    ],
    [
      ...(acknowledged === null ? [] : [acknowledgement(element, acknowledged)]),
      text`after the settling period, ${named(foundBy)} returned element ${canonicalJson(element)},`,
      text`but ${named(first)} did not`,
    ],
  );
}

/** A read that started after the element was `known` to be in the set, but did not return it. */
export function staleRead(
  set: SetHistory,
  outcome: ElementOutcome,
  known: Moment | null,
): SetFinding | null {
  const { lastAbsent, adding } = outcome;
  if (known === null || lastAbsent === null || lastAbsent.call.line < known.line) return null;
  const isAcknowledged = known.line === adding.acknowledged?.line;
  return finding(
    set,
    "stale-read",
    [known.line, ...linesOf(lastAbsent)],
    [
      text`element ${canonicalJson(adding.element)} was ${isAcknowledged ? "acknowledged" : "read"} at ${opRef(known.line)}`,
      text`${named(lastAbsent)} started later, but did not return it`,
    ],
  );
}

function acknowledgement(element: Json, { callLine, line }: Acknowledged): Text {
  return text`the add of element ${canonicalJson(element)} (${opRef(callLine)}) was acknowledged (${opRef(line)})`;
}

function named({ call, process, node }: SetRead): Text {
  return text`the read at ${opRef(call.line)} (${clientText(process, node)})`;
}

function linesOf({ call, end }: SetRead): readonly number[] {
  return [call.line, end.line];
}
