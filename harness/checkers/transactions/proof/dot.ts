import { canonicalJson, type Json } from "../../../core/values/json.ts";
import type {
  ProofEdge,
  ProofNode,
  TransactionEdgeKind,
  TransactionProof,
} from "../../../core/verdicts/transaction-proof.ts";

/** Only the end of a long list is drawn, because all reads share its beginning. */
const DRAWN_ELEMENTS = 8;

const COLORS: Readonly<Record<TransactionEdgeKind, string>> = {
  ww: "#c02600",
  wr: "#c000a5",
  rw: "#5b00c0",
  process: "#009aa6",
  realtime: "#0050b3",
};

/** A counterexample in Graphviz's DOT language. Render it with `dot -Tsvg`. */
export function dotOf({
  anomaly,
  edges,
  nodes,
}: Pick<TransactionProof, "anomaly" | "edges" | "nodes">): string {
  return [
    `digraph ${quoted(anomaly)} {`,
    '  rankdir=LR; node [shape=box, fontname="monospace"]; edge [fontname="sans-serif"];',
    ...nodes.map((node) => `  ${quoted(node.name)} [label=${quoted(labelOf(node))}];`),
    ...edges.map((edge) => `  ${lineOf(edge)}`),
    "}",
    "",
  ].join("\n");
}

function labelOf({ name, ops, outcome, process }: ProofNode): string {
  const owner = process === null ? "initial" : `process ${process}`;
  const ending = outcome === "ok" ? "" : `, ${outcome}`;
  return [`${name} (${owner}${ending})`, ...ops.map(formatOperation)].join("\n");
}

function formatOperation(op: Json): string {
  const parts = Array.isArray(op) ? (op as readonly Json[]) : [op];
  return parts.map(formatValue).join(" ");
}

function formatValue(value: Json): string {
  if (typeof value === "string") return value;
  if (!Array.isArray(value)) return canonicalJson(value);
  const list = value as readonly Json[];
  const end = list.slice(-DRAWN_ELEMENTS).map(formatValue);
  return `[${[...(list.length > end.length ? ["..."] : []), ...end].join(" ")}]`;
}

function lineOf({ from, key, kind, reason, to }: ProofEdge): string {
  const label = key === null ? kind : `${kind} ${formatValue(key)}`;
  const color = COLORS[kind];
  return `${quoted(from)} -> ${quoted(to)} [label=${quoted(label)}, tooltip=${quoted(reason)}, color="${color}", fontcolor="${color}"];`;
}

function quoted(text: string): string {
  return `"${text.replaceAll("\\", "\\\\").replaceAll('"', '\\"').replaceAll("\n", "\\n")}"`;
}
