import { stripVTControlCharacters } from "node:util";
import { quotedCrash } from "../../core/history/crash-report.ts";
import type { Refusal } from "./sim-process.ts";

const KEPT_CHARS = 4_000;
const KEPT_LINES = 25;
/** Go can print the stacks of all goroutines after a crash. */
const SEARCHED_CHARS = 512 * 1024;

/** The end of the output of a node's latest incarnation, and what the simulator refused it. */
export class LastOutput {
  readonly #report: (message: string) => void;
  readonly #reported = new Set<string>();
  /** By message. */
  #refusals = new Map<string, Refusal>();
  #text = "";
  /** A longer end of the output, in which to find the start of a crash report. */
  #searched = "";

  /** @param report is called once for each refusal on which the program's behavior may depend. */
  constructor(report: (message: string) => void) {
    this.#report = report;
  }

  /** The refusal that can explain why the incarnation has failed, if there is one. */
  get refusal(): Refusal | undefined {
    const all = [...this.#refusals.values()];
    const printed = all.findLast((error) => this.#text.includes(error.message));
    return printed ?? all.findLast(({ kind }) => kind !== "optional");
  }

  clear(): void {
    this.#text = "";
    this.#searched = "";
    this.#refusals = new Map();
  }

  add(text: string): void {
    this.#text += text;
    if (this.#text.length > 2 * KEPT_CHARS) this.#text = this.#text.slice(-KEPT_CHARS);
    this.#searched += text;
    if (this.#searched.length > 2 * SEARCHED_CHARS)
      this.#searched = this.#searched.slice(-SEARCHED_CHARS);
  }

  addRefusal(refusal: Refusal): void {
    const { hint, message } = refusal;
    this.#refusals.set(message, refusal);
    if (refusal.kind === "optional" || this.#reported.has(message)) return;
    this.#reported.add(message);
    this.#report(`${message}. ${hint}`);
  }

  describe(): string {
    const lines = stripVTControlCharacters(this.#text).trimEnd().split("\n").slice(-KEPT_LINES);
    const refused = [...this.#refusals.values()]
      .map((it) => `\n${it.message}. ${it.hint}`)
      .join("");
    if (this.#text === "") return `It wrote no output.${refused}`;
    const crash = quotedCrash(stripVTControlCharacters(this.#searched).split("\n"), lines);
    return [...crash, "Its last output:", ...lines.map((line) => `  ${line}`)].join("\n") + refused;
  }
}
