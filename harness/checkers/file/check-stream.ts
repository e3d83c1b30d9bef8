import { closeSync, mkdtempSync, openSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Readable } from "node:stream";
import { UsageError } from "../../core/errors.ts";
import type { Json } from "../../core/values/json.ts";
import { withSkipped } from "../../core/verdicts/verdict.ts";
import { jsonl } from "../../history/formats/jsonl.ts";
import { passThrough, type ReadOptions } from "../../history/reading/read-history.ts";
import { UnclearFields } from "../../history/reading/unclear-fields.ts";
import { StreamingChecker } from "./streaming-checker.ts";
import { type CheckedHistory, type ShapedSurvey, surveyed } from "./survey-file.ts";

const PROGRESS_INTERVAL_MS = 5_000;
const NAME = "stdin";

export interface StreamCheckOptions<Whole> {
  readonly input: Readable;
  /** Null: read all input before checking it. */
  readonly survey: ShapedSurvey | null;
  readonly initial: Json;
  readonly reading: ReadOptions;
  readonly printStatus: (message: string) => void;
  /** The fallback for histories that the streaming check cannot decide. */
  readonly checkFile: (path: string, name: string) => Promise<Whole>;
}

/**
 * Checks a JSON Lines history as it arrives, and stops at the first violation. The input is also copied to a temporary file,
 * which is checked at the end if the streaming check is inconclusive.
 * @throws UsageError if the input is not a valid history.
 */
export async function checkStream<Whole>(
  options: StreamCheckOptions<Whole>,
): Promise<CheckedHistory | Whole> {
  const { checkFile, input, survey } = options;
  const folder = mkdtempSync(join(tmpdir(), "faultline-stdin-"));
  const path = join(folder, NAME);
  const chunks = copiedTo(path, input);
  try {
    const found = survey === null ? null : await follow(chunks, survey, options);
    if (found !== null) return found;
    while (!(await chunks.next()).done);
    return await checkFile(path, NAME);
  } finally {
    input.destroy();
    rmSync(folder, { recursive: true });
  }
}

async function* copiedTo(path: string, input: Readable): AsyncGenerator<Uint8Array> {
  const file = openSync(path, "w");
  try {
    for await (const chunk of input) {
      writeFileSync(file, chunk);
      yield chunk;
    }
  } finally {
    closeSync(file);
  }
}

/** Null if the complete history is needed. */
async function follow(
  chunks: AsyncIterator<Uint8Array>,
  survey: ShapedSurvey,
  { initial, reading, printStatus }: StreamCheckOptions<unknown>,
): Promise<CheckedHistory | null> {
  const beginning = await firstLineIn(chunks);
  if (!IS_OPERATION.test(beginning.toString("latin1"))) return null;
  rejectMissingStart(beginning.toString("latin1"));
  const checker = new StreamingChecker(survey, initial);
  const timer = setInterval(() => printStatus(checker.progress), PROGRESS_INTERVAL_MS);
  try {
    const bytes = prepended(beginning, chunks);
    const names = { ...reading, format: jsonl.name };
    const skipped = await passThrough(bytes, NAME, names, checker).catch((thrown) => {
      if (thrown instanceof UnclearFields) return null;
      throw thrown;
    });
    const { operationCount, violation } = checker;
    const isSure = skipped !== null && survey.shape.disguised === null;
    // Before the first write, a read of 0 may be the start of a counter's history.
    if (isSure && violation !== null && survey.shape.hasWrites && !survey.shape.mayBeWrapped)
      return { result: withSkipped(violation, skipped), operationCount };
    const whole = isSure && violation === null ? surveyed(survey, skipped) : null;
    if (whole === null)
      printStatus(
        `The streaming check is inconclusive: ${checker.inconclusiveReason}. The history will be checked when the input ends.`,
      );
    return whole;
  } finally {
    clearInterval(timer);
  }
}

const IS_OPERATION = /^\s*\{[^\n]*"type"\s*:/;
const LONGEST_LINE = 64 * 1_024;

async function firstLineIn(chunks: AsyncIterator<Uint8Array>): Promise<Buffer> {
  let text = Buffer.alloc(0);
  while (!text.includes("\n") && text.length < LONGEST_LINE) {
    const next = await chunks.next();
    if (next.done) break;
    text = Buffer.concat([text, next.value]);
  }
  return text;
}

/** Yields `beginning` and then `chunks`, which stays open if the consumer stops early. */
async function* prepended(
  beginning: Uint8Array,
  chunks: AsyncIterator<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  yield beginning;
  for (let next = await chunks.next(); !next.done; next = await chunks.next()) yield next.value;
}

/** Without the start of the history, reads of earlier writes would look like reads of values never written. */
function rejectMissingStart(beginning: string): void {
  const index = /^[^\n]*?"index"\s*:\s*([1-9]\d*)/.exec(beginning)?.[1];
  if (index === undefined) return;
  throw new UsageError(
    `The first line of stdin has index ${index}, so the start of the history is missing`,
    {
      hint: "Use `tail -n +1 -f history.jsonl`. Without `-n +1`, tail prints only the last ten lines.",
    },
  );
}
