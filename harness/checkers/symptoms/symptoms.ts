// Describes the failures of a run of real programs: what went wrong, when, after which faults, and which follow from others.

import { earlyHangNs } from "../../core/faults/early-hang.ts";
import { episodesIn } from "../../core/faults/episodes.ts";
import { faultRecords } from "../../core/faults/faults.ts";
import { DISK_ERROR, needsMet, POWER_LOSS, TORN_WRITE } from "../../core/faults/needs.ts";
import { hasHeapFor } from "../../core/heap.ts";
import { type History, OPERATION_HEAP_BYTES } from "../../core/history/history.ts";
import type { TimeNs } from "../../core/ids.ts";
import { groupName, namePartsOf } from "../../core/verdicts/failure-groups.ts";
import {
  CRASH,
  kindOf,
  LOST,
  REPLICAS,
  type Signature,
  STALE,
  STALE_COPY,
  WRONG_SCAN,
} from "../../core/verdicts/finding-names.ts";
import { failuresIn } from "../../core/verdicts/named-failure.ts";
import type { CheckerResult, Finding } from "../../core/verdicts/verdict.ts";
import { waysOf } from "./wrong-reads.ts";

export interface Symptom extends Signature {
  readonly checker: string;
  readonly group: string;
  readonly finding: Finding;
  readonly isViolation: boolean;
  /** The damage was done between these two. */
  readonly goodNs: TimeNs;
  readonly wrongNs: TimeNs;
  /** The symptom that this one follows from, and which follows from no other. */
  readonly cause?: Symptom | undefined;
}

const OF_REGISTERS = ["linearizable", "ladder", "sequential"];
const OUTAGE = /^availability\/|^audit\/stuck-replica/;
/** Wrong data can follow from that of an earlier kind. */
const DEEPEST_FIRST = [REPLICAS, LOST, STALE_COPY, STALE];

/** The symptom that is closest to its cause comes first. */
export function symptomsIn(
  results: Readonly<Record<string, CheckerResult>>,
  history: History,
): readonly Symptom[] {
  const all = Object.entries(results).flatMap(([checker, result]) => {
    const isViolation = result.valid === false;
    const doubts = isViolation && result.doubts ? failuresIn({ ...result, valid: "unknown" }) : [];
    return [
      ...failuresIn(result).map((it) => symptomOf(checker, it, isViolation, history)),
      ...doubts.map((it) => symptomOf(checker, it, false, history)),
    ];
  });
  all.sort(
    (a, b) => depthOf(a) - depthOf(b) || a.kinds.length - b.kinds.length || a.wrongNs - b.wrongNs,
  );
  const folded: Symptom[] = [];
  for (const it of all) {
    const cause = folded.find((other) => follows(it, other, history));
    folded.push({ ...it, cause: cause?.cause ?? cause });
  }
  return folded;
}

function symptomOf(
  checker: string,
  finding: Finding,
  isViolation: boolean,
  history: History,
): Symptom {
  const group = groupName(checker, finding);
  // The list of the types that were not served varies with the workloads.
  const name = namePartsOf(group)[0].replace(/^(availability\/no-recovery): .*/, "$1");
  const span = spanOf(checker, name, finding, history);
  const met = needsMet(history, span.goodNs, span.wrongNs);
  const facts = {
    checker,
    group,
    finding,
    isViolation,
    ...span,
    symptom: name,
    kinds: [kindOf(name)],
  };
  if (checker === "logs" || checker === "invariants") {
    const kinds = [name, finding.oldName ?? []].flat().map(kindOf);
    return { ...facts, kinds, needs: null };
  }
  if (name.startsWith("nodes/")) {
    // Each of these can leave the same broken file.
    const onDisk = [POWER_LOSS, TORN_WRITE, DISK_ERROR];
    const needs = met.some((it) => onDisk.includes(it)) ? ["a disk fault"] : [];
    const isAtStart = finding.anomaly === "no-restart" || finding.message.includes("did not start");
    return {
      ...facts,
      needs: isAtStart ? [...needs, ...met.filter((it) => !onDisk.includes(it))] : null,
    };
  }
  const fits =
    OF_REGISTERS.includes(checker) && hasHeapFor(history.columns.count * OPERATION_HEAP_BYTES);
  const ways = (fits ? waysOf(finding, history) : []).map((it) =>
    it === REPLICAS ? "audit/replica-divergence" : `${checker}/${finding.anomaly}: ${it}`,
  );
  const [likeliest = name] = ways;
  const symptom = kindOf(likeliest) === kindOf(name) ? name : likeliest;
  return { ...facts, symptom, kinds: [...new Set([symptom, ...ways].map(kindOf))], needs: met };
}

