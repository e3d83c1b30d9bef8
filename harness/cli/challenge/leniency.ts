import { History, type Operation } from "../../core/history/history.ts";
import { errorName, type Op } from "../../core/history/op.ts";
import { MALFORMED_REPLY } from "../../core/history/served.ts";
import { type Json, jsonEqual } from "../../core/values/json.ts";
import type { VerdictDocument } from "../../core/verdicts/verdict-document.ts";
import { analyze } from "../../run/analyze.ts";
import type { Case } from "../../run/case.ts";

/** A mistake in responses that Maelstrom does not check for. */
interface Leniency {
  /** Shown to the user when the program passes despite the mistake. */
  readonly advice: string;
  /** Returns the operation's history entries with the mistake corrected, or none if there is no mistake. */
  readonly repaired: (operation: Operation) => readonly Op[];
}

const LENIENCIES: readonly Leniency[] = [
  {
    advice: "A response must include every read of the request, even a repeated one.",
    repaired: withoutMissingReads,
  },
  {
    // Go maps return 0 for a key that was never written, and no challenge ever writes 0.
    advice: "A register that was never written must be read as null, not as 0.",
    repaired: withNullForZero,
  },
  {
    advice: "A read should return each message only once.",
    repaired: withoutDuplicates,
  },
  {
    advice: "Every reply must have the type and the fields that the protocol specifies.",
    repaired: asPlainError,
  },
];
const TOLERATED_ANOMALIES: readonly string[] = [
  "missing-null",
  "wrong-shape",
  "duplicated-element",
];

export interface LenientVerdict {
  readonly verdict: VerdictDocument;
  readonly advice: readonly string[];
}

/** Rechecks the history without the mistakes that Maelstrom accepts. Returns null if there are none. */
export async function checkLeniently(
  verdict: VerdictDocument,
  history: History,
  testCase: Case,
): Promise<LenientVerdict | null> {
  const findings = Object.values(verdict.checkers).flatMap((result) => result.findings ?? []);
  const isTolerated = findings.some(({ anomaly }) => TOLERATED_ANOMALIES.includes(anomaly));
  if (!isTolerated && history.operations.flatMap(asPlainError).length === 0) return null;
  const advice: string[] = [];
  let repaired = history;
  for (const leniency of LENIENCIES) {
    const changed = new Map(
      repaired.operations.flatMap(leniency.repaired).map((op) => [op.index, op]),
    );
    if (changed.size === 0) continue;
    advice.push(`${leniency.advice} Maelstrom accepts this mistake, so the challenge does too.`);
    const ops = repaired.ops.map((op) => changed.get(op.index) ?? op);
    repaired = new History(ops, history.facts);
  }
  return { verdict: await analyze(repaired, testCase), advice };
}

/** If the response lacks only reads, removes those reads from the invocation too. */
function withoutMissingReads({ completion, invoke }: Operation): readonly Op[] {
  if (completion?.type !== "ok") return [];
  const requested = microsOf(invoke);
  const responded = microsOf(completion);
  if (responded.length >= requested.length) return [];
  const left = [...responded];
  const kept = requested.filter((micro) => {
    const hasResponse = left[0] !== undefined && isResponseTo(left[0], micro);
    if (hasResponse) left.shift();
    return hasResponse || micro[0] !== "r";
  });
  return left.length === 0 && kept.length === responded.length ? [{ ...invoke, value: kept }] : [];
}

type Micro = readonly Json[];

function isResponseTo(response: Micro, requested: Micro): boolean {
  const shown = (micro: Micro): Json => (micro[0] === "r" ? micro.slice(0, 2) : micro);
  return jsonEqual(shown(response), shown(requested));
}

function withNullForZero({ completion }: Operation): readonly Op[] {
  if (completion?.type !== "ok") return [];
  const micros = microsOf(completion);
  const isZero = ([f, , value]: Micro): boolean => f === "r" && value === 0;
  if (!micros.some(isZero)) return [];
  const value = micros.map((micro) => (isZero(micro) ? [...micro.slice(0, 2), null] : micro));
  return [{ ...completion, value }];
}

function withoutDuplicates({ completion, invoke }: Operation): readonly Op[] {
  if (invoke.f !== "read" || completion?.type !== "ok" || !Array.isArray(completion.value))
    return [];
  const value = [...new Set(completion.value)];
  return value.length < completion.value.length ? [{ ...completion, value }] : [];
}

function asPlainError({ completion }: Operation): readonly Op[] {
  return completion && errorName(completion) === MALFORMED_REPLY
    ? [{ ...completion, error: "crash" }]
    : [];
}

function microsOf({ f, value }: Op): readonly Micro[] {
  if (f !== "txn" || !Array.isArray(value)) return [];
  return value.every((micro) => Array.isArray(micro)) ? (value as readonly Micro[]) : [];
}
