import { History } from "../../core/history/history.ts";
import type { SkippedItem } from "../../core/history/skipped.ts";
import type { Json } from "../../core/values/json.ts";
import { withLines } from "../../core/verdicts/render.ts";
import { type CheckerResult, withSkipped } from "../../core/verdicts/verdict.ts";
import { fileBytes } from "../../history/reading/file-bytes.ts";
import { isExcerpt } from "../../history/reading/missing-invocations.ts";
import { passThrough, type ReadOptions } from "../../history/reading/read-history.ts";
import { detailsOf } from "../linearizability/details.ts";
import {
  type RegisterHabits,
  RegisterSurvey,
  type SurveyedLine,
} from "../linearizability/register-survey.ts";
import { whyNothingIsProven } from "../nothing-succeeded.ts";
import { whyRealTimeIsUnknown } from "../real-time.ts";
import { RegisterShape } from "./register-shape.ts";
import { SomeKeys } from "./some-keys.ts";

export interface CheckedHistory {
  readonly result: CheckerResult;
  readonly operationCount: number;
}

/** The user's options for reading a file. */
export interface HowToRead extends ReadOptions {
  readonly model?: string | undefined;
  readonly nilReads?: "unknown" | "value" | undefined;
}

/** A survey that also notices when reads and writes work on another data type than registers. */
export class ShapedSurvey extends RegisterSurvey {
  readonly shape: RegisterShape;

  constructor(initial: Json, may: RegisterHabits, timeoutMs: number) {
    super(initial, may, timeoutMs);
    this.shape = new RegisterShape(initial);
  }

  override visit(line: SurveyedLine): void {
    super.visit(line);
    this.shape.visit(line);
  }
}

export interface FileSurvey {
  readonly path: string;
  /** The file name for messages. */
  readonly name: string;
  readonly flags: HowToRead;
  readonly initial: Json;
  readonly timeoutMs: number;
  /** Checks a history that is held in memory. */
  readonly check: (history: History) => Promise<CheckerResult>;
}

/**
 * Checks a register history in one pass that keeps a few numbers per operation. A second pass checks the few keys that
 * the first could not prove linearizable. Returns null if the complete history is needed.
 */
export async function surveyFile(file: FileSurvey): Promise<CheckedHistory | null> {
  const { flags, initial, name, path } = file;
  const survey = surveyFor(flags, initial, file.timeoutMs);
  if (survey === null) return null;
  const skipped = await passThrough(fileBytes(path), name, flags, survey);
  if (skipped === null || survey.shape.disguised !== null) return null;
  return surveyed(survey, skipped) ?? checkUndecidedKeys(survey, skipped, file);
}

/** Null if the model is not a register. */
export function surveyFor(
  { model, nilReads }: HowToRead,
  initial: Json,
  timeoutMs: number,
): ShapedSurvey | null {
  if (model !== undefined && model !== "cas-register" && model !== "register") return null;
  const mayHoldNil = initial === null || nilReads === "value";
  return new ShapedSurvey(initial, { mayCas: model !== "register", mayHoldNil }, timeoutMs);
}

/** The valid result, if the survey proved all keys linearizable. Otherwise null. */
export function surveyed(
  survey: RegisterSurvey,
  skipped: readonly SkippedItem[],
): CheckedHistory | null {
  const begin = performance.now();
  const { checkedCount, keyCount, operationCount, suspectCount, work } = survey.finish();
  if (suspectCount !== 0) return null;
  const details = detailsOf(keyCount, {
    ...work,
    operations: checkedCount,
    elapsedMs: performance.now() - begin,
  });
  return { result: withSkipped({ valid: true, details }, skipped), operationCount };
}

async function checkUndecidedKeys(
  survey: RegisterSurvey,
  skipped: readonly SkippedItem[],
  { check, flags, name, path }: FileSurvey,
): Promise<CheckedHistory | null> {
  const { checkedCount, keyCount, operationCount, suspectCount, work } = survey.finish();
  if (suspectCount === null || 2 * suspectCount > keyCount) return null;
  // Only the whole check knows what else in the file may explain a violation.
  if (isExcerpt(skipped)) return null;
  const undecided = new SomeKeys((key) => survey.isSuspect(key));
  await passThrough(fileBytes(path), name, flags, undecided);
  const { facts, ops } = undecided.historyOf(name);
  const history = new History(ops, { ...facts, provenKeyCount: keyCount - suspectCount });
  const found = await check(history);
  // These keys may merely lack a successful operation or real-time order. A search that gave up is not repeated.
  if (found.details?.isIdle) return null;
  if (found.valid === "unknown" && (whyNothingIsProven(history) ?? whyRealTimeIsUnknown(history)))
    return null;
  const details = {
    ...found.details,
    partitions: keyCount,
    operations: checkedCount,
    byZones: work.zones + Number(found.details?.byZones),
    bySearch: work.search + Number(found.details?.bySearch),
    configurations: work.configurations + Number(found.details?.configurations),
  };
  const result = withLines(withSkipped({ ...found, details }, skipped), history);
  return { result, operationCount };
}
