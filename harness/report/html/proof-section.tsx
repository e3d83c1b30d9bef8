import type { FaultWindow } from "../../core/faults.ts";
import type { Operation } from "../../core/history.ts";
import { lineOf } from "../../core/op.ts";
import { plainText } from "../../core/render.ts";
import { happeningOf } from "../facts/happening.ts";
import type { Proof } from "../facts/proof.ts";
import { lettered } from "../text/lettered.ts";
import { letterOf } from "../text/letters.ts";
import { countOf, durationText, momentText } from "../text/numbers.ts";
import { callText, nameText, nodeOf, resultText } from "../text/operations.ts";
import { oneLine } from "../text/visible.ts";
import { CycleDrawing } from "./cycle-drawing.tsx";
import { LongText, Notes, Section } from "./parts.tsx";
import { ProofDrawing } from "./proof-drawing.tsx";
import { NumberCell, Table } from "./table.tsx";

/** Shown open; the rest is folded away. */
const OPEN_PROOFS = 3;
const MAX_PROOFS = 30;
/** A proof of more operations than this is not read by anyone. */
const MAX_OPERATIONS = 40;
const STEP_CHARS = 600;
const MAX_STEPS = 60;
/** Of a value, at first sight and at most. */
const CELL_CHARS = 160;
const VALUE_CHARS = 1_000;

interface ProofSectionProps {
  readonly proofs: readonly Proof[];
  readonly invalid: boolean;
  readonly windows: readonly FaultWindow[];
}

/** The operations that contradict, and why. */
export function ProofSection({ proofs, invalid, windows }: ProofSectionProps) {
  if (proofs.length === 0) {
    if (!invalid) return null;
    return (
      <Section id="proof" title="Proof">
        <p>No checker named the operations. See its reason above and its details below.</p>
      </Section>
    );
  }
  const shown = proofs.slice(0, MAX_PROOFS);
  const folded = shown.slice(OPEN_PROOFS);
  const cut = proofs.length - shown.length;
  return (
    <Section id="proof" title={invalid ? "Proof" : "Findings"}>
      {shown.slice(0, OPEN_PROOFS).map((proof, i) => (
        <ProofCard key={i} proof={proof} windows={windows} at={i} />
      ))}
      {folded.length > 0 ? (
        <details>
          <summary>{countOf(folded.length, "more finding")}</summary>
          {folded.map((proof, i) => (
            <ProofCard key={i} proof={proof} windows={windows} at={OPEN_PROOFS + i} />
          ))}
        </details>
      ) : null}
      <Notes notes={cut > 0 ? [`${countOf(cut, "further finding")} in verdict.json only.`] : []} />
    </Section>
  );
}

interface ProofCardProps {
  readonly proof: Proof;
  /** Its place among the proofs. */
  readonly at: number;
  readonly windows: readonly FaultWindow[];
}

function ProofCard({ proof, at, windows }: ProofCardProps) {
  const operations = proof.operations.slice(0, MAX_OPERATIONS);
  const steps = proof.stepParts.slice(0, MAX_STEPS);
  const hasCycle = (proof.graph?.edges.length ?? 0) > 0;
  const { code, meaning, name } = happeningOf(proof);
  return (
    <article class="card proof" data-proof={at}>
      <h3>
        <span class="muted">{at + 1}.</span> {name}
        {code === null ? null : <span class="muted"> ({code})</span>}
        {proof.key === undefined ? null : (
          <>
            {" "}
            on key <code>{nameText(proof.key)}</code>
          </>
        )}
        <span class="muted"> found by {oneLine(proof.checker, 60)}</span>
      </h3>
      {meaning === null ? null : <p class="meaning">{meaning}</p>}
      {proof.graph && hasCycle ? (
        <CycleDrawing proof={proof.graph} operations={operations} />
      ) : null}
      <Steps steps={steps} operations={operations} isFolded={hasCycle} />
      {proof.faultContext ? <p class="context">{proof.faultContext}</p> : null}
      {proof.atNs === null ? null : (
        <div class="proof-bar">
          <span class="proof-walk" />
          <span class="proof-said muted" aria-live="polite" />
        </div>
      )}
      {operations.length > 0 ? (
        <>
          <ProofDrawing operations={operations} windows={windows} placement={proof.placement} />
          <OperationTable operations={operations} />
        </>
      ) : null}
      <Notes notes={omissions(proof, operations.length, steps.length)} />
    </article>
  );
}

