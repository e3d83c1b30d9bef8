import { UsageError } from "../../../core/errors.ts";
import type { OperationLine } from "./operation-line.ts";

/** The line that `jepsen.core` logs when the clients finish. */
const END_OF_RUN = /\bjepsen\.core\b.*\b(?:Run complete|Analy[sz])/;

/**
 * Detects operations that Jepsen prints again after its analysis, either as a complete history or in a report
 * ("Linearizable prefix was:", "with pending operations:").
 */
export class RepeatDetector {
  readonly #file: string;
  /** Hashes of the run's operations, in order. */
  readonly #run: number[] = [];
  readonly #known = new Set<string>();
  readonly #open = new Set<string>();
  #isLogged = false;
  #isOver = false;
  /** How many operations of the run were logged a second time. */
  #repeated = 0;

  constructor(file: string) {
    this.#file = file;
  }

  /** Takes a line that is not an operation. */
  prose(text: string): void {
    if (this.#run.length > 0 && END_OF_RUN.test(text)) this.#isOver = true;
  }

  /** @throws UsageError if a second run starts in the same file. */
  isRepeated(operation: OperationLine, line: number): boolean {
    const { f, header, process, rest, type } = operation;
    const hash = hashOf(`${process} ${type} ${f} ${rest}`);
    const name = `${process} ${type} ${f}`;
    const isBeginning = hash === this.#run[0] && type === "invoke" && this.#open.has(process);
    if (this.#isOver || isBeginning || (this.#isLogged && header === "")) {
      this.#isOver = true;
      const isReport = header === "" && this.#known.has(name);
      if (isReport || hash === this.#run[this.#repeated++]) return true;
      throw new UsageError(`${this.#file}:${line}: a second run starts here`, {
        hint: "Give the log of a single run. Jepsen stores each run in store/<test>/<time>.",
      });
    }
    this.#run.push(hash);
    this.#known.add(name);
    this.#isLogged ||= header !== "";
    if (type === "invoke") this.#open.add(process);
    else this.#open.delete(process);
    return false;
  }
}

function hashOf(text: string): number {
  let hash = 0;
  for (let at = 0; at < text.length; at++) hash = (Math.imul(hash, 31) + text.charCodeAt(at)) | 0;
  return hash;
}
