import { plural } from "../../core/values/plural.ts";
import type { Checker } from "../../core/verdicts/checker.ts";
import type { ClaimedModel } from "../../core/verdicts/consistency.ts";
import { opRef, text } from "../../core/verdicts/text.ts";
import { type BrokerModel, isClaimed, type ModelFinding, resultByClaim } from "../by-claim.ts";
import { withLostWrites } from "../findings.ts";
import { findingsIn, LOG_ANOMALIES } from "../kafka/findings.ts";
import type { Poll, Send } from "../kafka/log-history.ts";
import type { NamedChecker } from "../named-checker.ts";
import {
  GROUP_ANOMALIES,
  redeliveryCount,
  rewoundOffsets,
  skippedMessages,
} from "./group-findings.ts";
import { type Partition, partitionsOf, seenIn } from "./partitions.ts";

const TRANSACTIONAL = ["read-committed"] as const;

export const CONSUMER_GROUP: NamedChecker = {
  name: "consumer-group",
  summary: "a partitioned log loses, duplicates and reorders nothing, and its group skips nothing",
  uses: ["claims", "consistencyModels"],
  create: ({ claimed, consistencyModels }) =>
    groupChecker([
      ...(claimed ?? (["sequential", "no-lost-writes"] as const)),
      ...(consistencyModels ?? TRANSACTIONAL),
    ]),
};

const MODEL_OF: Readonly<Record<string, BrokerModel>> = {
  duplicate: "sequential",
  "nonmonotonic-send": "sequential",
};

/**
 * The rules of the `kafka` checker, and those of a consumer group. The claims decide whether lost messages
 * (`no-lost-writes`), duplicated or reordered messages (`sequential`) and messages of aborted transactions
 * (`read-committed`) are violations or are only counted.
 */
export function groupChecker(claimed: readonly ClaimedModel[] | null): Checker {
  const isDurable = isClaimed("no-lost-writes", claimed);
  return {
    name: "consumer-group",
    anomalies: { ...LOG_ANOMALIES, ...GROUP_ANOMALIES },
    async check(history) {
      const partitions = partitionsOf(history, isClaimed("read-committed", claimed));
      const findings = partitions.flatMap((partition) => findingsOf(partition, isDurable));
      const count = (name: string): number =>
        findings.filter(({ anomaly }) => anomaly === name).length;
      const sends = partitions.flatMap((partition) => partition.sends);
      const acknowledged = sends.filter(({ outcome }) => outcome === "ok").length;
      const lost = count("lost-write");
      const undecided = partitions.flatMap(unseenSends).length - lost;
      const duplicated = partitions.reduce((sum, it) => sum + duplicateCount(it), 0);
      const redelivered = partitions.reduce((sum, it) => sum + redeliveryCount(it), 0);
      const abortedReads = count("aborted-read");
      const hasTransactions = sends.some(({ invoke }) => invoke.f === "transaction");
      const measurements = [
        {
          name: "messages",
          text: `${acknowledged} acknowledged, ${lost} lost, ${duplicated} appended twice${hasTransactions ? `, ${abortedReads} read although aborted` : ""}`,
        },
        {
          name: "redelivered",
          text: `${plural(redelivered, "message")}, after rebalances of the group`,
        },
      ];
      const skipped = count("group-skip") + count("poll-skip");
      const survey = {
        findings,
        models: [
          "no-lost-writes",
          "sequential",
          ...(hasTransactions ? TRANSACTIONAL : []),
        ] as const,
        measurements,
        whyInconclusive: whyInconclusive(acknowledged, isDurable ? undecided : 0),
        details: {
          isIdle: acknowledged === 0,
          partitions: partitions.length,
          acknowledged,
          lost,
          duplicated,
          skipped,
          abortedReads,
          redelivered,
        },
      };
      const result = resultByClaim(survey, claimed, history);
      return isDurable ? withLostWrites(result, { lost, acknowledged }) : result;
    },
  };
}

function whyInconclusive(acknowledged: number, undecided: number): string | null {
  if (acknowledged === 0) return "No message was acknowledged.";
  if (undecided === 0) return null;
  return `No consumer saw ${undecided} of the ${plural(acknowledged, "acknowledged message")}, but no final scan shows that they are lost.`;
}

function findingsOf(partition: Partition, isDurable: boolean): readonly ModelFinding[] {
  const { key, polls } = partition;
  const seen = seenIn(partition);
  // A log reuses the offset of a lost message. That must not also count as two messages at one offset.
  const sends = partition.sends.map((send) =>
    isDurable && seen.has(send.message) ? send : { ...send, offset: null },
  );
  const transactions = new Set(
    sends.flatMap(({ invoke }) => (invoke.f === "transaction" ? [invoke.index] : [])),
  );
  const ofLog = findingsIn({ key, polls, sends }).map((finding): ModelFinding => {
    const { anomaly, ops } = finding;
    const isAborted = anomaly === "aborted-read" && ops.some((op) => transactions.has(op));
    const model = isAborted ? "read-committed" : MODEL_OF[anomaly];
    return model === undefined ? finding : { ...finding, model };
  });
  const lost = unseenSends(partition).flatMap((send) => lostMessage(partition, send) ?? []);
  return [...lost, ...ofLog, ...skippedMessages(partition), ...rewoundOffsets(partition)];
}

function unseenSends(partition: Partition): readonly Send[] {
  const seen = seenIn(partition);
  return partition.sends.filter(({ message, outcome }) => outcome === "ok" && !seen.has(message));
}

/** An acknowledged message that no consumer saw is lost if a poll read past its offset, or a final scan missed it. */
function lostMessage({ key, polls }: Partition, send: Send): ModelFinding | null {
  const { invoke, message, offset } = send;
  const passes = ({ from, pairs }: Poll): boolean =>
    offset !== null && from <= offset && offset <= (pairs.at(-1)?.[0] ?? -1);
  const poll = polls.find(passes) ?? polls.find(({ isSettled }) => isSettled);
  if (poll === undefined) return null;
  const end = send.end ?? invoke;
  const sent =
    end.type === "ok"
      ? text`was acknowledged${offset === null ? "" : ` at offset ${offset}`} (${opRef(end.index)})`
      : text`belongs to a transaction (${opRef(invoke.index)}) of which consumers saw another message`;
  const read = passes(poll) ? "read that offset" : "read the whole partition";
  return {
    anomaly: "lost-write",
    model: "no-lost-writes",
    message: text`log ${key}: ${message} ${sent}, but no consumer saw it, although the ${poll.invoke.f} at ${opRef(poll.end.index)} ${read}`,
    ops: [...new Set([invoke.index, end.index, poll.end.index])].sort((a, b) => a - b),
    key,
  };
}

/** The number of offsets that repeat the message of another offset. */
function duplicateCount({ polls }: Partition): number {
  const byOffset = new Map(polls.flatMap(({ pairs }) => pairs));
  return byOffset.size - new Set(byOffset.values()).size;
}
