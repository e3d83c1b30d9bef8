import type { History } from "../history/history.ts";
import { notedLines } from "../history/notes.ts";
import { type EpisodeLabel, episodesIn } from "./episodes.ts";
import { faultRecords } from "./faults.ts";

/**
 * The name of an episode as it happened. In a system without a known leader, an episode about the leader hits any node,
 * so "the leader is isolated" becomes "a node is isolated".
 */
export function episodeTitle(history: History, { name, number }: EpisodeLabel): string {
  const [own, next] = history.view(episodesIn).filter((it) => it.number >= number);
  const hasHitLeader = faultRecords(history).some(({ op: { index }, record }) => {
    const { fault, nodes, outcome, phase, target } = record;
    const isOwn = index > (own?.op.index ?? 0) && index < (next?.op.index ?? Infinity);
    if (!isOwn || phase !== "start" || outcome === "skipped") return false;
    if (fault === "hand-over" || target.includes("leader")) return true;
    // A shrunk plan names its nodes. A fault on many nodes, such as slow links, is not aimed at the leader.
    return nodes.length === 1 && isLeader(history, nodes[0], own?.op.index ?? index);
  });
  if (hasHitLeader) return name;
  return name
    .replace("leader is deposed", "leader is isolated")
    .replace(/\b(?:the|a deposed) leader\b/, "a node")
    .replace(/\bleader\b/, "node");
}

function isLeader(history: History, node: string | undefined, index: number): boolean {
  const latest = notedLines(history).findLast(
    ({ note, op }) =>
      op.index < index &&
      (note.note === "leader" || note.note === "not-leader") &&
      note.node === node,
  );
  return latest?.note.note === "leader";
}