function spanOf(checker: string, name: string, { blame, ops }: Finding, history: History) {
  const timesNs = ops.flatMap((it) => history.opWithIndex(it)?.time ?? []).sort((a, b) => a - b);
  const [goodNs = history.endNs] = timesNs;
  const hungNs = OUTAGE.test(name) ? earlyHangNs(history) : null;
  if (hungNs !== null) return { goodNs: hungNs, wrongNs: hungNs };
  // Without the operation that missed it, a loss can be from any later time.
  const isOpen = checker === "audit" || (kindOf(name) === LOST && !blame);
  const missed = blame && history.operations.find((it) => it.invoke.index === blame.contradicted);
  const wrongNs = missed?.completion?.time ?? timesNs.at(-1);
  return { goodNs, wrongNs: isOpen ? history.endNs : (wrongNs ?? history.endNs) };
}

function depthOf({ checker, kinds, symptom }: Symptom): number {
  const own = ["invariants", "logs", "nodes"].indexOf(symptom.split("/")[0] ?? "");
  if (own >= 0) return own;
  if (OUTAGE.test(symptom)) return 20;
  // This checker repeats the findings of another, under more names.
  const at = DEEPEST_FIRST.indexOf(kinds[0] ?? "");
  return (checker === "ladder" ? 10 : 3) + (at < 0 ? DEEPEST_FIRST.length : at);
}

/** @param cause comes earlier in the order of {@link depthOf}. */
function follows(it: Symptom, cause: Symptom, history: History): boolean {
  const isCrash = ({ kinds }: Symptom) => kinds[0]?.startsWith(CRASH) === true;
  const sharesKind = it.kinds.some((kind) => cause.kinds.includes(kind));
  if (isCrash(it)) {
    const isMute = /: (SIG[A-Z]+|status \d+|no output)$/.test(it.symptom);
    return isCrash(cause) && (sharesKind || isMute);
  }
  if (OUTAGE.test(it.symptom)) {
    // An episode starts only when all nodes work again.
    const last =
      episodesIn(history).at(-1) ??
      faultRecords(history).findLast(({ record }) => record.phase === "start");
    const isRecent = cause.wrongNs >= (last?.op.time ?? 0);
    // A replica is stuck if it lacks the latest writes.
    const losesWrites = /replica/.test(it.symptom) && cause.kinds.join() === LOST;
    return isRecent && (isCrash(cause) || OUTAGE.test(cause.symptom) || losesWrites);
  }
  if (it.needs === null || isCrash(cause) || it.checker === cause.checker) return false;
  if (it.finding.ops.some((index) => cause.finding.ops.includes(index))) return true;
  const isAlike = sharesKind || (cause.kinds[0] === REPLICAS && it.kinds.includes(LOST));
  const isOwn = DEEPEST_FIRST.some((kind) => it.kinds.includes(kind)) && !isAlike;
  const explains =
    DEEPEST_FIRST.includes(cause.kinds[0] ?? "") && !cause.kinds.includes(WRONG_SCAN);
  // A name with its own details, such as that of a missed event, is better evidence than a common time.
  const isDetailed = !isAlike && it.finding.group !== undefined;
  const overlaps = cause.goodNs <= it.wrongNs && it.goodNs <= cause.wrongNs;
  return explains && overlaps && !isOwn && !isDetailed && it.kinds[0] !== WRONG_SCAN;
}
