import { partitionSidesIn } from "../../core/faults/partition-sides.ts";
import { oneLine } from "../../core/text/visible.ts";
import { blockingIn } from "../../core/verdicts/blocking.ts";
import { LADDER_CHECKER, type Ladder, ladderIn } from "../../core/verdicts/ladder.ts";
import { SHARD_LOAD_CHECKER, shardLoadIn } from "../../core/verdicts/shard-load.ts";
import type { CheckerResult } from "../../core/verdicts/verdict.ts";
import { ladderOfRun } from "../facts/run-ladder.ts";
import type { RunData } from "../run-data.ts";
import { BlockingTable } from "./blocking-table.tsx";
import { Figures } from "./figures.tsx";
import { LadderTable } from "./ladder-table.tsx";
import { PartitionSidesTable } from "./partition-sides-table.tsx";
import { LongText, Section, ValidityBadge } from "./parts.tsx";
import { ShardLoadTable } from "./shard-load-table.tsx";

/** Checkers that never report a violation. A "valid" badge next to stale reads would be misleading. */
const MEASUREMENT_CHECKERS: readonly string[] = ["staleness", SHARD_LOAD_CHECKER];

/** Each checker's result and statistics. */
export function CheckersSection({ data: { verdict } }: { readonly data: RunData }) {
  const results = Object.entries(verdict.checkers);
  const ladder = ladderOfRun(verdict);
  return (
    <Section id="checkers" title="Checkers">
      {results.length === 0 ? <p>No checker ran.</p> : null}
      <div class="cards">
        {results.map(([name, result]) => (
          <CheckerCard key={name} name={name} result={result} runLadder={ladder} />
        ))}
      </div>
    </Section>
  );
}

interface CheckerCardProps {
  readonly name: string;
  readonly result: CheckerResult;
  readonly runLadder: Ladder | null;
}

function CheckerCard({ name, result, runLadder }: CheckerCardProps) {
  const { valid, reason, findings, details } = result;
  const ladder = name === LADDER_CHECKER ? runLadder : null;
  const sides = partitionSidesIn(details);
  const blocked = blockingIn(details);
  const load = shardLoadIn(details);
  const isTable = load !== null || ladder !== null || sides !== null || blocked !== null;
  // If no model is claimed, the checker enforces nothing and its result is meaningless.
  const onlyMeasures =
    MEASUREMENT_CHECKERS.includes(name) ||
    (ladderIn(details)?.rungs.every(({ isClaimed }) => !isClaimed) ?? false);
  return (
    <article class={isTable ? "card wide" : "card"}>
      <h3>
        {oneLine(name, 60)}{" "}
        {valid === true && onlyMeasures ? (
          <span class="muted">measurement only</span>
        ) : (
          <ValidityBadge valid={valid} />
        )}
      </h3>
      {reason === undefined ? null : (
        <div class="said">
          <LongText text={reason} />
        </div>
      )}
      {findings && findings.length > 0 ? <p>Findings: {findings.length}</p> : null}
      {ladder === null ? null : <LadderTable ladder={ladder} />}
      {sides === null ? null : <PartitionSidesTable sides={sides} ladder={runLadder} />}
      {blocked === null ? null : <BlockingTable blocking={blocked} />}
      {load === null ? null : <ShardLoadTable load={load} />}
      {details === undefined || isTable ? null : <Figures figures={details} />}
    </article>
  );
}
