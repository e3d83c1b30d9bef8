import { namedReason, takeMost, verdictOn } from "../../harness/checkers/findings.ts";
import { mustConverge } from "../../harness/checkers/must-converge.ts";
import { type Operation, outcomeOf } from "../../harness/core/history/history.ts";
import type { Op } from "../../harness/core/history/op.ts";
import { canonicalJson } from "../../harness/core/values/json.ts";
import type { Checker } from "../../harness/core/verdicts/checker.ts";
import type { ConsistencyModel } from "../../harness/core/verdicts/consistency.ts";
import { type DraftFinding, renderFinding } from "../../harness/core/verdicts/render.ts";
import { joinText, opRef, type Text, text } from "../../harness/core/verdicts/text.ts";
import { finalStateOf } from "../final-reads/final-state.ts";
import { type EditValue, textIn } from "./operations.ts";
import { orderCycle } from "./order.ts";

/** The operations on one key. */
interface DocumentHistory {
  /** The successful operations, each of which returned a text. */
  readonly seen: readonly { readonly invoke: Op; readonly completion: Op }[];
  /** The edits that may have taken effect, by character. */
  readonly insertions: ReadonlyMap<number, readonly Operation[]>;
  readonly deletions: ReadonlyMap<number, readonly Operation[]>;
}

/** Checks every returned text, and the final texts if the system claims convergence. See README.md. */
export function textChecker(claimed: readonly ConsistencyModel[] | null): Checker {
  return {
    name: "text",
    anomalies: {
      "unexpected-character": "A text has a character more often than clients inserted it.",
      "misplaced-insertion": "An insertion did not put its character at the requested position.",
      "reordered-characters": "No single order of the characters explains all texts.",
      "lost-insertion": "An inserted character is missing although no client deleted it.",
      "lost-deletion": "A deleted character is in the final text.",
    },
    async check(history) {
      const end = finalStateOf(history);
      const isEndChecked = mustConverge(claimed);
      const drafts = isEndChecked ? [...end.findings] : [];
      let isStale = false;
      for (const [key = null, operations] of history.byKey()) {
        const document = documentHistoryOf(operations);
        const finalReads = (isEndChecked && end.byKey.get(canonicalJson(key))?.reads) || [];
        const finalTexts = finalReads.map(({ completion }) => completion);
        const stale = firstStaleText(document);
        isStale ||= stale.length > 0;
        for (const found of [
          wrongTexts(document),
          reordered(document),
          lostEdits(document, finalTexts),
          claimed?.includes("linearizable") ? stale : [],
        ])
          for (const draft of found) drafts.push({ ...draft, key });
      }
      const findings = takeMost(drafts.map((draft) => renderFinding(draft, history)));
      const why = isEndChecked ? end.undecided : "the system does not claim convergence";
      const holds = (...anomalies: readonly string[]) =>
        drafts.some(({ anomaly }) => anomalies.includes(anomaly)) ? false : !why || "unknown";
      const details = {
        documents: history.byKey().size,
        agreedAfterMs: end.agreedAfterMs,
        models: {
          linearizable: isStale ? false : "unknown",
          "no-lost-writes": holds("lost-insertion", "lost-deletion"),
          convergence: holds("divergence"),
        },
        brokenBy: isStale ? { linearizable: "stale-read" } : {},
      };
      const unknown = why && `The final texts cannot be checked: ${why}.`;
      return verdictOn(findings, unknown, { details }, namedReason(findings));
    },
  };
}

function documentHistoryOf(operations: readonly Operation[]): DocumentHistory {
  const seen: { invoke: Op; completion: Op }[] = [];
  const insertions = new Map<number, readonly Operation[]>();
  const deletions = new Map<number, readonly Operation[]>();
  for (const operation of operations) {
    const { completion, invoke } = operation;
    if (completion?.type === "ok") seen.push({ invoke, completion });
    if (invoke.f !== "insert" && invoke.f !== "delete") continue;
    const { character, found } = (completion?.type === "ok" ? completion : invoke)
      .value as EditValue;
    if (outcomeOf(operation) === "fail" || found === false) continue;
    const edits = invoke.f === "insert" ? insertions : deletions;
    edits.set(character, [...(edits.get(character) ?? []), operation]);
  }
  return { seen, insertions, deletions };
}

