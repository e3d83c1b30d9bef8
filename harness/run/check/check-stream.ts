import { closeSync, mkdtempSync, openSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Readable } from "node:stream";
import { UsageError } from "../../core/errors.ts";
import type { Json } from "../../core/json.ts";
import { withSetAside } from "../../core/verdict.ts";
import { jsonl } from "../../history/formats/jsonl.ts";
import { passThrough, type ReadOptions } from "../../history/reading/read-history.ts";
import type { CheckedHistory } from "./checked-history.ts";
import { LineJudge } from "./line-judge.ts";
import { type ShapedSurvey, surveyed } from "./survey-file.ts";

const SAY_EVERY_MS = 5_000;
const NAME = "stdin";

export interface StreamCheckOptions<Whole> {
  readonly input: Readable;
  /** Null: the input is read to its end before it is judged. */
  readonly survey: ShapedSurvey | null;
  readonly initial: Json;
  readonly reading: ReadOptions;
  readonly say: (message: string) => void;
  /** Judges a whole history from a file, where a stream cannot. */
  readonly checkFile: (path: string, name: string) => Promise<Whole>;
}

/**
 * Judges a history while it comes in, if it is of JSON lines, and ends at the first violation. All of it also goes to a temporary
 * file: when it turns out that a stream cannot decide, the file is judged as a whole when the input ends.
 *
 * @throws UsageError as the readers of history files do.
 */
export async function checkStream<Whole>(
  options: StreamCheckOptions<Whole>,
): Promise<CheckedHistory | Whole> {
  const { checkFile, input, survey } = options;
  const folder = mkdtempSync(join(tmpdir(), "faultline-stdin-"));
  const path = join(folder, NAME);
  const chunks = keptIn(path, input);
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

async function* keptIn(path: string, input: Readable): AsyncGenerator<Uint8Array> {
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

/** Null: the whole history must tell. */
async function follow(
  chunks: AsyncIterator<Uint8Array>,
  survey: ShapedSurvey,
  { initial, reading, say }: StreamCheckOptions<unknown>,
): Promise<CheckedHistory | null> {
  const beginning = await firstLineIn(chunks);
  if (!IS_OPERATION.test(beginning.toString("latin1"))) return null;
  refuseHeadless(beginning.toString("latin1"));
  const judge = new LineJudge(survey, initial);
  const timer = setInterval(() => say(judge.progress), SAY_EVERY_MS);
  try {
    const bytes = behind(beginning, chunks);
    const setAside = await passThrough(bytes, NAME, { ...reading, format: jsonl.name }, judge);
    const { operationCount, violation } = judge;
    const isSure = setAside !== null && survey.shape.disguised === null;
    // Before the first write, a read of 0 may be the start of a counter's history.
    if (isSure && violation !== null && survey.shape.hasWrites)
      return { result: withSetAside(violation, setAside), operationCount };
    const whole = isSure && violation === null ? surveyed(survey, setAside) : null;
    if (whole === null)
      say(`A stream cannot decide this: ${judge.doubt}. All of it is judged at its end.`);
    return whole;
  } finally {
    clearInterval(timer);
  }
}

/** A line of JSON that is an operation. */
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

/** All of them, without an end for who stops listening. */
async function* behind(
  beginning: Uint8Array,
  chunks: AsyncIterator<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  yield beginning;
  for (let next = await chunks.next(); !next.done; next = await chunks.next()) yield next.value;
}

/** Reads of what was written before would look like reads out of thin air. */
function refuseHeadless(beginning: string): void {
  const index = /^[^\n]*?"index"\s*:\s*([1-9]\d*)/.exec(beginning)?.[1];
  if (index === undefined) return;
  throw new UsageError(`The first line of stdin has index ${index}: its beginning is missing`, {
    hint: "`tail -n +1 -f history.jsonl` begins with the first line; without `-n +1` it begins with the last ten.",
  });
}
