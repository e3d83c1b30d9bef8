import { z } from "zod";
import {
  healedAtNs,
  restOf,
  SETTLE_MS,
} from "../../harness/checkers/consistency/convergence/settling.ts";
import { defineChecker, type Violation } from "../../harness/checkers/define-checker.ts";
import type { History, Operation } from "../../harness/core/history/history.ts";
import type { Process } from "../../harness/core/ids.ts";
import { canonicalJson } from "../../harness/core/values/json.ts";
import type { Checker } from "../../harness/core/verdicts/checker.ts";
import type { ClaimedModel } from "../../harness/core/verdicts/consistency.ts";
import { opRef, type Text, text } from "../../harness/core/verdicts/text.ts";

const seenSchema = z.object({ version: z.number(), parts: z.array(z.json()) });

interface Read {
  readonly operation: Operation;
  readonly version: number;
  readonly parts: readonly unknown[];
}

/** Checks that reads of a multi-part configuration are atomic and monotonic, and eventually agree. */
export function configurationChecker(claimed: readonly ClaimedModel[] | null = null): Checker {
  const keepsWrites =
    claimed?.some((it) => it === "no-lost-writes" || it === "linearizable") ?? true;
  return defineChecker({
    name: "configuration",
    anomalies: {
      "torn-configuration": "A read returned a mix of two configurations.",
      "older-configuration": "A client read an older configuration than it had read before.",
      "different-configurations":
        "After the settling period, clients read different configurations.",
      "lost-configuration":
        "After the settling period, the configuration lacks an acknowledged update.",
    },
    violations: (history) => {
      const reads = readsIn(history);
      return [
        ...reads.flatMap(torn),
        ...goingBack(reads),
        ...different(reads, history),
        ...(keepsWrites ? lost(history) : []),
      ];
    },
  });
}

function readsIn({ operations }: History): readonly Read[] {
  return operations.flatMap((operation) => {
    const { completion, invoke } = operation;
    if (invoke.f !== "read" || completion?.type !== "ok") return [];
    const seen = seenSchema.safeParse(completion.value).data;
    return seen === undefined ? [] : [{ operation, ...seen }];
  });
}

function torn({ operation, parts, version }: Read): readonly Violation[] {
  if (new Set(parts.map((part) => JSON.stringify(part))).size === 1) return [];
  const message = text`Version ${version} was seen as ${JSON.stringify(parts)}, at ${placeOf(operation)}`;
  return [{ anomaly: "torn-configuration", message, operations: [operation] }];
}

function goingBack(reads: readonly Read[]): readonly Violation[] {
  const last = new Map<Process, Read>();
  return reads.flatMap((read) => {
    const { process } = read.operation.invoke;
    const before = last.get(process);
    last.set(process, read);
    if (before === undefined || before.version <= read.version) return [];
    const message = text`Process ${process} saw version ${before.version} at ${placeOf(before.operation)}, and then version ${read.version} at ${placeOf(read.operation)}`;
    return [
      { anomaly: "older-configuration", message, operations: [before.operation, read.operation] },
    ];
  });
}

/** Each update raises the version, which starts at 0. */
function lost(history: History): readonly Violation[] {
  const settledNs = settledNsOf(history);
  const done = history.operations.filter(({ completion }) => completion?.type === "ok");
  const count = done.filter(({ invoke }) => invoke.f === "configure").length;
  const versionOf = ({ completion }: Operation) =>
    seenSchema.safeParse(completion?.value).data?.version ?? -1;
  const read = done.find(
    (it) => it.invoke.f === "read" && it.invoke.time >= settledNs && versionOf(it) < count - 1,
  );
  if (read === undefined) return [];
  const message = text`${count} updates were acknowledged, but after the settling period, the read at ${placeOf(read)} shows only ${versionOf(read) + 1}`;
  return [{ anomaly: "lost-configuration", message, operations: [read] }];
}

function settledNsOf(history: History): number {
  const changes = history.operations.filter(({ invoke }) => invoke.f === "configure");
  const last = changes.at(-1);
  const lastNs = last?.completion?.time ?? last?.invoke.time ?? 0;
  return restOf(healedAtNs(history), lastNs, SETTLE_MS).settledNs;
}

function different(reads: readonly Read[], history: History): readonly Violation[] {
  const settledNs = settledNsOf(history);
  const [first, ...others] = reads.filter(({ operation }) => operation.invoke.time >= settledNs);
  const other = others.find((read) => textOf(read) !== textOf(first as Read));
  if (first === undefined || other === undefined) return [];
  const message = text`After the settling period, one client saw version ${first.version} at ${placeOf(first.operation)}, and another saw version ${other.version} at ${placeOf(other.operation)}`;
  const operations = [first.operation, other.operation];
  return [{ anomaly: "different-configurations", message, operations }];
}

function placeOf({ completion, invoke }: Operation): Text {
  return opRef((completion ?? invoke).index);
}

function textOf({ parts, version }: Read): string {
  return canonicalJson([version, parts as string[]]);
}
