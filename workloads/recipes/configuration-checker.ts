import { z } from "zod";
import type { Checker } from "../../harness/checkers/checker.ts";
import {
  healedAtNs,
  restOf,
  SETTLE_MS,
} from "../../harness/checkers/consistency/convergence/settling.ts";
import { defineChecker, type Violation } from "../../harness/checkers/define-checker.ts";
import type { History, Operation } from "../../harness/core/history.ts";
import type { Process } from "../../harness/core/ids.ts";
import { canonicalJson } from "../../harness/core/json.ts";
import { opRef, type Text, text } from "../../harness/core/text.ts";

const seenSchema = z.object({ version: z.number(), parts: z.array(z.json()) });

interface Look {
  readonly operation: Operation;
  readonly version: number;
  readonly parts: readonly unknown[];
}

/** A configuration of several parts is seen whole, nobody goes back to an earlier one, and all have the same in the end. */
export function configurationChecker(): Checker {
  return defineChecker({
    name: "configuration",
    anomalies: {
      "torn-configuration": "A client saw parts of two configurations as one.",
      "older-configuration": "A client saw an earlier configuration than before.",
      "different-configurations": "When everything had settled, clients saw different ones.",
    },
    violations: (history) => {
      const looks = looksIn(history);
      return [...looks.flatMap(torn), ...goingBack(looks), ...different(looks, history)];
    },
  });
}

function looksIn({ operations }: History): readonly Look[] {
  return operations.flatMap((operation) => {
    const { completion, invoke } = operation;
    if (invoke.f !== "read" || completion?.type !== "ok") return [];
    const seen = seenSchema.safeParse(completion.value).data;
    return seen === undefined ? [] : [{ operation, ...seen }];
  });
}

function torn({ operation, parts, version }: Look): readonly Violation[] {
  if (new Set(parts.map((part) => JSON.stringify(part))).size === 1) return [];
  const message = text`Version ${version} was seen as ${JSON.stringify(parts)}, at ${placeOf(operation)}`;
  return [{ anomaly: "torn-configuration", message, operations: [operation] }];
}

function goingBack(looks: readonly Look[]): readonly Violation[] {
  const last = new Map<Process, Look>();
  return looks.flatMap((look) => {
    const { process } = look.operation.invoke;
    const before = last.get(process);
    last.set(process, look);
    if (before === undefined || before.version <= look.version) return [];
    const message = text`Process ${process} saw version ${before.version} at ${placeOf(before.operation)}, and then version ${look.version} at ${placeOf(look.operation)}`;
    return [
      { anomaly: "older-configuration", message, operations: [before.operation, look.operation] },
    ];
  });
}

function different(looks: readonly Look[], history: History): readonly Violation[] {
  const changes = history.operations.filter(({ invoke }) => invoke.f === "configure");
  const last = changes.at(-1);
  const lastNs = last?.completion?.time ?? last?.invoke.time ?? 0;
  const { settledNs } = restOf(healedAtNs(history), lastNs, SETTLE_MS);
  const [first, ...others] = looks.filter(({ operation }) => operation.invoke.time >= settledNs);
  const other = others.find((look) => textOf(look) !== textOf(first as Look));
  if (first === undefined || other === undefined) return [];
  const message = text`In the end one client saw version ${first.version} at ${placeOf(first.operation)}, another one version ${other.version} at ${placeOf(other.operation)}`;
  const operations = [first.operation, other.operation];
  return [{ anomaly: "different-configurations", message, operations }];
}

function placeOf({ completion, invoke }: Operation): Text {
  return opRef((completion ?? invoke).index);
}

function textOf({ parts, version }: Look): string {
  return canonicalJson([version, parts as string[]]);
}
