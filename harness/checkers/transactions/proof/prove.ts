import { renderFinding, renderText } from "../../../core/verdicts/render.ts";
import { joinText, type Text, text } from "../../../core/verdicts/text.ts";
import type {
  ProofEdge,
  TransactionEdgeKind,
  TransactionProof,
} from "../../../core/verdicts/transaction-proof.ts";
import type { Finding } from "../../../core/verdicts/verdict.ts";
import type { PlainAnomaly } from "../anomalies/anomaly.ts";
import type { Cycle } from "../cycles/find-cycles.ts";
import { type Edge, type Graph, PROCESS, REALTIME, RW, WR, WW } from "../graph/graph.ts";
import type { TransactionHistory } from "../input/transaction-history.ts";
import { closerName } from "./closer-name.ts";
import { dotOf } from "./dot.ts";
import type { EdgeReason } from "./edge-reason.ts";
import { Names } from "./names.ts";

/** A counterexample, as a readable finding and as structured data. */
export interface Proven {
  readonly finding: Finding;
  readonly proof: TransactionProof;
}

/** An edge whose reason still refers to operations by identity. */
export type DraftEdge = Omit<ProofEdge, "reason"> & EdgeReason;

/** A dependency graph that can explain its edges. */
export interface Reasons {
  readonly history: TransactionHistory;
  readonly graph: Graph;
  reasonOf(edge: Edge, names: Names): EdgeReason;
}

/** Explains a cycle: its transactions, why each precedes the next, and the contradiction. */
export function proveCycle(reasons: Reasons, { edges, name }: Cycle): Proven {
  const names = new Names(reasons.history);
  const path = edges.map(({ from }) => names.nameOf(from));
  const steps = edges.map((edge, at): DraftEdge => {
    const kind = kindName(reasons.graph.kinds[edge.at] as number);
    const [from = "", to = ""] = [path[at], path[(at + 1) % path.length]];
    return { from, to, kind, ...reasons.reasonOf(edge, names) };
  });
  const draft = steps.map(({ from, reason, to }, at) => {
    const isLast = at === steps.length - 1;
    return text`${isLast ? "However, " : ""}${from} comes before ${to}: ${reason}${isLast ? ": a contradiction" : ""}.`;
  });
  const lines = ["Then:", ...indented(draft)];
  const contradiction = `${path[0]} would have to come before itself.`;
  return provenBy(reasons.history, names, {
    anomaly: name,
    edges: steps,
    contradiction,
    message: (transactions) => [`${name}:`, ...transactions, ...lines],
  });
}

/** Explains a non-cycle anomaly and lists its transactions. */
export function provePlain(history: TransactionHistory, anomaly: PlainAnomaly): Proven {
  const names = new Names(history);
  anomaly.transactions.forEach(names.nameOf);
  const draft = anomaly.explain(names.nameOf);
  const { finding, proof } = provenBy(history, names, {
    anomaly: anomaly.name,
    edges: [],
    contradiction: draft,
    message: (transactions) => [text`${anomaly.name}: ${draft}`, ...transactions],
  });
  return {
    finding: { ...finding, ...(anomaly.key !== undefined && { key: anomaly.key }) },
    proof,
  };
}

/** The parts of a counterexample other than its transactions. */
interface Draft {
  readonly anomaly: string;
  readonly edges: readonly DraftEdge[];
  readonly contradiction: Text;
  message(transactions: readonly Text[]): readonly Text[];
}

/** Builds a counterexample from a draft and the transactions in `names`. */
export function provenBy({ source }: TransactionHistory, names: Names, draft: Draft): Proven {
  const { anomaly } = draft;
  const nodes = names.nodes();
  const message = joinText(draft.message(indented(names.lines())), "\n");
  const edges = draft.edges.map((edge) => ({ ...edge, reason: renderText(edge.reason, source) }));
  const contradiction = renderText(draft.contradiction, source);
  return {
    finding: renderFinding({ anomaly, ...closerName(edges), message, ops: names.ops() }, source),
    proof: { anomaly, nodes, edges, contradiction, dot: dotOf({ anomaly, nodes, edges }) },
  };
}

export function kindName(kind: number): TransactionEdgeKind {
  return KINDS[kind] as TransactionEdgeKind;
}

const KINDS: Readonly<Record<number, TransactionEdgeKind>> = {
  [WW]: "ww",
  [WR]: "wr",
  [RW]: "rw",
  [PROCESS]: "process",
  [REALTIME]: "realtime",
};

function indented(lines: readonly Text[]): readonly Text[] {
  return lines.map((line) => text`  ${line}`);
}
