import { stripVTControlCharacters } from "node:util";
import type { Refusal } from "./sim-process.ts";

const KEPT_CHARS = 4_000;
const KEPT_LINES = 25;

/** The end of the output of a node's latest incarnation, and what the simulator refused it. */
export class LastOutput {
  readonly #report: (message: string) => void;
  readonly #reported = new Set<string>();
  /** By message. */
  #refusals = new Map<string, Refusal>();
  #text = "";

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
    this.#refusals = new Map();
  }

  add(text: string): void {
    this.#text += text;
    if (this.#text.length > 2 * KEPT_CHARS) this.#text = this.#text.slice(-KEPT_CHARS);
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
    return `Its last output:\n${lines.map((line) => `  ${line}`).join("\n")}${refused}`;
  }
}
