import type { FaultWindow } from "../../core/faults/faults.ts";
import type { Operation } from "../../core/history/history.ts";
import { lineOf } from "../../core/history/op.ts";
import { countOf, durationText, momentText } from "../../core/text/numbers.ts";
import { oneLine } from "../../core/text/visible.ts";
import { plainText } from "../../core/verdicts/render.ts";
import { anomalyLabelOf } from "../facts/anomaly-label.ts";
import type { ReportFinding } from "../facts/report-findings.ts";
import { lettered } from "../text/lettered.ts";
import { letterOf } from "../text/letters.ts";
import { callText, nameText, nodeOf, resultText } from "../text/operations.ts";
import { CounterexampleDrawing } from "./counterexample-drawing.tsx";
import { CycleDrawing } from "./cycle-drawing.tsx";
import { LongText, Notes, Section } from "./parts.tsx";
import { NumberCell, Table } from "./table.tsx";

/** The number of findings shown expanded. The rest are collapsed. */
const EXPANDED_FINDINGS = 3;
const MAX_FINDINGS = 30;
/** A counterexample with more operations is too long to read. */
const MAX_OPERATIONS = 40;
const STEP_CHARS = 600;
const MAX_STEPS = 60;
/** Length limits for a value when collapsed and when expanded. */
const CELL_CHARS = 160;
const VALUE_CHARS = 1_000;

interface CounterexampleSectionProps {
  readonly findings: readonly ReportFinding[];
  readonly invalid: boolean;
  readonly windows: readonly FaultWindow[];
}

/** Each finding's conflicting operations, with an explanation. */
export function CounterexampleSection({ findings, invalid, windows }: CounterexampleSectionProps) {
  if (findings.length === 0) {
    if (!invalid) return null;
    return (
      <Section id="proof" title="Counterexample">
        <p>
          No checker identified the operations involved. See the reason above and the checker
          details below.
        </p>
      </Section>
    );
  }
  const shown = findings.slice(0, MAX_FINDINGS);
  const folded = shown.slice(EXPANDED_FINDINGS);
  const cut = findings.length - shown.length;
  return (
    <Section id="proof" title={invalid ? "Counterexample" : "Findings"}>
      {shown.slice(0, EXPANDED_FINDINGS).map((finding, i) => (
        <FindingCard key={i} finding={finding} windows={windows} at={i} />
      ))}
      {folded.length > 0 ? (
        <details>
          <summary>{countOf(folded.length, "more finding")}</summary>
          {folded.map((finding, i) => (
            <FindingCard key={i} finding={finding} windows={windows} at={EXPANDED_FINDINGS + i} />
          ))}
        </details>
      ) : null}
      <Notes notes={cut > 0 ? [`See verdict.json for ${countOf(cut, "further finding")}.`] : []} />
    </Section>
  );
}

interface FindingCardProps {
  readonly finding: ReportFinding;
  /** The index of this finding. */
  readonly at: number;
  readonly windows: readonly FaultWindow[];
}

function FindingCard({ finding, at, windows }: FindingCardProps) {
  const operations = finding.operations.slice(0, MAX_OPERATIONS);
  const steps = finding.stepParts.slice(0, MAX_STEPS);
  const hasCycle = (finding.graph?.edges.length ?? 0) > 0;
  const { code, meaning, name } = anomalyLabelOf(finding);
  return (
    <article class="card proof" data-proof={at}>
      <h3>
        <span class="muted">{at + 1}.</span> {name}
        {code === null ? null : <span class="muted"> ({code})</span>}
        {finding.key === undefined ? null : (
          <>
            {" "}
            on key <code>{nameText(finding.key)}</code>
          </>
        )}
        <span class="muted"> found by the {oneLine(finding.checker, 60)} checker</span>
      </h3>
      {meaning === null ? null : <p class="meaning">{meaning}</p>}
      {finding.graph && hasCycle ? (
        <CycleDrawing graph={finding.graph} operations={operations} />
      ) : null}
      <Steps steps={steps} operations={operations} isFolded={hasCycle} />
      {finding.faultContext ? (
        <p class="context">
          {finding.hasSuspects ? <b>Likely cause: </b> : null}
          {finding.faultContext}
        </p>
      ) : null}
      {finding.atNs === null ? null : (
        <div class="proof-bar">
          <span class="proof-walk" />
          <span class="proof-said muted" aria-live="polite" />
        </div>
      )}
      {operations.length > 0 ? (
        <>
          <CounterexampleDrawing
            operations={operations}
            windows={windows}
            placement={finding.placement}
          />
          <OperationTable operations={operations} />
        </>
      ) : null}
      <Notes notes={omissions(finding, operations.length, steps.length)} />
    </article>
  );
}

interface StepsProps {
  readonly steps: ReportFinding["stepParts"];
  readonly operations: readonly Operation[];
  /** Collapse the steps, because a cycle diagram shows the same information. */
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
      <summary>Full explanation</summary>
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
    "#Invoked",
    "#Completed",
    "#Latency",
  ];
  return (
    <Table caption="Operations in invocation order" columns={columns}>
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
            <NumberCell name="invoked">{momentText(invoke.time)}</NumberCell>
            <NumberCell name="completed">
              {completion ? momentText(completion.time) : "never"}
            </NumberCell>
            <NumberCell name="latency">
              {completion ? durationText(completion.time - invoke.time) : "–"}
            </NumberCell>
          </tr>
        );
      })}
    </Table>
  );
}

function omissions(
  finding: ReportFinding,
  shownCount: number,
  stepCount: number,
): readonly string[] {
  const notes: string[] = [];
  const cut = finding.operations.length - shownCount;
  if (cut > 0) notes.push(`See verdict.json for ${countOf(cut, "more operation")}.`);
  const cutSteps = finding.steps.length - stepCount;
  if (cutSteps > 0) notes.push(`See verdict.json for ${countOf(cutSteps, "more step")}.`);
  const faultOps = finding.operations.length === 0 ? [] : finding.nemesisOps.slice(0, 10);
  if (faultOps.length > 0) {
    const named = faultOps.map(({ f, time }) => `${oneLine(f, 60)} at ${momentText(time)}`);
    notes.push(`From the fault log: ${named.join(", ")}.`);
  }
  if (finding.missingIndexes.length > 0) {
    const some = finding.missingIndexes
      .slice(0, 10)
      .map((index) => lineOf({ index }))
      .join(", ");
    notes.push(
      `The finding also refers to ${countOf(finding.missingIndexes.length, "line")} missing from this history: ${some}.`,
    );
  }
  return notes;
}