interface StepsProps {
  readonly steps: Proof["stepParts"];
  readonly operations: readonly Operation[];
  /** A drawing beside them tells the same. */
  readonly isFolded: boolean;
}

function Steps({ steps, operations, isFolded }: StepsProps) {
  const list = (
    <ol class="steps">
      {steps.map((step, i) => (
        <li key={i}>
          {plainText(step).length > STEP_CHARS ? (
            <LongText text={plainText(step)} chars={STEP_CHARS} />
          ) : (
            lettered(step, operations).map((piece, place) =>
              typeof piece === "string" ? (
                oneLine(piece, STEP_CHARS)
              ) : (
                <b key={place}>{piece.letter}</b>
              ),
            )
          )}
        </li>
      ))}
    </ol>
  );
  if (!isFolded) return list;
  return (
    <details>
      <summary>The whole argument in words</summary>
      {list}
    </details>
  );
}

function OperationTable({ operations }: { readonly operations: readonly Operation[] }) {
  const columns = [
    "",
    "#Line",
    "Process",
    "Node",
    "Operation",
    "Result",
    "#Began",
    "#Ended",
    "#Took",
  ];
  return (
    <Table caption="The operations, in the order in which they began" columns={columns}>
      {operations.map((operation, i) => {
        const { invoke, completion } = operation;
        return (
          <tr key={invoke.index} data-at={i}>
            <th scope="row">{letterOf(i)}</th>
            <NumberCell name="line">{lineOf(invoke)}</NumberCell>
            <td>p{invoke.process}</td>
            <td>{oneLine(nodeOf(operation) ?? "–", 40)}</td>
            <td class="code whole">
              <LongText text={callText(invoke, VALUE_CHARS)} chars={CELL_CHARS} />
            </td>
            <td class="code whole" data-name="→">
              <LongText text={resultText(operation, VALUE_CHARS)} chars={CELL_CHARS} />
            </td>
            <NumberCell name="began">{momentText(invoke.time)}</NumberCell>
            <NumberCell name="ended">
              {completion ? momentText(completion.time) : "never"}
            </NumberCell>
            <NumberCell name="took">
              {completion ? durationText(completion.time - invoke.time) : "–"}
            </NumberCell>
          </tr>
        );
      })}
    </Table>
  );
}

function omissions(proof: Proof, shownCount: number, stepCount: number): readonly string[] {
  const notes: string[] = [];
  const cut = proof.operations.length - shownCount;
  if (cut > 0) notes.push(`${countOf(cut, "more operation")} in verdict.json only.`);
  const cutSteps = proof.steps.length - stepCount;
  if (cutSteps > 0) notes.push(`${countOf(cutSteps, "more step")} in verdict.json only.`);
  const acts = proof.operations.length === 0 ? [] : proof.nemesisOps.slice(0, 10);
  if (acts.length > 0) {
    const named = acts.map(({ f, time }) => `${oneLine(f, 60)} at ${momentText(time)}`);
    notes.push(`From the fault log: ${named.join(", ")}.`);
  }
  if (proof.missingIndexes.length > 0) {
    const some = proof.missingIndexes
      .slice(0, 10)
      .map((index) => lineOf({ index }))
      .join(", ");
    notes.push(
      `The finding also names ${countOf(proof.missingIndexes.length, "line")} that this history does not have: ${some}.`,
    );
  }
  return notes;
}
