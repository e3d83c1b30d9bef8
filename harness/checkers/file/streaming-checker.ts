import type { Op } from "../../core/history/op.ts";
import type { Json } from "../../core/values/json.ts";
import { withLines } from "../../core/verdicts/render.ts";
import type { CheckerResult } from "../../core/verdicts/verdict.ts";
import type { StreamedLine, StreamVisitor } from "../../history/reading/streaming-pass.ts";
import { RegisterHistoriesStream } from "../linearizability/register-stream.ts";
import type { RegisterSurvey } from "../linearizability/register-survey.ts";
import { LinePlaces } from "./line-places.ts";

/** Finds the first violation in a stream of register operations. If there is none, the survey decides at the end. */
export class StreamingChecker implements StreamVisitor {
  readonly survey: RegisterSurvey;
  readonly #stream: RegisterHistoriesStream;
  readonly #places = new LinePlaces();
  #found: CheckerResult | null = null;

  constructor(survey: RegisterSurvey, initial: Json) {
    this.survey = survey;
    this.#stream = new RegisterHistoriesStream(initial, this.#places);
  }

  visit(line: StreamedLine): void {
    const index = this.#places.add(line.line);
    this.survey.visit(line);
    if (!this.isEnough)
      this.#found = this.#stream.take({ ...line, index, time: 0, value: line.value ?? null } as Op);
  }

  get isEnough(): boolean {
    return this.#found !== null || this.survey.isEnough;
  }

  get violation(): CheckerResult | null {
    if (this.#found?.valid !== false) return null;
    return withLines(this.#found, this.#places);
  }

  get inconclusiveReason(): string {
    const reason = this.#found?.valid === "unknown" ? this.#found.reason : undefined;
    return reason ?? "the lines cannot be interpreted without the complete history";
  }

  get operationCount(): number {
    return this.#stream.operationCount;
  }

  get progress(): string {
    return `${this.operationCount} operations, no violation so far, ${this.#stream.heldCount} values in memory`;
  }
}