/** The first text that is wrong by itself. Later texts usually repeat the mistake. */
function wrongTexts({ insertions, seen }: DocumentHistory): readonly DraftFinding[] {
  for (const { completion, invoke } of seen) {
    const characters = textIn(completion.value);
    const ops = [invoke.index, completion.index];
    for (const [i, character] of characters.entries()) {
      const isInserted = insertions
        .get(character)
        ?.some((it) => it.invoke.index < completion.index);
      if (isInserted && characters.indexOf(character) === i) continue;
      const problem = isInserted ? "twice" : "although no client had inserted it";
      const message = text`${shown(completion)} has character ${character} ${problem}`;
      return [{ anomaly: "unexpected-character", message, ops }];
    }
    if (invoke.f !== "insert") continue;
    const { character, position = 0 } = invoke.value as EditValue;
    if (characters[Math.min(position, characters.length - 1)] === character) continue;
    const message = text`character ${character} was inserted at position ${position}, but the result was ${shown(completion)}`;
    return [{ anomaly: "misplaced-insertion", message, ops }];
  }
  return [];
}

function reordered({ seen }: DocumentHistory): readonly DraftFinding[] {
  const cycle = orderCycle(seen.map(({ completion }) => completion));
  if (cycle.length === 0) return [];
  const steps = cycle.map(
    ({ after, before, completion }) => text`${before} is before ${after} in ${shown(completion)}`,
  );
  const used = seen.filter(({ completion }) => cycle.some((it) => it.completion === completion));
  const ops = used.flatMap(({ completion, invoke }) => [invoke.index, completion.index]);
  return [{ anomaly: "reordered-characters", message: joinText(steps, ",\n"), ops }];
}

function* lostEdits(
  { deletions, insertions }: DocumentHistory,
  finalTexts: readonly Op[],
): Iterable<DraftFinding> {
  for (const [character, edits] of insertions) {
    const isDeleted = deletions.has(character);
    const edit = (deletions.get(character) ?? edits).find((it) => outcomeOf(it) === "ok");
    const wrong = finalTexts.find(({ value }) => textIn(value).includes(character) === isDeleted);
    if (!edit?.completion || !wrong) continue;
    const [verb, problem] = isDeleted ? ["deleted", "has"] : ["inserted", "lacks"];
    yield {
      anomaly: isDeleted ? "lost-deletion" : "lost-insertion",
      message: text`character ${character} was ${verb} (${opRef(edit.completion.index)}), but at the end ${shown(wrong)} ${problem} it`,
      ops: [edit.invoke.index, edit.completion.index, wrong.index],
    };
  }
}

/** Finds a text that lacks a character whose insertion had completed, and whose deletion had not started. */
function firstStaleText({ deletions, seen }: DocumentHistory): readonly DraftFinding[] {
  let inserted: readonly { character: number; index: number; deletedAt: number }[] = [];
  for (const { completion, invoke } of seen) {
    inserted = inserted.filter(({ deletedAt }) => deletedAt > invoke.index);
    const missed = inserted.find(
      ({ character, deletedAt, index }) =>
        index < invoke.index &&
        deletedAt > completion.index &&
        !textIn(completion.value).includes(character),
    );
    if (missed) {
      const message = text`${shown(completion)} lacks character ${missed.character}, which was inserted earlier (${opRef(missed.index)})`;
      return [{ anomaly: "stale-read", message, ops: [missed.index, completion.index] }];
    }
    if (invoke.f !== "insert") continue;
    const { character } = invoke.value as EditValue;
    const deletedAt = deletions.get(character)?.[0]?.invoke.index ?? Number.POSITIVE_INFINITY;
    inserted = [...inserted, { character, index: completion.index, deletedAt }];
  }
  return [];
}

function shown({ index, node, value }: Op): Text {
  return text`the text ${JSON.stringify(textIn(value))} of ${node ?? "the cluster"} (${opRef(index)})`;
}
