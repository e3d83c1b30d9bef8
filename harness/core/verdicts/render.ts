import { watchHeap } from "../heap.ts";
import { lineOf, type Position, positionText } from "../history/op.ts";
import { isJsonArray, type Json, type JsonObject } from "../values/json.ts";
import { type OpReference, PART_HEAP_BYTES, StructuredText, type Text } from "./text.ts";
import type { CheckerResult, Finding, MessagePart } from "./verdict.ts";

/** Knows where each operation is in its file. A `History` does, even one that holds only a part of the file. */
export interface Positions {
  positionOf(index: number): Position;
}

/** A finding whose message still refers to operations by identity. */
export interface DraftFinding extends Omit<Finding, "message"> {
  readonly message: Text;
}

/** JSON in which any string may still refer to operations by identity. */
export type DraftJson = Json | Text | readonly DraftJson[] | DraftJsonObject;

export interface DraftJsonObject {
  readonly [name: string]: DraftJson;
}

/** A result whose reason, findings and details still refer to operations by identity. */
export interface DraftResult extends Omit<CheckerResult, "reason" | "findings" | "details"> {
  readonly reason?: Text;
  readonly findings?: readonly DraftFinding[];
  readonly details?: DraftJsonObject;
}

/** Replaces every reference to an operation with its position in the file: in the reason, the findings and the details. */
export function renderResult(draft: DraftResult, positions: Positions): CheckerResult {
  const { details, findings, reason } = draft;
  return {
    ...(draft as CheckerResult),
    ...(reason !== undefined && { reason: renderText(reason, positions) }),
    ...(findings !== undefined && {
      findings: findings.map((finding) => renderFinding(finding, positions)),
    }),
    ...(details !== undefined && { details: renderJson(details, positions) as JsonObject }),
  };
}

/** Replaces every reference to an operation in the message with its position in the file. */
export function renderFinding(draft: DraftFinding, positions: Positions): Finding {
  const { message } = draft;
  if (typeof message === "string") return { ...draft, message };
  const messageParts = renderParts(message, positions);
  return { ...draft, message: plainText(messageParts), messageParts };
}

/** Replaces every reference to an operation with its position in the file. */
export function renderText(text: Text, positions: Positions): string {
  return typeof text === "string" ? text : plainText(renderParts(text, positions));
}

/** Adds `lines` to every finding, including those of checkers that write plain strings. */
export function withLines(result: CheckerResult, positions: Positions): CheckerResult {
  if (result.findings === undefined) return result;
  const findings = result.findings.map((finding) => {
    const lines = finding.ops.map((index) => lineOf(positions.positionOf(index)));
    return { ...finding, lines: [...new Set(lines)] };
  });
  return { ...result, findings };
}

function renderParts({ parts }: StructuredText, positions: Positions): readonly MessagePart[] {
  watchHeap(PART_HEAP_BYTES * parts.length, "Describing the anomalies");
  return parts.map((part) =>
    typeof part === "string" ? part : { text: referenceText(part, positions), ops: part.ops },
  );
}

/** The message that these parts make up. */
export function plainText(parts: readonly MessagePart[]): string {
  return parts.map((part) => (typeof part === "string" ? part : part.text)).join("");
}

function referenceText({ isRange, ops }: OpReference, positions: Positions): string {
  const all = ops.map((index) => positions.positionOf(index));
  // An invocation and its completion have the same position in a file with one record per operation.
  const distinct = [...new Map(all.map((each) => [positionText(each), each])).values()];
  const separator = isRange ? " to " : ", ";
  const inArray = distinct.flatMap(({ arrayIndex }) => arrayIndex ?? []);
  if (distinct.length > 1 && inArray.length === 0)
    return `lines ${distinct.map(lineOf).join(separator)}`;
  if (distinct.length > 1 && inArray.length === distinct.length)
    return `array indexes ${inArray.join(separator)}`;
  return distinct.map(positionText).join(separator);
}

function renderJson(value: DraftJson, positions: Positions): Json {
  if (value instanceof StructuredText) return renderText(value, positions);
  if (typeof value !== "object" || value === null) return value;
  const nested = value as readonly Json[] | JsonObject;
  if (isJsonArray(nested)) return nested.map((each) => renderJson(each, positions));
  return Object.fromEntries(
    Object.entries(nested).map(([name, each]) => [name, renderJson(each, positions)]),
  );
}
