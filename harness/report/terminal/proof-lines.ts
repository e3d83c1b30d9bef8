import { positionText } from "../../core/op.ts";
import type { TransactionProof } from "../../core/transaction-proof.ts";
import type { Proof } from "../facts/proof.ts";
import type { RunData } from "../run-data.ts";
import { countOf, momentText } from "../text/numbers.ts";
import { callText, resultText, whereText } from "../text/operations.ts";
import type { Line } from "../text/terminal-line.ts";

/** With a line that tells of more: no more than four lines. */
const PROOF_OPERATIONS = 4;
/** Of the call, and of the result: two lines at most. */
const OPERATION_CHARS = 72;

/** Of a longer argument, the first and the last step are shown. */
const MOST_STEPS = 3;

/** The operations of the first proof under their history lines, and its argument. */
export function proofLines({ verdict }: RunData, proofs: readonly Proof[]): readonly Line[] {
  const proof = proofs.find(({ valid }) => valid === false);
  if (!proof) return [];
  const { operations } = proof;
  const count = operations.length > PROOF_OPERATIONS ? PROOF_OPERATIONS - 1 : PROOF_OPERATIONS;
  const shown = operations.slice(0, count).map((operation) => ({
    label: `${nameIn(proof, operation)}${positionText(operation.invoke)}`,
    text: `${whereText(operation)} ${callText(operation.invoke, OPERATION_CHARS)} → ${resultText(operation, OPERATION_CHARS)}  (${spanText(operation)})`,
    rows: 2,
  }));
  const cut = operations.length - shown.length;
  const more = { label: "", text: `${countOf(cut, "more operation")} in the report` };
  return [...shown, ...(cut > 0 ? [more] : []), ...argumentOf(proof, verdict.reason)];
}

/** `T1 `: what a proof of transactions calls it in its steps. */
function nameIn({ graph }: Proof, { invoke }: Proof["operations"][number]): string {
  const node = graph?.nodes.find(({ index }) => index === invoke.index);
  return node === undefined ? "" : `${node.name} `;
}

/** What the reason above has not said yet. */
function argumentOf({ graph, steps, faultContext }: Proof, reason: string): readonly Line[] {
  const argument = graph?.edges.length ? edgeSteps(graph) : steps.map((step) => step.trim());
  const ends =
    argument.length > MOST_STEPS
      ? [argument[0], "(more in the report)", argument.at(-1)]
      : argument;
  const lines = ends
    .flatMap((step) => (step === undefined || reason.includes(step) ? [] : [step]))
    .map((text, i) => ({
      label: i === 0 ? "why" : "",
      text,
      rows: 3,
      spare: argument.length > 2 && i > 0,
    }));
  return faultContext === null
    ? lines
    : [...lines, { label: "when", text: faultContext, spare: true }];
}

/** The argument of a proof about transactions, without the steps that introduce the transactions. */
function edgeSteps({ contradiction, edges }: TransactionProof): readonly string[] {
  return edges.map(({ from, reason, to }, at) => {
    const step = `${from} comes before ${to}: ${reason}.`;
    return at === edges.length - 1 ? `${step} ${contradiction}` : step;
  });
}

function spanText({ invoke, completion }: Proof["operations"][number]): string {
  return `${momentText(invoke.time)} – ${completion ? momentText(completion.time) : "never"}`;
}
