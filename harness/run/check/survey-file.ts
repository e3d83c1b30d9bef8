import { detailsOf } from "../../checkers/linearizability/details.ts";
import {
  type RegisterHabits,
  RegisterSurvey,
  type SurveyedLine,
} from "../../checkers/linearizability/register-survey.ts";
import type { History } from "../../core/history.ts";
import type { Json } from "../../core/json.ts";
import { withLines } from "../../core/render.ts";
import type { SetAside } from "../../core/set-aside.ts";
import { type CheckerResult, withSetAside } from "../../core/verdict.ts";
import { fileBytes } from "../../history/reading/file-bytes.ts";
import { passThrough, type ReadOptions } from "../../history/reading/read-history.ts";
import type { CheckedHistory } from "./checked-history.ts";
import { RegisterShape } from "./register-shape.ts";
import { SomeKeys } from "./some-keys.ts";

/** What the user says of a file that is to be judged. */
export interface HowToRead extends ReadOptions {
  readonly model?: string | undefined;
  readonly nilReads?: "unknown" | "value" | undefined;
}

/** A survey that also notices when reads and writes work on another data type than registers. */
export class ShapedSurvey extends RegisterSurvey {
  readonly shape: RegisterShape;

  constructor(initial: Json, may: RegisterHabits) {
    super(initial, may);
    this.shape = new RegisterShape(initial);
  }

  override visit(line: SurveyedLine): void {
    super.visit(line);
    this.shape.visit(line);
  }
}

export interface FileSurvey {
  readonly path: string;
  /** What messages call it. */
  readonly name: string;
  readonly flags: HowToRead;
  readonly initial: Json;
  /** The checker of whole histories. */
  readonly judge: (history: History) => Promise<CheckerResult>;
}

/**
 * Judges a file of registers in one pass that keeps a few numbers of each operation, and a second one for the few keys that these
 * do not prove right. Null when only the whole history can tell.
 */
export async function surveyFile(file: FileSurvey): Promise<CheckedHistory | null> {
  const { flags, initial, name, path } = file;
  const survey = surveyFor(flags, initial);
  if (survey === null) return null;
  const setAside = await passThrough(fileBytes(path), name, flags, survey);
  if (setAside === null || survey.shape.disguised !== null) return null;
  return surveyed(survey, setAside) ?? judgeSuspects(survey, setAside, file);
}

/** Null where the history is not of registers. */
export function surveyFor({ model, nilReads }: HowToRead, initial: Json): ShapedSurvey | null {
  if (model !== undefined && model !== "cas-register" && model !== "register") return null;
  const mayHoldNil = initial === null || nilReads === "value";
  return new ShapedSurvey(initial, { mayCas: model !== "register", mayHoldNil });
}

/** What the checker of whole histories would say; null where only that one can tell. */
export function surveyed(
  survey: RegisterSurvey,
  setAside: readonly SetAside[],
): CheckedHistory | null {
  const begin = performance.now();
  const { judgedCount, keyCount, operationCount, suspectCount, work } = survey.finish();
  if (suspectCount !== 0) return null;
  const details = detailsOf(keyCount, {
    ...work,
    operations: judgedCount,
    elapsedMs: performance.now() - begin,
  });
  return { result: withSetAside({ valid: true, details }, setAside), operationCount };
}

async function judgeSuspects(
  survey: RegisterSurvey,
  setAside: readonly SetAside[],
  { flags, judge, name, path }: FileSurvey,
): Promise<CheckedHistory | null> {
  const { judgedCount, keyCount, operationCount, suspectCount, work } = survey.finish();
  if (suspectCount === null || 2 * suspectCount > keyCount) return null;
  const suspects = new SomeKeys((key) => survey.isSuspect(key));
  await passThrough(fileBytes(path), name, flags, suspects);
  const history = suspects.historyOf(name);
  const found = await judge(history);
  // Nothing may have succeeded on these keys alone.
  if (found.valid === "unknown") return null;
  const details = {
    ...found.details,
    partitions: keyCount,
    operations: judgedCount,
    byZones: work.zones + Number(found.details?.byZones),
    bySearch: work.search + Number(found.details?.bySearch),
    configurations: work.configurations + Number(found.details?.configurations),
  };
  const result = withLines(withSetAside({ ...found, details }, setAside), history);
  return { result, operationCount };
}
